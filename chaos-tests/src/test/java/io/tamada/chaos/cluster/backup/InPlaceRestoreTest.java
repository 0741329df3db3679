package io.tamada.chaos.cluster.backup;

import static io.tamada.chaos.cluster.backup.BackedUpCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Rolls real clusters back with `tamada restore --in-place`.
@Tag("slow")
@SuppressWarnings("NullAway.Init") // Each test calls start() first.
class InPlaceRestoreTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final int POINT_OF_NO_RETURN = 5;
    private static final Duration LONGER_THAN_A_FAILOVER = Duration.ofSeconds(25);
    private static final String ROWS =
            "SELECT coalesce(string_agg(name, ' ' ORDER BY id), '') FROM entries";

    private BackedUpCluster backups;
    private TestCluster cluster;

    /// The rows that the cluster must have.
    private final List<String> rows = new ArrayList<>();

    /// A time between two commits, and the rows that the cluster had then.
    private record Moment(String time, List<String> rows) {}

    private void start(ClusterPlan plan) throws SQLException {
        backups = BackedUpCluster.start(CLUSTERS, plan).withDirectory();
        cluster = backups.cluster();
        sql("CREATE TABLE entries (id serial, name text)");
        backups.awaitWindowStart();
    }

    private void sql(String command) throws SQLException {
        Sql.execute(backups.primary().postgresPort(), command);
    }

    private Moment insert(String name) throws SQLException {
        sql("INSERT INTO entries (name) VALUES ('%s')".formatted(name));
        rows.add(name);
        return new Moment(Instant.now().toString(), List.copyOf(rows));
    }

    private String[] restoreCommand(String target, String... more) {
        return Stream.concat(
                        Stream.of(
                                "restore",
                                "--in-place",
                                "--at",
                                target,
                                "--confirm",
                                cluster.scope()),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    private String restore(Moment target) {
        String output = backups.succeed(restoreCommand(target.time()));
        expect(target);
        return output;
    }

    private void expect(Moment target) {
        rows.clear();
        rows.addAll(target.rows());
    }

    /// Starts a restore, and returns its ID as soon as the leader has begun this step.
    private String restoreUntil(Moment target, int step) {
        TestNode leader = backups.primary();
        int from = leader.agent().output().length();
        var _ = backups.launch(Map.of(), List.of(restoreCommand(target.time(), "--no-wait")));
        Pattern begun = Pattern.compile("Operation (\\w+), step %d of 8".formatted(step));
        return Await.value(
                "step " + step,
                TIMEOUT,
                () -> {
                    Matcher line = begun.matcher(leader.agent().output());
                    return line.find(from)
                            ? new Await.Seen.Yes<>(line.group(1))
                            : new Await.Seen.NotYet<>(leader.agent().tail(5));
                });
    }

    private boolean succeeds(String operation) {
        BackedUpCluster.CommandOutcome outcome = backups.run("operation", "wait", operation);
        assertThat(outcome.output()).containsPattern("has succeeded|has failed|was cancelled");
        return outcome.code() == 0;
    }

    /// Waits until all nodes replicate, have exactly the expected rows, and have no copy left.
    private void assertComplete() throws SQLException {
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(cluster.nodes().size(), TIMEOUT);
        String expected = String.join(" ", rows);
        assertThat(Sql.column(primary.postgresPort(), ROWS)).containsExactly(expected);
        for (TestNode node : cluster.nodes()) {
            Await.until(
                    "the rows on " + node,
                    TIMEOUT,
                    () -> Sql.peek(node.postgresPort(), ROWS).equals(expected),
                    () -> Sql.peek(node.postgresPort(), ROWS));
            Await.until(
                    "the removal of the copy on " + node,
                    TIMEOUT,
                    () -> !files(node).contains("pgsql_tmp"),
                    () -> files(node));
        }
    }

    private static String files(TestNode node) {
        return Arrays.toString(node.dataDirectory().toFile().list());
    }

    private void assertNobodyIsPromoted(List<TestNode> nodes) {
        long end = System.nanoTime() + LONGER_THAN_A_FAILOVER.toNanos();
        while (System.nanoTime() - end < 0) {
            for (TestNode node : nodes) {
                assertThat(Sql.peek(node.postgresPort(), "SELECT pg_is_in_recovery()"))
                        .isNotEqualTo("f");
            }
            Await.pause(Duration.ofMillis(500));
        }
        assertThat(cluster.etcd().value(cluster.key("leader"))).isEmpty();
    }

    @Test
    @Thorough
    void rollsASynchronousClusterBackAndForwardAgain() throws SQLException {
        start(BackedUpCluster.plan(2).withDcs("synchronous_mode", "true"));
        cluster.awaitSynchronousStandbys("sync", 1, TIMEOUT);
        sql("ALTER ROLE replicator PASSWORD 'former'; DROP OWNED BY rewinder; DROP ROLE rewinder");
        Moment target = insert("kept");
        sql("ALTER ROLE replicator PASSWORD '%s'".formatted(Sql.REPLICATION_PASSWORD));
        var _ = insert("before-the-switchover");
        assertThat(cluster.switchOver(backups.primary()).status()).isEqualTo(200);
        assertComplete();
        sql("ALTER SYSTEM SET work_mem = '7MB'");
        Moment beforeRestore = insert("rolled-back");

        BackedUpCluster.CommandOutcome refused =
                backups.run(restoreCommand("2001-01-01T00:00:00Z"));
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.output())
                .contains("outside the recovery window", "can be restored from");

        String output = restore(target);

        assertThat(output).contains("continues on timeline 3", "--timeline 2", "is complete");
        assertComplete();
        TestNode primary = backups.primary();
        assertThat(
                        Sql.column(
                                primary.postgresPort(),
                                "SELECT current_setting('work_mem') || current_setting('restore_command')"))
                .containsExactly("7MB");
        assertThat(cluster.etcd().value(cluster.key("timeline"))).isEqualTo("3");
        assertThat(cluster.etcd().value(cluster.key("history"))).contains(primary.name());
        assertThat(
                        Sql.peek(
                                primary.postgresPort(),
                                "SELECT pg_read_file('pg_wal/00000003.history')"))
                .as("the target precedes the switchover")
                .matches("1\t\\S+\tbefore [^\n]+\\s*");
        assertThat(backups.events()).contains("restore_started", "restore_completed");
        cluster.awaitSynchronousStandbys("sync", 1, TIMEOUT);
        var _ = insert("after-the-restore");

        assertThat(restore(beforeRestore)).contains("continues on timeline 4");
        var _ = insert("after-the-second-restore");
        assertComplete();
    }

    @ParameterizedTest
    @CsvSource({"1, 4", "5, 8"})
    @Thorough
    void survivesALeaderThatIsKilledAndComesBack(int first, int last) throws SQLException {
        start(
                BackedUpCluster.plan(2)
                        .withDcs("synchronous_mode", "true")
                        .withDcs("synchronous_mode_strict", "true"));
        for (int step = first; step <= last; step++) {
            cluster.awaitSynchronousStandbys("sync", 1, TIMEOUT);
            Moment target = insert("before-" + step);
            var _ = insert("after-" + step);
            TestNode leader = backups.primary();
            String operation = restoreUntil(target, step);
            leader.killHard();
            leader.start();
            if (succeeds(operation)) {
                expect(target);
            } else {
                assertThat(step).isLessThan(POINT_OF_NO_RETURN);
            }
            assertComplete();
        }
    }

    @Test
    @Thorough
    void undoesTheRestoreIfTheLeaderStaysAway() throws SQLException {
        start(BackedUpCluster.plan(2).withDcs("synchronous_mode", "quorum"));
        for (int step = 1; step < POINT_OF_NO_RETURN; step++) {
            cluster.awaitSynchronousStandbys("quorum", 1, TIMEOUT);
            Moment target = insert("before-" + step);
            var _ = insert("after-" + step);
            TestNode leader = backups.primary();
            String operation = restoreUntil(target, step);
            leader.killHard();
            assertThat(succeeds(operation)).isFalse();
            var _ = insert("without-the-leader-" + step);
            leader.start();
            assertComplete();
        }
        assertThat(backups.events()).contains("restore_failed").doesNotContain("restore_completed");
    }

    @Test
    @Thorough
    void waitsForALostLeaderAfterThePointOfNoReturnUntilTheRestoreIsRepeated() throws SQLException {
        start(BackedUpCluster.plan(2).withDcs("synchronous_mode", "quorum"));
        Moment target = insert("kept");
        var _ = insert("rolled-back");
        TestNode leader = backups.primary();
        String operation = restoreUntil(target, POINT_OF_NO_RETURN);
        leader.killHard();
        var _ = backups.run("resume");
        assertNobodyIsPromoted(cluster.others(leader));
        Await.until(
                "the advice",
                TIMEOUT,
                () ->
                        backups.succeed("operation", "show", operation)
                                .contains("no other member has the restored data"),
                () -> backups.succeed("operation", "show", operation));

        backups.succeed("operation", "cancel", operation, "--abandon", "--force");
        assertThat(backups.run("doctor").output())
                .contains("repeat tamada restore --in-place")
                .doesNotContain("tamada failover");
        assertThat(backups.succeed("why")).contains("the primary of the in-place restore");
        String repeated = restore(target);
        assertThat(repeated)
                .contains(
                        "will be lost permanently",
                        "continues on timeline %s."
                                .formatted(
                                        backups.primary()
                                                .rest("/patroni")
                                                .json()
                                                .path("timeline")
                                                .asString("")));
        var _ = insert("without-the-leader");
        leader.start();
        assertComplete();
    }

    @Test
    @Thorough
    void neverElectsAStandbyThatWasDownAndReclonesItIfTheRewindFails()
            throws SQLException, IOException {
        start(BackedUpCluster.plan(3).withParameter("wal_keep_size", "16MB"));
        Moment target = insert("kept");
        TestNode leader = backups.primary();
        TestNode absent = cluster.others(leader).getFirst();
        TestNode present = cluster.others(leader).getLast();
        // The absent standby removes the WAL that pg_rewind would need.
        String needed =
                Sql.peek(leader.postgresPort(), "SELECT pg_walfile_name(pg_current_wal_lsn())");
        for (int i = 0; i < 6; i++) {
            var _ = insert("rolled-back-" + i);
            sql("SELECT pg_switch_wal(); CHECKPOINT");
            assertComplete();
            Sql.execute(absent.postgresPort(), "CHECKPOINT");
        }
        // Its slots retain that WAL until its agent has advanced them.
        Await.until(
                "the removal of " + needed,
                TIMEOUT,
                () -> {
                    var _ = Sql.peek(leader.postgresPort(), "CHECKPOINT");
                    var _ = Sql.peek(absent.postgresPort(), "CHECKPOINT");
                    return Files.notExists(absent.dataDirectory().resolve("pg_wal/" + needed));
                },
                absent::name);
        absent.killHard();
        Await.until(
                "the expiry of its key",
                TIMEOUT,
                () -> cluster.etcd().value(cluster.key("members/" + absent.name())).isEmpty(),
                absent::name);
        var _ = restore(target);
        var _ = insert("after-the-restore");

        present.killHard();
        leader.killHard();
        absent.start();
        assertNobodyIsPromoted(List.of(absent));
        assertThat(absent.agent().output()).contains("the cluster was restored to timeline 2");
        // Until the dead leader's lease had expired, the rewind was tried about once per second.
        assertThat(absent.agent().output().lines().filter(it -> it.contains("is postponed")))
                .hasSizeLessThan(20);

        // The repository does not have that WAL either.
        Files.move(backups.files().resolve("archive"), backups.files().resolve("unavailable"));
        leader.start();
        present.start();
        assertComplete();
        assertThat(absent.agent().output()).contains("R570");
    }

    @Test
    @Thorough
    void keepsTheDataOfASingleNodeAfterAFailureOrACancellation() throws SQLException, IOException {
        // The script delays each shutdown, which leaves time for the cancellation.
        start(BackedUpCluster.plan(1).withLocal("before_stop", "sleep 8"));
        cluster.withPoolers();
        TestNode node = backups.primary();
        node.editConfig(text -> text.replace("}\ntamada: {pooler", ", pooler"));
        assertThat(node.stop(TIMEOUT)).isZero();
        node.start();
        sql("CREATE ROLE app LOGIN PASSWORD 'app'");
        Moment target = insert("kept");
        var _ = insert("rolled-back");
        backups.succeed("pooling", "on");
        awaitPooledLogin(node);

        List<Path> bundles;
        try (Stream<Path> files = Files.walk(backups.files().resolve("backup"))) {
            bundles = files.filter(file -> file.endsWith("bundle/1")).toList();
        }
        byte[] intact = Files.readAllBytes(bundles.getFirst());
        Files.write(bundles.getFirst(), new byte[intact.length]);
        String started = Sql.peek(node.postgresPort(), "SELECT pg_postmaster_start_time()");
        BackedUpCluster.CommandOutcome damaged = backups.run(restoreCommand(target.time()));
        assertThat(damaged.code()).isEqualTo(1);
        assertThat(damaged.output()).contains("pgbackrest restore has failed");
        assertThat(Sql.peek(node.postgresPort(), "SELECT pg_postmaster_start_time()"))
                .isEqualTo(started);
        Files.write(bundles.getFirst(), intact);

        String operation = restoreUntil(target, 3);
        Await.until(
                "the barrier",
                TIMEOUT,
                () -> cluster.etcd().value(cluster.key("tamada/restore")).contains(operation),
                () -> node.agent().tail(5));
        backups.succeed("operation", "cancel", operation);
        assertThat(succeeds(operation)).isFalse();
        assertComplete();
        Moment beforeRestore = insert("after-the-cancellation");

        Matcher back = Pattern.compile("--at (\\S+) --timeline (\\d+)").matcher(restore(target));
        assertComplete();
        awaitPooledLogin(node);

        assertThat(back.find()).isTrue();
        backups.succeed(restoreCommand(back.group(1), "--timeline", back.group(2)));
        expect(beforeRestore);
        assertComplete();

        String label =
                backups.awaitOverview("a listing", _ -> true)
                        .path("backups")
                        .path(1)
                        .path("label")
                        .asString("");
        backups.succeed(restoreCommand(label));
        expect(target);
        assertComplete();
    }

    private static void awaitPooledLogin(TestNode node) {
        String url =
                "jdbc:postgresql://127.0.0.1:%d/postgres?loginTimeout=5"
                        .formatted(node.poolerPort());
        Await.value(
                "a login through the pooler",
                TIMEOUT,
                () -> {
                    try (Connection pooled = DriverManager.getConnection(url, "app", "app")) {
                        return new Await.Seen.Yes<>(pooled.getCatalog());
                    } catch (SQLException refused) {
                        return new Await.Seen.NotYet<>(refused.toString());
                    }
                });
    }
}
