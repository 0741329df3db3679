package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Processes;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.TestSignal;
import io.tamada.chaos.cluster.backup.BackedUpCluster;
import io.tamada.chaos.faults.PortDelay;
import java.io.File;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;

/// Measures how fast a backlog of WAL reaches a distant S3 store, with one process and with the
/// default. Both runs archive the same statements, written while the archiver is suspended.
final class ArchiveSpeed {

    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final Duration ONE_WAY_DELAY = Duration.ofMillis(25);
    private static final String SETTING = "tamada.backup.archive_processes";

    /// The rows compress like those of an application, to about a third.
    private static final String ROWS =
            "INSERT INTO items SELECT id, md5(id::text), now(), repeat('x', 60) FROM generate_series(1, 100000) id";

    private static final String WAITING =
            "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'";

    private ArchiveSpeed() {}

    static void run(double gigabytes) {
        try (TestCluster cluster = TestCluster.planned(BackedUpCluster.plan(1), "bench")) {
            BackedUpCluster backups = BackedUpCluster.start(cluster).withS3();
            long segments = Math.round(gigabytes * 64);
            double parallel = measure(backups, segments, "default");
            backups.succeed("config", "edit", "--force", "-s", SETTING + "=1");
            double single = measure(backups, segments, "one process");
            System.out.printf(Locale.ROOT, "ratio %.2f (target: at least 3)%n", parallel / single);
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    /// Returns the segments per second.
    private static double measure(BackedUpCluster backups, long segments, String name)
            throws SQLException {
        TestNode primary = backups.primary();
        int port = primary.postgresPort();
        long archiver = Processes.withTitle(primary.dataDirectory(), "archiver");
        TestSignal.STOP.to(archiver);
        while (Long.parseLong(Sql.peek(port, WAITING)) < segments) {
            Sql.execute(
                    port,
                    "CREATE TABLE items (id int, hash text, at timestamptz, filler text); "
                            + ROWS
                            + "; DROP TABLE items");
        }
        Sql.execute(port, "CHECKPOINT");
        long waiting = Long.parseLong(Sql.peek(port, WAITING));
        try (var _ = PortDelay.begin(backups.s3().port(), ONE_WAY_DELAY)) {
            File status = primary.dataDirectory().resolve("pg_wal/archive_status").toFile();
            TestSignal.CONT.to(archiver);
            Duration elapsed =
                    Await.until(
                            "the archiving",
                            TIMEOUT,
                            () ->
                                    Objects.requireNonNull(
                                                            status.list((_, file) ->
                                                                    file.endsWith(".ready")))
                                                    .length
                                            == 0,
                            () -> Sql.peek(port, WAITING));
            double seconds = elapsed.toMillis() / 1e3;
            System.out.printf(
                    Locale.ROOT,
                    "%s: %d segments in %.1f s, %.0f MB/s; the agent uses %.0f MiB%n",
                    name,
                    waiting,
                    seconds,
                    waiting * 16 / seconds,
                    Round.pssMib(primary.agent().pid()));
            return waiting / seconds;
        }
    }
}
