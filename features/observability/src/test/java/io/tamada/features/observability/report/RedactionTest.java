package io.tamada.features.observability.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RedactionTest {

    private static final String CONFIGURATION =
            """
            scope: shop
            restapi: {listen: "0.0.0.0:8008", auth: "admin:Hush01", http_extra_headers: {X-A: Hush02}}
            etcd3: {url: "https://etcd.example/Hush03", key: Hush04}
            bootstrap:
              method: restore
              restore: {command: "fetch", bucket-code: Hush05}
              post_init: /bin/seed Hush06
              dcs:
                postgresql:
                  parameters:
                    archive_command: "WALG_LIBSODIUM_KEY=Hush07 wal-g wal-push %p"
                    app.signing: Hush08
                    shared_buffers: 128MB
                  recovery_conf: {restore_command: "sshpass -p hushplain scp b:/wal/%f %p"}
                  pg_hba: ["host all all all radius radiusservers=a radiusidentifiers=Hush09"]
            postgresql:
              data_dir: /srv/data
              authentication: {superuser: {username: postgres, password: Hush10}}
              callbacks: {on_role_change: "/bin/notify Hush11"}
              pgbackrest: {repo1-cipher-pass: Hush12}
              basebackup: {max-rate: 100M}
            tamada:
              webhooks: {chat: {url: "https://chat.example/Hush13"}}
              backup: {initial: {s3_key: Hush14, s3_secret: Hush15, passphrase: Hush16}}
            """;

    private final Redaction redaction = new Redaction();

    @Test
    void theConfigurationKeepsOnlyValuesThatCannotHoldASecret() {
        assertThat(redaction.file(redaction.configuration(CONFIGURATION)))
                .doesNotContainIgnoringCase("hush")
                .contains("shop", "0.0.0.0:8008", "128MB", "/srv/data", "100M", "\"postgres\"")
                .contains("archive_command", "on_role_change", "host all all all radius");
    }

    @Test
    void logsThatRepeatAnOmittedValueAreMasked() {
        redaction.configuration(CONFIGURATION);
        String log =
                """
                wal-g: the key Hush07 is invalid
                + sshpass -p hushplain scp b:/wal/0001 pg_wal/RECOVERYXLOG
                database system is ready\
                """;
        assertThat(redaction.file(log))
                .doesNotContainIgnoringCase("hush")
                .contains("wal-g: the key *** is invalid", "database system is ready");
    }

    @Test
    void aDocumentOfAnotherMemberRemainsJsonWithoutItsCommands() {
        String status =
                """
                {"api_url":"http://db2:8008/patroni",
                 "pending_restart_reason":{"restore_command":{"new_value":"get hush"}},
                 "server_log":["The failed archive command was: push hush","ready"]}\
                """;
        assertThat(redaction.file(status))
                .doesNotContain("hush")
                .contains("\"http://db2:8008/patroni\"", "\"ready\"");
    }
}
