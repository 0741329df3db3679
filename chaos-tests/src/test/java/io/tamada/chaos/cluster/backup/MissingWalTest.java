package io.tamada.chaos.cluster.backup;

import static io.tamada.chaos.cluster.backup.BackedUpCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Starts a member that needs WAL which the primary has removed, or has WAL which the primary
/// lacks.
@Tag("slow")
@SuppressWarnings("NullAway.Init") // Each test calls start() first.
class MissingWalTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    /// This is much shorter than the default of `tamada.rejoin_patience`.
    private static final Duration REJOIN_TIMEOUT = Duration.ofMinutes(2);

    private static final String REMOVED = "has already been removed";
    private static final String ROWS = "SELECT string_agg(name, ' ' ORDER BY name) FROM entries";

    private BackedUpCluster backups;
    private TestCluster cluster;
    private TestNode primary;
    private TestNode absent;

    private void start(boolean mayReclone) throws SQLException {
        String settings =
                "{rebuild_standby: %s, backup: {proof_interval: 0}}".formatted(mayReclone);
        backups =
                BackedUpCluster.start(
                                CLUSTERS,
                                BackedUpCluster.plan(2)
                                        .withParameter("wal_keep_size", "16MB")
                                        .withDcs("member_slots_ttl", "0")
                                        .withDcs("tamada", settings))
                        .withDirectory();
        cluster = backups.cluster();
        primary = backups.primary();
        absent = cluster.others(primary).getFirst();
        Sql.execute(primary.postgresPort(), "CREATE TABLE entries (name text)");
    }

    private void insert(String name) throws SQLException {
        Sql.execute(primary.postgresPort(), "INSERT INTO entries VALUES ('%s')".formatted(name));
    }

    private String currentSegment() {
        return Sql.peek(primary.postgresPort(), "SELECT pg_walfile_name(pg_current_wal_lsn())");
    }

    /// Writes WAL until the node has removed the segment.
    private void remove(String segment, TestNode node) {
        Await.until(
                "the removal of " + segment,
                TIMEOUT,
                () -> {
                    var _ = Sql.peek(primary.postgresPort(), "SELECT pg_switch_wal()");
                    var _ = Sql.peek(primary.postgresPort(), "CHECKPOINT");
                    var _ = Sql.peek(node.postgresPort(), "CHECKPOINT");
                    Await.pause(Duration.ofMillis(500));
                    return Files.notExists(node.dataDirectory().resolve("pg_wal/" + segment));
                },
                () ->
                        Sql.peek(
                                node.postgresPort(),
                                "SELECT json_agg(s) FROM pg_replication_slots s"));
    }

    /// Leaves the standby stopped, at the exact position at which the next timeline begins.
    private void stopFormerPrimary() throws SQLException {
        TestNode former = primary;
        assertThat(former.stop(TIMEOUT)).isZero();
        primary = cluster.awaitPrimaryOtherThan(former, TIMEOUT);
        absent = former;
        insert("kept");
        remove(currentSegment(), primary);
    }

    /// The standby is down during a restore, which abandons a row that the standby has.
    ///
    /// @param lacksOwnWal whether the standby has removed the WAL that pg_rewind reads.
    private void restoreWithoutStandby(boolean lacksOwnWal) throws SQLException {
        backups.awaitWindowStart();
        insert("kept");
        String target = Instant.now().toString();
        insert("rolled-back");
        awaitRows("kept rolled-back");
        if (lacksOwnWal) {
            remove(currentSegment(), absent);
        }
        assertThat(absent.stop(TIMEOUT)).isZero();
        Await.until(
                "the expiry of its key",
                TIMEOUT,
                () -> cluster.etcd().value(cluster.key("members/" + absent.name())).isEmpty(),
                absent::name);
        backups.succeed("restore", "--in-place", "--at", target, "--confirm", cluster.scope());
        remove(currentSegment(), primary);
    }

    private void awaitRows(String rows) {
        Await.until(
                "the rows on the standby",
                REJOIN_TIMEOUT,
                () -> Sql.peek(absent.postgresPort(), ROWS).equals(rows),
                () -> absent.agent().tail(10));
    }

    private void awaitRejoin() {
        cluster.awaitOnePrimaryAndStreaming(2, REJOIN_TIMEOUT);
        awaitRows("kept");
        assertThat(Sql.peek(absent.postgresPort(), "SHOW restore_command")).isEmpty();
    }

    private void awaitCause(String text) {
        Await.until(
                "the cause",
                REJOIN_TIMEOUT,
                () ->
                        absent.rest("/patroni")
                                .json()
                                .at("/tamada/rejoin/reason")
                                .asString("")
                                .contains(text),
                () -> absent.agent().tail(10));
        assertThat(backups.run("doctor").output()).contains(REMOVED, text);
        assertThat(backups.succeed("why", absent.name())).contains(REMOVED, text);
    }

    private Path archive() {
        return backups.files().resolve("archive");
    }

    private Path hideArchive() throws IOException {
        return Files.move(archive(), backups.files().resolve("hidden"));
    }

    @Test
    void aFormerPrimaryFetchesTheNextTimelineAndKeepsWhatAFailoverLoses() throws SQLException {
        start(false);
        stopFormerPrimary();
        absent.start();
        awaitRejoin();
        assertThat(backups.events()).doesNotContain("wal_diverged");

        loseRowsInAFailover();
        absent.start();
        awaitRejoin();

        var lost = new LostTransactions(backups, absent);
        String report = lost.awaitReport("public.entries");
        assertThat(List.of(report, backups.events()))
                .allMatch(it -> it.contains(absent.name() + " had 3 committed transactions"));
        assertThat(report).contains("3 transactions; rows: 3 inserted, 0 updated, 0 deleted");
        assertThat(lost.restoreAndQuery(report, ROWS)).isEqualTo("kept lost1 lost2 lost3");

        rewindWithoutSpaceForTheDivergedWal();
    }

    /// The disk has enough space for the diverged WAL or for the rewind, but not for both.
    private void rewindWithoutSpaceForTheDivergedWal() throws SQLException {
        assertThat(absent.stop(TIMEOUT)).isZero();
        Sql.execute(
                primary.postgresPort(),
                "SELECT pg_logical_emit_message(true, '', repeat('x', 64 << 20))");
        failOver();
        SmallDisk disk = SmallDisk.of(cluster, absent);
        if (disk == null) {
            return;
        }
        Sql.execute(
                primary.postgresPort(),
                "COPY (SELECT) TO PROGRAM 'cat && head -c 160M /dev/zero > ballast'");
        disk.leaveFree(200 << 20);

        absent.start();

        awaitRejoin();
        assertThat(absent.agent().tail(100))
                .contains("Removed the diverged WAL")
                .doesNotContain("pg_rewind has failed");
    }

    /// Only the first two rows are in complete segments, which the primary can archive.
    private void loseRowsInAFailover() throws SQLException {
        backups.succeed("edit-config", "--force", "-s", "maximum_lag_on_failover=10000000000");
        assertThat(absent.stop(TIMEOUT)).isZero();
        insert("lost1");
        insert("lost2");
        Sql.execute(primary.postgresPort(), "SELECT pg_switch_wal()");
        insert("lost3");
        failOver();
    }

    /// Kills the primary while the standby is stopped.
    private void failOver() {
        TestNode former = primary;
        var _ = former.killHard();
        absent.start();
        primary = cluster.awaitPrimaryOtherThan(former, TIMEOUT);
        absent = former;
    }

    @Test
    @Thorough
    void theRewindAndTheRewoundStandbyFetchTheirWal() throws SQLException {
        start(false);
        restoreWithoutStandby(true);
        absent.start();
        awaitRejoin();
    }

    @Test
    @Thorough
    void aRewoundStandbyThatMayNotBeReclonedWaitsForTheRepository()
            throws SQLException, IOException {
        start(false);
        restoreWithoutStandby(false);
        Path hidden = hideArchive();
        absent.start();
        awaitCause("pgbackrest archive-get");
        Files.move(hidden, archive());
        awaitRejoin();
    }

    @Test
    @Thorough
    void aRewoundStandbyIsReclonedIfTheRepositoryFails() throws SQLException, IOException {
        start(true);
        restoreWithoutStandby(false);
        var _ = hideArchive();
        absent.start();
        awaitRejoin();
        assertThat(absent.agent().output()).contains("R571", REMOVED);
    }

    @Test
    @Thorough
    void aRepositoryThatHangsDoesNotDelayAPromotion() throws SQLException, IOException {
        start(false);
        backups.succeed("edit-config", "--force", "-s", "maximum_lag_on_failover=10000000000");
        stopFormerPrimary();
        // A process that opens a named pipe waits for a writer.
        Path info = archive().resolve(cluster.scope()).resolve("archive.info");
        Files.delete(info);
        var _ =
                Launched.run(
                        Launched.As.POSTGRES,
                        cluster.directory(),
                        TIMEOUT,
                        List.of("mkfifo", info.toString()));
        absent.start();
        Await.until(
                "the request to the repository",
                REJOIN_TIMEOUT,
                () -> absent.agent().output().contains("fetching WAL from the backup repository"),
                () -> absent.agent().tail(10));

        var _ = primary.killHard();
        var _ = cluster.awaitPrimaryOtherThan(primary, Duration.ofSeconds(40));
    }
}
