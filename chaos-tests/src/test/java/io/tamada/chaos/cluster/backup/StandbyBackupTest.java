package io.tamada.chaos.cluster.backup;

import static io.tamada.chaos.cluster.backup.BackedUpCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Processes;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.TestSignal;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Backups that read from a standby, their fallback to the primary, and block-level backups.
@Tag("slow")
class StandbyBackupTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final String SUM = "SELECT sum(hashtext(payload) * id::bigint) FROM items";

    private final int port = FreePorts.next();

    private BackedUpCluster start() throws SQLException {
        BackedUpCluster backups =
                BackedUpCluster.startWithStandbyPort(
                        CLUSTERS,
                        BackedUpCluster.plan(2).withParameter("autovacuum", "'off'"),
                        port);
        int postgres = backups.primary().postgresPort();
        Sql.execute(
                postgres,
                "CREATE TABLE items AS SELECT id, md5(id::text) payload FROM generate_series(1, 200000) id");
        Sql.execute(postgres, "VACUUM FREEZE items");
        Sql.execute(postgres, "CHECKPOINT");
        return backups;
    }

    private static Path table(TestNode node) {
        return node.dataDirectory()
                .resolve(Sql.peek(node.postgresPort(), "SELECT pg_relation_filepath('items')"));
    }

    private static JsonNode lastBackup(BackedUpCluster backups) {
        JsonNode all = backups.awaitOverview("a listing", _ -> true).path("backups");
        return all.path(all.size() - 1);
    }

    private static void assertRestoresPresent(BackedUpCluster backups) throws IOException {
        backups.awaitWindowStart();
        RestoreForms.RestoreResult restored =
                new RestoreForms(backups, SUM).toDirectory(HistoryRun.now());
        assertThat(restored.rows())
                .as(restored.output())
                .isEqualTo(Sql.peek(backups.primary().postgresPort(), SUM));
    }

    @Test
    void aBackupReadsNoTableOfThePrimaryUnlessTheStandbyCannotServeIt() throws Exception {
        BackedUpCluster backups = start();
        TestNode primary = backups.primary();
        TestNode standby = backups.cluster().others(primary).getFirst();

        Path table = table(primary);
        Files.setPosixFilePermissions(table, Set.of());
        backups.withDirectory();
        Files.setPosixFilePermissions(table, PosixFilePermissions.fromString("rw-------"));
        assertThat(lastBackup(backups).path("standby").asString("")).isEqualTo(standby.name());
        assertRestoresPresent(backups);

        assertThat(
                        backups.run(
                                        "config",
                                        "edit",
                                        "--force",
                                        "-s",
                                        "tamada.backup.standby_port="
                                                + backups.cluster()
                                                        .nodes()
                                                        .getFirst()
                                                        .postgresPort())
                                .output())
                .contains("which is the port of PostgreSQL");

        // The port is free again, and another program takes it.
        Sql.execute(primary.postgresPort(), "UPDATE items SET payload = 'new' WHERE id = 7");
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(backups.succeed("backup", "create"))
                    .contains("read from the primary", "another program listens on port " + port);
        }
        assertThat(lastBackup(backups).has("standby")).isFalse();
        assertThat(backups.run("doctor").output())
                .contains("read from the primary instead of a standby");

        // The standby freezes while its TLS server is in use.
        Sql.execute(standby.postgresPort(), "SELECT pg_wal_replay_pause()");
        Launched command = backups.launch(Map.of(), List.of("backup", "create"));
        Await.until(
                "a client of the TLS server",
                TIMEOUT,
                () -> Processes.withArgument("--tls-server-port=" + port).size() > 1,
                command::output);
        List<Long> servers = Processes.withArgument("--tls-server-port=" + port);
        servers.forEach(TestSignal.STOP::to);
        standby.signalAll(TestSignal.STOP);
        try {
            assertThat(command.exitWithin(Duration.ofSeconds(90))).as(command.output()).isZero();
            assertThat(command.output()).contains("has become unreachable during the backup");
        } finally {
            servers.forEach(TestSignal.KILL::to);
            standby.signalAll(TestSignal.CONT);
        }
        assertRestoresPresent(backups);
    }

    @Test
    void aDifferentialBackupHasTheChangesThatTheStandbyLackedDuringTheFullBackup()
            throws Exception {
        BackedUpCluster backups = start().withDirectory();
        int primary = backups.primary().postgresPort();
        TestNode node = backups.cluster().others(backups.primary()).getFirst();
        int standby = node.postgresPort();
        String position = Sql.peek(primary, "SELECT pg_current_wal_lsn()");
        awaitTrue(standby, "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(position));
        Sql.execute(standby, "SELECT pg_wal_replay_pause()");
        Launched full = backups.launch(Map.of(), List.of("backup", "create", "--full"));
        awaitTrue(
                standby,
                "SELECT count(*) > 0 FROM pg_stat_activity WHERE query LIKE 'select replayLsn%'");

        // The replay passes the start of the backup, and stops before the table is changed.
        Sql.execute(standby, "ALTER SYSTEM SET recovery_min_apply_delay = '1h'");
        Sql.execute(standby, "SELECT pg_reload_conf()");
        Sql.execute(primary, "SELECT txid_current()");
        Sql.execute(primary, "DELETE FROM items WHERE id = 7");
        Sql.execute(primary, SUM);
        Sql.execute(primary, "CHECKPOINT");
        Sql.execute(standby, "SELECT pg_wal_replay_resume()");
        assertThat(full.exitWithin(TIMEOUT)).as(full.output()).isZero();
        assertThat(full.output()).contains("read from the standby");

        String differential = backups.succeed("backup", "create");

        assertRestoresPresent(backups);
        assertThat(differential)
                .contains("differential", node.name() + ": It is a delayed standby");
    }

    private static void awaitTrue(int port, String query) {
        Await.until(
                query,
                TIMEOUT,
                () -> Sql.peek(port, query).equals("t"),
                () -> Sql.peek(port, query));
    }

    @Test
    void aDifferentialBackupStoresOnlyTheChangedBlocks() throws Exception {
        String version =
                Launched.run(
                        Launched.As.CALLER,
                        Path.of("/"),
                        TIMEOUT,
                        List.of("pgbackrest", "version"));
        Assumptions.assumeTrue(
                version.compareTo("pgBackRest 2.53") >= 0,
                "pgBackRest 2.53 or later is not installed");
        BackedUpCluster backups = start().withDirectory();
        long full = lastBackup(backups).path("stored_bytes").asLong(0);

        Sql.execute(
                backups.primary().postgresPort(), "UPDATE items SET payload = 'new' WHERE id = 7");
        assertThat(backups.succeed("backup", "create")).contains("read from the standby");

        // The changed table makes up more than half of the full backup.
        assertThat(lastBackup(backups).path("stored_bytes").asLong(0)).isBetween(1L, full / 20);
        assertRestoresPresent(backups);
    }
}
