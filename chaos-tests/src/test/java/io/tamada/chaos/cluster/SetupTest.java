package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.core.decision.RuleId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Follows the manual with clusters that `tamada setup` creates.
@Tag("slow")
class SetupTest {

    private final SetupNodes nodes = new SetupNodes();
    private final Path ca = nodes.place.resolve("db1-ca.pem");

    @AfterEach
    void cleanUp() throws IOException {
        nodes.close();
    }

    /// Returns a command that connects to a node as if `name` resolved to that node's address.
    private String psql(String name, int node, int port, String sql) {
        return ("psql -XAt 'host=%s hostaddr=127.0.0.%d port=%d user=app password=app"
                        + " sslmode=verify-full sslrootcert=%s' -c \"%s\"")
                .formatted(name, node, port, ca, sql);
    }

    private String psql(String name, int node, int port) {
        return psql(name, node, port, "SELECT 1");
    }

    private void createApplication(SetupNodes.Result setup, String password) {
        String printed =
                setup.output().lines().filter(l -> l.startsWith("  psql ")).findAny().orElseThrow();
        nodes.run(
                "PGPASSWORD=%s %s -c \"CREATE ROLE app LOGIN PASSWORD 'app'\" -c 'CREATE DATABASE app OWNER app'"
                        .formatted(password, printed));
    }

    @Test
    void aNodeJoinsAfterPasswordsWereChangedAndAllNodesGetANewName() throws Exception {
        SetupNodes.Result first =
                nodes.first("--pooling --tls-name first.test --superuser-password @@home");
        assertThat(first.output())
                .containsSubsequence(
                        "Checking this machine ... done",
                        "Starting etcd ... done",
                        "Initializing PostgreSQL ...",
                        "Waiting until db1 is the leader ... done",
                        "db1 is ready after",
                        "Replication is synchronous (quorum)",
                        "synchronous_mode=false")
                .doesNotContain("INFO:", RuleId.OPERATION_RUNNING.message(), "@@home");
        createApplication(first, "@@home");
        nodes.run(psql("first.test", 1, nodes.postgres) + " && " + psql("db1", 1, nodes.postgres));
        assertThat(Files.getPosixFilePermissions(ca)).contains(PosixFilePermission.OTHERS_READ);
        assertThat(ca).hasContent(nodes.run("tamada access ca-certificate -c db1.yml").output());

        nodes.run(
                ("PGPASSWORD=@@home psql -h 127.0.0.1 -p %d -U postgres"
                                + " -c \"ALTER ROLE tamada_replicator PASSWORD 'it''s new'\"")
                        .formatted(nodes.postgres));
        nodes.edit(
                1,
                text ->
                        text.replaceFirst("(replication:\\s+password:) .*", "$1 it's new")
                                .replaceFirst("(authentication:\\s+password:) .*", "$1 new api"));
        Processes.withArgument(nodes.file(1).toString()).stream()
                .filter(pid -> Processes.title(pid).contains("io.tamada.cli.Main"))
                .forEach(TestSignal.HUP::to);
        // The command logs in with the new password, so it succeeds once the agent has reloaded.
        nodes.await("tamada config reload -c db1.yml main --force");

        SetupNodes.Result outdated = nodes.attempt(first.lastLine() + " @@home" + nodes.own(2));
        assertThat(outdated.code()).as(outdated.output()).isEqualTo(2);
        assertThat(outdated.output())
                .contains("--replication-password", "--api-password", "join-command")
                .doesNotContain("--superuser-password");
        try (var files = Files.list(nodes.place)) {
            assertThat(files).noneMatch(file -> file.toString().contains("db2"));
        }

        nodes.run(nodes.run("tamada node join-command -c db1.yml").lastLine() + nodes.own(2));
        nodes.await(
                psql("first.test", 2, nodes.postgres) + " && " + psql("db2", 2, nodes.postgres));

        long postmaster = Processes.postmaster(nodes.data(1));
        assertThat(nodes.attempt(psql("proxy.test", 1, nodes.postgres)).output())
                .contains("does not match host name");
        nodes.run("tamada config edit -c db1.yml --force -s 'tamada.tls_names=[proxy.test]'");
        for (int node : List.of(1, 2)) {
            nodes.await(psql("proxy.test", node, nodes.postgres));
            nodes.await(psql("proxy.test", node, nodes.pooler));
            nodes.await(
                    "curl -sSf --noproxy '*' --cacert %s --resolve proxy.test:%d:127.0.0.%d https://proxy.test:%2$d/liveness"
                            .formatted(ca, nodes.api, node));
        }
        assertThat(Processes.postmaster(nodes.data(1))).isEqualTo(postmaster);
    }

