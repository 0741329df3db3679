package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.SetupNodes;
import io.tamada.chaos.cluster.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures the processor time of the health checks on an idle primary with many databases. It
/// reads the kernel's counters, so other load on the machine has little effect.
///
/// The result is the difference between a period with the checks and one without them. To reduce
/// noise, it counts only where the checks run: the feature's thread, the agent's threads that have
/// exited, the postmaster, and its processes that have exited.
final class HealthCheckCost {

    private static final Duration WARM_UP = Duration.ofSeconds(70);

    /// A multiple of the interval of the checks.
    private static final int MINUTES = 5;

    private static final int SEQUENCES = 20;
    private static final long MILLIS_PER_TICK = 10;

    /// Each time is in milliseconds.
    ///
    /// @param otherThreads the agent's running threads that do not belong to the feature, by ID.
    private record ProcessorTimes(long agent, Map<String, Double> otherThreads, long server) {}

    /// Each time is in milliseconds per minute.
    private record CostPerMinute(double agent, double server, double restOfAgent) {}

    private HealthCheckCost() {}

    static void run(int databases) {
        try (var nodes = new SetupNodes()) {
            var _ = nodes.first("--superuser-password " + Sql.PASSWORD + " --api-password bench");
            // The workers of autovacuum would be counted as sessions of the checks.
            var _ =
                    nodes.run(
                            "tamada -c db1.yml config edit --force -p autovacuum=off -p fsync=off");
            var _ =
                    nodes.run(
                            "PGDATABASE=template1 "
                                    + nodes.psql(
                                            1,
                                            IntStream.range(0, SEQUENCES)
                                                    .mapToObj(
                                                            "CREATE TABLE t%d AS SELECT 1 AS n; ALTER TABLE t%<d ADD id serial"
                                                                    ::formatted)
                                                    .toArray(String[]::new)));
            for (int number = 1; number < databases; number++) {
                Sql.execute(nodes.postgres, "CREATE DATABASE d" + number);
            }
            Sql.execute(nodes.postgres, "CHECKPOINT");
            long agent = nodes.agentPid(1);
            long postmaster =
                    Long.parseLong(
                            Sql.peek(
                                    nodes.postgres,
                                    "SELECT split_part(pg_read_file('postmaster.pid'), E'\\n', 1)"));
            String sessions = "SELECT sum(sessions) FROM pg_stat_database WHERE datname LIKE 'd%'";
            Await.pause(WARM_UP);

            double sessionsBefore = Double.parseDouble(Sql.peek(nodes.postgres, sessions));
            CostPerMinute on = measure(agent, postmaster, MINUTES);
            double checked =
                    Double.parseDouble(Sql.peek(nodes.postgres, sessions)) - sessionsBefore;
            var _ =
                    nodes.run(
                            "tamada -c db1.yml config edit --force -s tamada.health.enabled=false");
            Await.pause(Duration.ofSeconds(10));
            CostPerMinute off = measure(agent, postmaster, MINUTES / 2);

            double ofAgent = on.agent() - off.agent();
            double ofServer = on.server() - off.server();
            System.out.printf(
                    Locale.ROOT,
                    "health checks with %d databases of %d sequences, per minute: %.1f databases checked; agent %.0f ms + server %.0f ms = %.0f ms (target: at most 100 ms), which is %.2f times the cost of the idle agent without them%n  with: %s%n  without: %s%n",
                    databases,
                    SEQUENCES,
                    checked / MINUTES,
                    ofAgent,
                    ofServer,
                    ofAgent + ofServer,
                    (ofAgent + ofServer) / (off.agent() + off.server() + off.restOfAgent()),
                    on,
                    off);
        } catch (IOException | SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private static CostPerMinute measure(long agent, long postmaster, int minutes)
            throws IOException {
        ProcessorTimes before = read(agent, postmaster);
        Await.pause(Duration.ofMinutes(minutes));
        ProcessorTimes after = read(agent, postmaster);
        double others =
                after.otherThreads().entrySet().stream()
                        .mapToDouble(it ->
                                it.getValue()
                                        - before.otherThreads().getOrDefault(it.getKey(), 0.0))
                        .sum();
        return new CostPerMinute(
                ((double) (after.agent() - before.agent()) - others) / minutes,
                (double) (after.server() - before.server()) / minutes,
                others / minutes);
    }

    private static ProcessorTimes read(long agent, long postmaster) throws IOException {
        Map<String, Double> others = new HashMap<>();
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + agent + "/task"))) {
            for (Path thread : threads.toList()) {
                try {
                    if (!Files.readString(thread.resolve("comm")).contains("health")) {
                        others.put(
                                thread.getFileName().toString(),
                                Long.parseLong(
                                                Files.readString(thread.resolve("schedstat"))
                                                        .split(" ", -1)[0])
                                        / 1e6);
                    }
                } catch (IOException _) {
                    // The thread has exited.
                }
            }
        }
        return new ProcessorTimes(millis(agent, 2), others, millis(postmaster, 4));
    }

    /// Adds up the first fields of `utime`, `stime`, `cutime` and `cstime`.
    private static long millis(long pid, int fields) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        return MILLIS_PER_TICK
                * Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
                        .skip(11)
                        .limit(fields)
                        .mapToLong(Long::parseLong)
                        .sum();
    }
}
