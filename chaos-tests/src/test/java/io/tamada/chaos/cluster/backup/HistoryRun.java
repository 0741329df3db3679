package io.tamada.chaos.cluster.backup;

import static io.tamada.chaos.cluster.backup.BackedUpCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.TestSignal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;

/// Applies events to a synchronous cluster of two nodes, and records them in a [CommitHistory].
final class HistoryRun {

    static final String ROWS = "SELECT string_agg(id::text, ' ' ORDER BY id) FROM entries";

    enum HistoryEvent {
        FULL_BACKUP,
        DIFFERENTIAL_BACKUP,
        KEPT_BACKUP,
        SWITCHOVER,
        FAILOVER,
        RESTORE_IN_PLACE,
        COPY,
        EXPIRY,
        FAILOVER_WITH_QUEUED_WAL
    }

    /// A copy of the repository, and the window that the cluster reported when it was made.
    record RepositoryCopy(Path directory, List<Period> window) {}

    private final BackedUpCluster backups;
    private final TestCluster cluster;
    private final RandomGenerator random;
    private final CommitHistory history = new CommitHistory();
    private final List<RepositoryCopy> copies = new ArrayList<>();
    private int lastId;

    /// Every commit after this time must be in the recovery window.
    private Instant retainedSince;

    HistoryRun(BackedUpCluster backups, RandomGenerator random) throws SQLException {
        this.backups = backups;
        this.cluster = backups.cluster();
        this.random = random;
        Sql.execute(backups.primary().postgresPort(), "CREATE TABLE entries (id int)");
        insert();
        var _ = backups.withDirectory();
        // A backup records its end in whole seconds.
        this.retainedSince = now().plusSeconds(2);
    }

    CommitHistory history() {
        return history;
    }

    List<RepositoryCopy> copies() {
        return copies;
    }

    /// Applies an event, with some commits before and after it.
    void apply(HistoryEvent event) throws SQLException, IOException {
        write();
        switch (event) {
            case FULL_BACKUP -> backups.succeed("backup", "create", "--full");
            case DIFFERENTIAL_BACKUP -> backups.succeed("backup", "create");
            case KEPT_BACKUP -> backups.succeed("backup", "create", "--keep");
            case SWITCHOVER -> switchOver();
            case FAILOVER -> failOver();
            case RESTORE_IN_PLACE -> restoreInPlace();
            case COPY -> copy();
            case EXPIRY -> expire();
            case FAILOVER_WITH_QUEUED_WAL -> failOverWithQueuedWal();
        }
        write();
    }