    @Test
    void aSynchronousClusterAcceptsWritesAloneAndThenWaitsForItsStandby() {
        SetupNodes.Result first = nodes.first("--synchronous on --superuser-password chosen");
        assertThat(first.output())
                .contains("Replication is synchronous:", "synchronous_mode=false");
        assertThat(nodes.run("tamada config show -c db1.yml").output())
                .contains("synchronous_mode: true");
        createApplication(first, "chosen");

        SetupNodes.Result second = nodes.run(first.lastLine() + " chosen" + nodes.own(2));
        assertThat(second.output())
                .containsSubsequence(
                        "Checking this machine and the cluster ... done",
                        "Connecting to etcd ...",
                        "Cloning db1 ...",
                        "Waiting until db2 is streaming ... done",
                        "db2 is ready after",
                        "Replication is synchronous:");
        nodes.await(
                psql("db1", 1, nodes.postgres, "SHOW synchronous_standby_names") + " | grep db2");
        agentUsesTlsLocallyOnlyIfItMust();
    }

    private void agentUsesTlsLocallyOnlyIfItMust() {
        String statusSession =
                " FROM pg_stat_activity JOIN pg_stat_ssl USING (pid)"
                        + " WHERE application_name = 'tamada' AND query LIKE 'EXECUTE replay%'";
        nodes.await(nodes.psql(1, "SELECT ssl" + statusSession) + " | grep -x f");

        nodes.tamada(
                1,
                "config edit --force -s 'postgresql.pg_hba=[hostssl replication all all"
                        + " scram-sha-256, hostssl all all all scram-sha-256]'");
        nodes.await("! PGSSLMODE=disable " + nodes.psql(1, "SELECT 1"));
        nodes.run(nodes.psql(1, "SELECT pg_terminate_backend(pid)" + statusSession));

        nodes.await(nodes.psql(1, "SELECT ssl" + statusSession) + " | grep -x t");
        assertThat(nodes.agentLog(1)).doesNotContain("no pg_hba.conf entry");
    }

    private void connectWithJdbc() throws SQLException {
        String url =
                ("jdbc:postgresql://127.0.0.1:%d,127.0.0.2:%1$d,127.0.0.3:%1$d/app"
                                + "?targetServerType=primary&sslmode=verify-full&sslrootcert=%s")
                        .formatted(nodes.postgres, ca);
        try (Connection connection = DriverManager.getConnection(url, "app", "app")) {
            assertThat(connection.isValid(10)).isTrue();
        }
    }

    @Test
    @Thorough
    void clientsThatTrustBothCasSurviveAChangeOfTheSecret() throws Exception {
        SetupNodes.Result first = nodes.first("--superuser-password chosen");
        createApplication(first, "chosen");
        for (int node : List.of(2, 3)) {
            nodes.run(first.lastLine() + " chosen" + nodes.own(node));
        }
        String allVote = "[ $(tamada node list -c db1.yml | grep -c ' voter ') = 3 ]";
        nodes.await(allVote);
        Path old = Files.copy(ca, ca.resolveSibling("old.pem"));

        String secret = "a-new-secret-of-the-cluster";
        nodes.run(
                "TAMADA_NEW_SECRET=%s tamada access ca-certificate -c db1.yml --new-secret --publish"
                        .formatted(secret));
        nodes.run(psql("db1", 1, nodes.postgres, "CREATE TABLE kept AS SELECT 42"));
        connectWithJdbc();

        for (int node : List.of(3, 2, 1)) {
            nodes.edit(node, text -> text.replaceFirst("secret: .*", "secret: " + secret));
            nodes.stop(node);
        }
        for (int node : List.of(1, 2, 3)) {
            var _ = nodes.start("tamada agent " + nodes.file(node));
        }
        for (int node : List.of(1, 2, 3)) {
            nodes.await(psql("db" + node, node, nodes.postgres, "TABLE kept"));
        }
        nodes.await("[ $(tamada list -c db1.yml | grep -c streaming) = 2 ] && " + allVote);
        connectWithJdbc();
        String withOldCa = psql("db1", 1, nodes.postgres).replace(ca.toString(), old.toString());
        assertThat(nodes.attempt(withOldCa).output()).contains("certificate verify failed");
    }
}
