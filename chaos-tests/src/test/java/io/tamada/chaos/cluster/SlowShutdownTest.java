package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;

/// Planned stops of a primary whose WAL consumers or whose archive do not respond.
@Tag("slow")
class SlowShutdownTest {

    /// Shorter than `wal_sender_timeout`, after which PostgreSQL would give up by itself.
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    @TempDir static Path archive;

    private TestCluster cluster;
    private TestNode primary;

    @BeforeEach
    void start() throws IOException {
        Files.setPosixFilePermissions(archive, PosixFilePermissions.fromString("rwxrwxrwx"));
        String command =
                "cd %s; while test -e hang; do sleep 0.2; done; cp $OLDPWD/%%p %%f"
                        .formatted(archive);
        cluster =
                CLUSTERS.healthy(
                        ClusterPlan.threeNodes()
                                .withTimes(10, 1, 4)
                                .withParameter("wal_level", "logical")
                                .withParameter("wal_sender_timeout", "120s")
                                .withParameter("archive_mode", "on")
                                .withParameter("archive_command", command));
        primary = cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT);
    }

    @Test
    void aSwitchoverWaitsForTheCandidateOnly() throws Exception {
        TestNode candidate = cluster.others(primary).getFirst();
        long receiver =
                Processes.withTitle(
                        cluster.others(primary).getLast().dataDirectory(), "walreceiver");
        WriteLedger ledger = CLUSTERS.closing(WriteLedger.begin(cluster, primary));
        streamWithoutConfirming("backup_tool", false);
        streamWithoutConfirming("change_capture", true);
        String segment = hangTheArchive();
        ledger.awaitAnyWriteAfter(System.nanoTime(), TIMEOUT);

        TestSignal.STOP.to(receiver);
        long requested = System.nanoTime();
        try {
            String body =
                    "{\"leader\": \"%s\", \"candidate\": \"%s\"}"
                            .formatted(primary.name(), candidate.name());
            assertThat(Rest.command(primary.restPort(), "POST", "/switchover", body).body())
                    .startsWith("Successfully switched over");
            ledger.awaitWriteAfter(candidate.name(), requested, primary.name(), TIMEOUT);
        } finally {
            TestSignal.CONT.to(receiver);
        }

        assertThat(cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT)).isSameAs(candidate);
        LedgerReport report = ledger.end();
        System.out.printf("switchover, without writes: %d ms%n", report.longestGap().toMillis());
        assertThat(report.missingOn(candidate)).isEmpty();
        assertThat(primary.agent().output())
                .containsPattern("Terminating WAL sender \\d+ .*backup_tool")
                .containsPattern("Terminating WAL sender \\d+ .*change_capture")
                .contains("Killed archive_command")
                .doesNotContain("application_name \"" + candidate.name());
        releaseTheArchiveAndAwait(segment);
    }

    @Test
    @Thorough
    void aRestartIsNotDelayedByAConsumerThatDoesNotRead() throws Exception {
        streamWithoutConfirming("blocked_reader", false);
        Sql.execute(
                primary.postgresPort(),
                "SELECT pg_logical_emit_message(true, 'fill', repeat('x', 30000000))");
        String segment = hangTheArchive();

        assertThat(Rest.command(primary.restPort(), "POST", "/restart", "{}").body())
                .startsWith("restarted successfully");

        assertThat(primary.agent().output())
                .containsPattern("Terminating WAL sender \\d+ .*blocked_reader")
                .doesNotContain("the shutdown checkpoint has not started");
        releaseTheArchiveAndAwait(segment);
    }

    @Test
    @Thorough
    void anAgentThatIsStoppedHandsOverFirstAndArchivesAfterwards() throws Exception {
        streamWithoutConfirming("backup_tool", false);
        String segment = hangTheArchive();

        primary.agent().signal(TestSignal.TERM);
        cluster.awaitPrimaryOtherThan(primary, TIMEOUT);

        releaseTheArchiveAndAwait(segment);
        assertThat(primary.agent().exitWithin(TIMEOUT)).isZero();
        assertThat(primary.agent().output()).contains("Archived " + segment);
        primary.start();
    }

    @Test
    @Thorough
    void aDemotionIsNotDelayedByAConsumerOrByTheArchive() throws Exception {
        streamWithoutConfirming("stalled_site", false);
        String segment = hangTheArchive();

        assertThat(
                        cluster.tamada(
                                "demote-cluster",
                                "--host",
                                "127.0.0.1",
                                "--port",
                                Integer.toString(FreePorts.next()),
                                "--force"))
                .contains("successfully demoted");

        assertThat(primary.agent().output())
                .containsPattern("Terminating WAL sender \\d+ .*stalled_site");
        releaseTheArchiveAndAwait(segment);
        cluster.tamada("promote-cluster", "--force");
    }

    private void streamWithoutConfirming(String name, boolean logical) throws SQLException {
        Properties login = new Properties();
        login.setProperty("user", logical ? "postgres" : "replicator");
        login.setProperty("password", logical ? Sql.PASSWORD : Sql.REPLICATION_PASSWORD);
        login.setProperty("ApplicationName", name);
        login.setProperty("replication", logical ? "database" : "true");
        login.setProperty("assumeMinServerVersion", "13");
        login.setProperty("preferQueryMode", "simple");
        int port = primary.postgresPort();
        Connection session =
                CLUSTERS.closing(
                        DriverManager.getConnection(
                                "jdbc:postgresql://127.0.0.1:" + port + "/postgres", login));
        var replication = session.unwrap(PGConnection.class).getReplicationAPI();
        if (logical) {
            Sql.execute(
                    port,
                    "SELECT pg_create_logical_replication_slot('%s', 'test_decoding')"
                            .formatted(name));
            var _ = replication.replicationStream().logical().withSlotName(name).start();
        } else {
            String position = Sql.column(port, "SELECT pg_current_wal_flush_lsn()").getFirst();
            var _ =
                    replication
                            .replicationStream()
                            .physical()
                            .withStartPosition(LogSequenceNumber.valueOf(position))
                            .start();
        }
        Await.until(
                "the agent to see " + name,
                TIMEOUT,
                () -> primary.rest("/patroni").body().contains(name),
                () -> primary.rest("/patroni").body());
    }

    /// @return a completed segment that is not archived.
    private String hangTheArchive() throws IOException, SQLException {
        Files.writeString(archive.resolve("hang"), "");
        int port = primary.postgresPort();
        // The first segment may be taken by a command that started before the flag existed.
        String segment = "";
        for (int i = 0; i < 2; i++) {
            Sql.execute(port, "SELECT pg_logical_emit_message(true, 'test', 'x')");
            segment = Sql.column(port, "SELECT pg_walfile_name(pg_switch_wal())").getFirst();
        }
        return segment;
    }

    private static void releaseTheArchiveAndAwait(String segment) throws IOException {
        assertThat(archive.resolve(segment)).doesNotExist();
        Files.delete(archive.resolve("hang"));
        Await.until(
                segment + " to be archived",
                TIMEOUT,
                () -> Files.exists(archive.resolve(segment)),
                () -> "it is not in " + archive);
    }
}
