package io.tamada.features.backup.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.rest.api.ApiJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InitialBackupSettingsTest {

    private static final Map<String, String> AGENT =
            Map.of(
                    "PATRONI_SCOPE", "main",
                    "PATRONI_NAME", "db1",
                    "PATRONI_ETCD3_HOSTS", "127.0.0.1:2379",
                    "PATRONI_RESTAPI_LISTEN", "127.0.0.1:8008",
                    "PATRONI_POSTGRESQL_LISTEN", "127.0.0.1:5432",
                    "PATRONI_POSTGRESQL_DATA_DIR", "/srv/data",
                    "PATRONI_SUPERUSER_USERNAME", "postgres",
                    "PATRONI_REPLICATION_USERNAME", "replicator");

    private static SettingsResult read(String... variables) {
        Map<String, String> environment = new HashMap<>(AGENT);
        for (String variable : variables) {
            String[] parts = variable.split("=", 2);
            environment.put("TAMADA_BACKUP_" + parts[0], parts[1]);
        }
        return SettingsReader.read(environment);
    }

    private static @Nullable InitialBackupSettings find(String... variables) {
        return find(RepositoryNumber.FIRST, variables);
    }

    private static @Nullable InitialBackupSettings find(
            RepositoryNumber number, String... variables) {
        SettingsResult result = read(variables);
        assertThat(result).isInstanceOf(SettingsResult.Loaded.class);
        return InitialBackupSettings.of(
                number, ((SettingsResult.Loaded) result).settings().values());
    }

    private static InitialBackupSettings of(String... variables) {
        return Objects.requireNonNull(find(variables));
    }

    @Test
    void secretsAloneDoNotNameARepository() {
        assertThat(find("REPOSITORY=", "S3_KEY=key", "PASSPHRASE=hush")).isNull();
    }

    @Test
    void theVariablesDescribeAnS3Repository() {
        InitialBackupSettings initial =
                of(
                        "REPOSITORY=s3://bucket/pg/",
                        "S3_ENDPOINT=localhost:9000",
                        "S3_REGION=eu-1",
                        "S3_CA_FILE=/ca.pem",
                        "S3_KEY=hush1",
                        "S3_SECRET=hush2",
                        "PASSPHRASE=hush3");

        assertThat(initial.repository())
                .isEqualTo(
                        new Repository(
                                "s3://bucket/pg", "localhost:9000", "eu-1", "path", "/ca.pem", ""));
        assertThat(initial.secrets()).isEqualTo(new RepositorySecrets("hush1", "hush2", "hush3"));
        assertThat(initial.toString()).doesNotContain("hush");
        assertThat(of("REPOSITORY=s3://bucket").repository().uriStyle()).isEqualTo("host");
    }

    @Test
    void aDirectoryIgnoresTheS3Variables() {
        assertThat(of("REPOSITORY=/mnt/backup", "S3_ENDPOINT=localhost", "S3_KEY=hush"))
                .isEqualTo(
                        new InitialBackupSettings(
                                Repository.directory("/mnt/backup"), RepositorySecrets.NONE));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "REPOSITORY=backups",
                "REPOSITORY=s3://key:hush@bucket/pg",
                "S3_ENDPOINT=http://localhost",
                "S3_URI_STYLE=virtual",
                "S3_CA_FILE=ca.pem",
                "PASSPHRASE=hush\nhush"
            })
    void anInvalidVariableIsRefusedByName(String variable) {
        assertThat(read(variable))
                .isInstanceOfSatisfying(
                        SettingsResult.Refused.class,
                        refused ->
                                assertThat(refused.errors())
                                        .singleElement()
                                        .asString()
                                        .contains(variable.split("=", 2)[0], "found", "expected")
                                        .doesNotContain("hush"));
    }

    @Test
    void theSettingsApplyOnlyToAClusterThatHasNeverHadARepository() {
        assertThat(applies("{}")).isTrue();
        assertThat(applies("{'postgresql': {'parameters': {'archive_command': 'true'}}}")).isTrue();
        assertThat(applies("{'tamada': {'backup': {'repository': '/mnt/other'}}}")).isFalse();
        assertThat(applies("{'tamada': {'backup': {'automatic_setup': false}}}")).isFalse();
        assertThat(
                        applies(
                                "{'postgresql': {'parameters': {'archive_command': %s}}}"
                                        .formatted(ApiJson.text(ManagedArchiveCommand.ARCHIVE))))
                .isFalse();
    }

    @Test
    void theSecondRepositoryInheritsNothingFromTheFirst() {
        String[] variables = {
            "REPOSITORY=s3://near",
            "S3_KEY=hush1",
            "S3_SECRET=hush2",
            "PASSPHRASE=hush3",
            "SECOND_REPOSITORY=s3://far"
        };

        var second = Objects.requireNonNull(find(RepositoryNumber.SECOND, variables));

        assertThat(second.repository().location()).isEqualTo("s3://far");
        assertThat(second.secrets()).isEqualTo(RepositorySecrets.NONE);
        assertThat(second.obstacle(RepositoryNumber.SECOND, List.of()))
                .contains("TAMADA_BACKUP_SECOND_S3_KEY");
        assertThat(find(RepositoryNumber.SECOND, "REPOSITORY=/mnt/backup")).isNull();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {}                                                         | false
                    {'repository': '/a'}                                       | true
                    {'repository': '/a', 'second': {'retention': '30d'}}       | true
                    {'repository': '/a', 'second': {'repository': '/b'}}       | false
                    {'repository': '/a', 'second': {'automatic_setup': false}} | false
                    """)
    void theSecondRepositoryIsAddedOnceAfterTheFirst(String section, boolean expected) {
        assertThat(applies(RepositoryNumber.SECOND, "{'tamada': {'backup': " + section + "}}"))
                .isEqualTo(expected);
    }

    private static boolean applies(String json) {
        return applies(RepositoryNumber.FIRST, json);
    }

    private static boolean applies(RepositoryNumber number, String json) {
        return InitialBackupSettings.appliesTo(
                number,
                Objects.requireNonNull(
                        ClusterConfigCodec.decode(Bytes.utf8(json.replace('\'', '"')), _ -> {})));
    }

    @ParameterizedTest
    @CsvSource({
        "/mnt/backup,    on,  none,",
        "/mnt/backup,    off, none,   'archive_mode is off on db1, and turning it on requires'",
        "/mnt/backup,    off, custom, tamada backup setup --replace-archive-command",
        "s3://bucket/pg, on,  none,   expected TAMADA_BACKUP_S3_KEY and TAMADA_BACKUP_S3_SECRET"
    })
    void anObstacleSaysWhatToDo(
            String location, String mode, String command, @Nullable String expected) {
        String obstacle =
                of("REPOSITORY=" + location)
                        .obstacle(
                                RepositoryNumber.FIRST,
                                List.of(
                                        new MemberReadiness(
                                                "db1", null, mode, command, null, null)));

        if (expected == null) {
            assertThat(obstacle).isNull();
        } else {
            assertThat(obstacle).contains(expected);
        }
    }
}
