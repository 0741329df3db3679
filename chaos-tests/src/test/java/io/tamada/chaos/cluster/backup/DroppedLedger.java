package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.LedgerReport;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.WriteLedger;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// A history of acknowledged writes that crosses two failovers and ends with `DROP TABLE`. The
/// first leader dies with WAL that it has streamed but not archived, and its successor skips a
/// timeline. Both former leaders stay down, so neither can fill a gap.
///
/// @param target one second before the table was dropped, while the writers were still running.
/// @param required the rows that were acknowledged before the target. In asynchronous mode, these
///     are only the rows that the surviving primary had.
/// @param possible the rows that a restore to the target may have.
record DroppedLedger(
        Instant target, Set<String> required, Set<String> possible, List<TestNode> killed) {

    static final String ROWS = "SELECT writer || '/' || sequence FROM ledger";

    private static final Duration TIMEOUT = BackedUpCluster.TIMEOUT;

    static DroppedLedger write(BackedUpCluster backups, boolean synchronous)
            throws IOException, SQLException {
        TestCluster cluster = backups.cluster();
        TestNode first = backups.primary();
        try (WriteLedger ledger = WriteLedger.begin(cluster, first)) {
            leaveUnarchivedWal(first, ledger);
            cluster.etcd().put(cluster.key("timeline"), "2");
            TestNode second = failOver(backups, first, ledger, synchronous);
            TestNode third = failOver(backups, second, ledger, synchronous);
            assertThat(Sql.column(third.postgresPort(), "SELECT " + WriteLedger.TIMELINE))
                    .containsExactly("4");

            long beforeNanos = System.nanoTime();
            Instant target = Instant.now();
            long afterNanos = System.nanoTime();
            ledger.awaitAnyWriteAfter(afterNanos + TimeUnit.SECONDS.toNanos(1), TIMEOUT);
            LedgerReport report = ledger.end();
            Set<String> possible = new HashSet<>(Sql.column(third.postgresPort(), ROWS));
            Sql.execute(third.postgresPort(), "DROP TABLE ledger");

            Set<String> required = new HashSet<>();
            int later = 0;
            for (WriteLedger.Acknowledged write : report.acknowledged()) {
                String row = write.writer() + "/" + write.sequence();
                if (write.ackedNanos() - beforeNanos < 0
                        && (synchronous || possible.contains(row))) {
                    required.add(row);
                } else if (write.sentNanos() - afterNanos > 0 && possible.remove(row)) {
                    later++;
                }
            }
            assertThat(report.servers()).containsExactly(first.name(), second.name(), third.name());
            assertThat(later).as("rows after the target").isPositive();
            return new DroppedLedger(target, required, possible, List.of(first, second));
        }
    }

    /// Compares a restored server with the history.
    void assertRestored(Collection<String> rows) {
        Set<String> restored = new HashSet<>(rows);
        assertThat(required.stream().filter(row -> !restored.contains(row)))
                .as("missing rows")
                .isEmpty();
        assertThat(restored.stream().filter(row -> !possible.contains(row)))
                .as("rows after the target")
                .isEmpty();
    }

    private static void leaveUnarchivedWal(TestNode leader, WriteLedger ledger)
            throws IOException, SQLException {
        Path script =
                Path.of(leader.dataDirectory() + ".tamada").resolve(ManagedArchiveCommand.SCRIPT);
        Files.writeString(script, "#!/bin/sh\nexit 1\n");
        for (int segment = 0; segment < 3; segment++) {
            ledger.awaitAnyWriteAfter(System.nanoTime(), TIMEOUT);
            Sql.execute(leader.postgresPort(), "SELECT pg_switch_wal()");
        }
        String position =
                Sql.column(leader.postgresPort(), "SELECT pg_current_wal_lsn()").getFirst();
        String received =
                "SELECT count(*) FROM pg_stat_replication WHERE flush_lsn >= '" + position + "'";
        Await.until(
                "both standbys to receive the WAL",
                TIMEOUT,
                () -> Sql.peek(leader.postgresPort(), received).equals("2"),
                () -> Sql.peek(leader.postgresPort(), received));
        assertThat(
                        Sql.column(
                                leader.postgresPort(),
                                "SELECT name FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'"))
                .hasSizeGreaterThanOrEqualTo(3);
    }

    private static TestNode failOver(
            BackedUpCluster backups, TestNode leader, WriteLedger ledger, boolean synchronous) {
        TestCluster cluster = backups.cluster();
        String streaming = "SELECT count(*) > 0 FROM pg_stat_replication WHERE state = 'streaming'";
        Await.until(
                "a streaming standby",
                TIMEOUT,
                () -> Sql.peek(leader.postgresPort(), streaming).equals("t"),
                () -> Sql.peek(leader.postgresPort(), streaming));
        if (synchronous) {
            cluster.awaitSynchronousStandbys("sync", 1, TIMEOUT);
        }
        long killedNanos = leader.killHard();
        TestNode next = cluster.awaitPrimaryOtherThan(leader, TIMEOUT);
        ledger.awaitWriteAfter(next.name(), killedNanos, leader.name(), TIMEOUT);
        return next;
    }
}