    private void write() throws SQLException {
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            insert();
        }
    }

    private void insert() throws SQLException {
        try (Connection session = Sql.connect(backups.primary().postgresPort(), 60);
                Statement statement = session.createStatement()) {
            Instant before = serverTime(statement);
            statement.execute("INSERT INTO entries VALUES (%d)".formatted(++lastId));
            history.committed(
                    new Period(before, serverTime(statement)),
                    lastId == 1 ? "1" : history.rows() + " " + lastId);
        }
    }

    private static Instant serverTime(Statement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery("SELECT clock_timestamp()")) {
            assertThat(row.next()).isTrue();
            return row.getObject(1, OffsetDateTime.class).toInstant();
        }
    }

    /// The servers run on this machine, and use the same clock.
    static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.MICROS);
    }

    /// Has the WAL archived, and returns the window as soon as it has every retained commit.
    List<Period> awaitWindow() throws SQLException {
        Instant end = now();
        List<Instant> required = new ArrayList<>(history.commitsIn(new Period(retainedSince, end)));
        required.add(end.isAfter(retainedSince) ? end : retainedSince);
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (true) {
            // A period ends at a commit, so the required times need a later one.
            insert();
            archive();
            List<Period> window = window();
            List<Instant> missing =
                    required.stream()
                            .filter(time -> window.stream().noneMatch(it -> it.contains(time)))
                            .toList();
            if (missing.isEmpty()) {
                return window;
            }
            assertThat(deadline - System.nanoTime())
                    .as("the window %s lacks the commits at %s", window, missing)
                    .isPositive();
            Await.pause(Duration.ofMillis(500));
        }
    }

    private void archive() throws SQLException {
        int port = backups.primary().postgresPort();
        String segment = Sql.column(port, "SELECT pg_walfile_name(pg_switch_wal())").getFirst();
        String waiting =
                "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name = '%s.ready'"
                        .formatted(segment);
        Await.until(
                "the archiving of " + segment,
                TIMEOUT,
                () -> Sql.peek(port, waiting).equals("0"),
                () -> Sql.peek(port, waiting));
    }

    private List<Period> window() {
        return Period.window(backups.awaitOverview("a listing", _ -> true));
    }

    private TestNode awaitSynchronousStandby() {
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(2, TIMEOUT);
        cluster.awaitSynchronousStandbys("sync", 1, TIMEOUT);
        return primary;
    }

    private void switchOver() {
        TestNode leader = awaitSynchronousStandby();
        backups.succeed("switchover", "--force");
        var _ = cluster.awaitPrimaryOtherThan(leader, TIMEOUT);
    }

    private void failOver() throws SQLException {
        TestNode leader = awaitSynchronousStandby();
        insert();
        leader.signalAll(TestSignal.STOP);
        var _ = cluster.awaitPrimaryOtherThan(leader, TIMEOUT);
        var _ = leader.killHard();
        insert();
        var _ = leader.start();
    }

    /// The archive has a hole when the leader fails, and the leader's queue survives its server.
    private void failOverWithQueuedWal() throws SQLException, IOException {
        TestNode leader = awaitSynchronousStandby();
        var _ = awaitWindow();
        QueuedWal queued = QueuedWal.block(leader, backups.files(), this::insert);
        JsonNode overview = backups.awaitOverview("a listing", _ -> true);
        assertThat(overview.path("recoverable").asBoolean(false)).as("%s", overview).isTrue();
        leader.signalAll(TestSignal.STOP);
        Files.delete(queued.pipe());
        var _ = cluster.awaitPrimaryOtherThan(leader, TIMEOUT);
        var _ = leader.killHard();
        insert();
        assertThat(queued.workers()).isNotEmpty();
        var _ = leader.start();
        var _ = awaitSynchronousStandby();
        assertThat(queued.workers()).isEmpty();
    }

    private void restoreInPlace() throws SQLException {
        var _ = awaitSynchronousStandby();
        CommitHistory.Target target = history.choose(awaitWindow(), random);
        System.out.println("  in place to " + target);
        Instant before = now();
        backups.succeed(
                "restore", "--in-place", "--at=" + target.time(), "--confirm", cluster.scope());
        history.restored(new Period(before, now()), target);
        assertThat(Sql.column(backups.primary().postgresPort(), ROWS))
                .as("the rows after the in-place restore to %s", target.time())
                .containsExactly(target.rows());
    }

    /// Repeats the copy if the repository has changed meanwhile, so that its window is known.
    private void copy() throws SQLException {
        Path copy = cluster.directory().resolve("copy-" + copies.size());
        String command =
                "rm -rf %1$s && cp -r %2$s %1$s && echo copied || true"
                        .formatted(copy, backups.files());
        List<Period> window = awaitWindow();
        while (true) {
            String output =
                    Launched.run(
                            Launched.As.POSTGRES,
                            cluster.directory(),
                            TIMEOUT,
                            List.of("sh", "-c", command));
            List<Period> before = window;
            window = window();
            if (window.equals(before)) {
                assertThat(output).contains("copied");
                copies.add(new RepositoryCopy(copy, window));
                return;
            }
        }
    }

    private void expire() {
        int seconds = random.nextInt(1, 21);
        backups.succeed("edit-config", "--force", "-s", "tamada.backup.retention=" + seconds + "s");
        awaitRetention(seconds);
        backups.succeed("backup", "create", "--full");
        Instant since = now().minusSeconds(seconds);
        retainedSince = since.isAfter(retainedSince) ? since : retainedSince;
        backups.succeed("edit-config", "--force", "-s", "tamada.backup.retention=1d");
        awaitRetention(Duration.ofDays(1).toSeconds());
    }

    private void awaitRetention(long seconds) {
        var _ =
                backups.awaitOverview(
                        "the retention", it -> it.path("retention_seconds").asLong(0) == seconds);
    }
}
