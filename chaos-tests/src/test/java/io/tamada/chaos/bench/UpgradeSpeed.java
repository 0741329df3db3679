package io.tamada.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.SetupNodes;
import io.tamada.chaos.cluster.TestBinaries;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/// Measures the pause in the writes of a pooled client during an upgrade in place from PostgreSQL
/// 15 to 17, and during a changeover from 17 to 18.
final class UpgradeSpeed {

    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);

    private static final Duration NOTABLE_WAIT = Duration.ofMillis(500);

    /// A row of the generated tables takes about this many bytes.
    private static final int ROW_BYTES = 1100;

    private final SetupNodes nodes;

    private UpgradeSpeed(SetupNodes nodes) {
        this.nodes = nodes;
    }

    static void run(double gigabytes, int tables) {
        var _ = TestBinaries.ofVersion(17);
        var _ = TestBinaries.ofVersion(18);
        try (var nodes = new SetupNodes(TestBinaries.ofVersion(15))) {
            String join = nodes.first("--synchronous on").lastLine();
            var _ = nodes.run(join + nodes.own(2));
            var _ = nodes.run(join + nodes.own(3));
            nodes.allowClusters(1, 2, 3);
            new UpgradeSpeed(nodes).measure(gigabytes, tables);
        } catch (IOException | SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private void measure(double gigabytes, int tables) throws SQLException {
        var _ = seconds("pooling on");

        var _ = seconds("db create shop");
        String url =
                nodes.run("tamada -c db1.yml db url shop --format jdbc 2>/dev/null")
                        .output()
                        .strip();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE writes (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY)");
            long rows = Math.round(gigabytes * 1e9 / tables / ROW_BYTES);
            for (int table = 0; table < tables; table++) {
                statement.execute(
                        "CREATE TABLE t%d (id int PRIMARY KEY, filler text); INSERT INTO t%1$d SELECT n, repeat('x', 1000) FROM generate_series(1, %d) AS n"
                                .formatted(table, rows));
            }
        }
        var _ = nodes.run("sync");
        measurePause(url, "upgrade run --to 17", "in place (target: at most 10 s)");
        var _ = seconds("upgrade confirm --confirm main");
        var _ = nodes.run("sync");
        measurePause(
                url,
                "upgrade run --to 18 --changeover --plan small",
                "by changeover (target: at most 3 s)");
    }

    /// The client keeps one connection, and the benchmark fails with its first error.
    private void measurePause(String url, String command, String method) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            CompletableFuture<Double> upgrade =
                    CompletableFuture.supplyAsync(() -> seconds(command));
            long longestNanos = 0;
            while (!upgrade.isDone()) {
                long sentNanos = System.nanoTime();
                statement.execute("INSERT INTO writes DEFAULT VALUES");
                long waitNanos = System.nanoTime() - sentNanos;
                longestNanos = Math.max(longestNanos, waitNanos);
                if (waitNanos > NOTABLE_WAIT.toNanos()) {
                    // The time of day locates the wait in the agents' logs.
                    report(
                            "wait that ended at " + LocalTime.now(ZoneId.systemDefault()),
                            waitNanos / 1e9);
                }
                Await.pause(WRITE_INTERVAL);
            }
            report(command, upgrade.join());
            report("longest wait of a pooled client, " + method, longestNanos / 1e9);
        }
    }

    private double seconds(String arguments) {
        long startNanos = System.nanoTime();
        Launched command = nodes.start("tamada -c db1.yml " + arguments);
        assertThat(command.exitWithin(TIMEOUT)).as(command.output()).isZero();
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private static void report(String what, double seconds) {
        System.out.printf(Locale.ROOT, "%s: %.2f s%n", what, seconds);
    }
}
