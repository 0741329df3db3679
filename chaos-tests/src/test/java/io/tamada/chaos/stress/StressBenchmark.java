package io.tamada.chaos.stress;

import io.tamada.chaos.containers.BareMachine;
import io.tamada.chaos.stress.CommitLog.Outages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Counts the restarts, the failovers and the seconds without a commit while the primary's machine
/// is overloaded or stalls, for plain PostgreSQL, Patroni and Tamada.
public final class StressBenchmark {

    private static final List<String> CONTENDERS =
            List.of("plain", "patroni-1", "tamada-1", "patroni-3", "tamada-3", "earlier-3");

    private static final List<String> STRESSES =
            List.of(
                    "queries",
                    "disk",
                    "memory",
                    "stall-2",
                    "stall-8",
                    "stall-30",
                    "power-off",
                    "backup");

    /// The result of a short fault depends on the time since the last renewal of the lease.
    private static final int REPEATS = 5;

    private StressBenchmark() {}

    /// @param arguments are the seconds of each load, and then the names of contenders and
    ///     stresses. If either kind is not named, all of that kind are run.
    public static void run(List<String> arguments) {
        Duration length = Duration.ofSeconds(Long.parseLong(arguments.getFirst()));
        List<String> names = arguments.subList(1, arguments.size());
        for (String name : names) {
            if (!CONTENDERS.contains(name) && !STRESSES.contains(name)) {
                throw new IllegalArgumentException(
                        "found '%s', expected one of %s or %s"
                                .formatted(name, CONTENDERS, STRESSES));
            }
        }
        // A missing program must be noticed before the first contender has run.
        Map<String, Contender> contenders = new LinkedHashMap<>();
        select(CONTENDERS, names).forEach(name -> contenders.put(name, contender(name)));
        List<String> rows = new ArrayList<>();
        try {
            for (var entry : contenders.entrySet()) {
                measure(entry.getKey(), entry.getValue(), select(STRESSES, names), length, rows);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } finally {
            System.out.println(
                    "\n| contender | stress | restarts | failovers | seconds without a commit | longest pause, s |");
            System.out.println("|---|---|--:|--:|--:|--:|");
            rows.forEach(System.out::println);
        }
    }

    private static List<String> select(List<String> all, List<String> names) {
        List<String> named = names.stream().filter(all::contains).toList();
        return named.isEmpty() ? all : named;
    }

    private static void measure(
            String name,
            Contender contender,
            List<String> selected,
            Duration length,
            List<String> rows)
            throws IOException {
        int machines = name.endsWith("-3") ? 3 : 1;
        // A single machine has no successor, and the last release is only the baseline of a
        // failover.
        List<String> stresses =
                selected.stream()
                        .filter(it ->
                                it.equals("power-off") ? machines > 1 : !name.equals("earlier-3"))
                        .toList();
        if (stresses.isEmpty()) {
            return;
        }
        Path log = Files.createDirectories(Path.of("target/stress")).resolve(name + ".log");
        try (StressedCluster cluster = new StressedCluster(contender)) {
            try {
                cluster.setUp(machines);
                for (String stress : stresses) {
                    System.out.printf("%tT %s: %s%n", LocalTime.now(ZoneOffset.UTC), name, stress);
                    Outages outages = apply(stress, cluster, length);
                    rows.add(
                            "| %s | %s | %d | %d | %.1f | %.1f |"
                                    .formatted(
                                            name,
                                            stress,
                                            outages.restarts(),
                                            outages.failovers(),
                                            outages.total().toMillis() / 1e3,
                                            outages.longest().toMillis() / 1e3));
                    System.out.println("  " + rows.getLast());
                }
            } finally {
                cluster.writeLogs(log);
            }
        }
    }

    private static Contender contender(String name) {
        return switch (name) {
            case "plain" -> new DebianServer();
            case "patroni-1", "patroni-3" -> new PatroniNodes(path("tamada.patroni.sources"));
            case "earlier-3" -> new TamadaNodes(path("tamada.earlier"));
            default -> new TamadaNodes(BareMachine.shipped("tamada_*.deb"));
        };
    }

    private static Path path(String property) {
        String value = System.getProperty(property, "");
        if (value.isEmpty()) {
            throw new IllegalStateException("./tamada bench could not provide " + property);
        }
        return Path.of(value);
    }

    private static Outages apply(String stress, StressedCluster cluster, Duration length) {
        return switch (stress) {
            case "queries" -> cluster.under(Load.QUERIES, length);
            case "disk" -> cluster.under(Load.DISK, length);
            case "memory" -> cluster.under(Load.MEMORY, length);
            case "backup" -> cluster.underBackups(length);
            case "stall-2" -> repeat(() -> cluster.stall(Duration.ofSeconds(2)));
            case "stall-8" -> cluster.stall(Duration.ofSeconds(8));
            case "stall-30" -> cluster.stall(Duration.ofSeconds(30));
            default -> repeat(cluster::powerOff);
        };
    }

    private static Outages repeat(Supplier<Outages> fault) {
        return Stream.generate(fault).limit(REPEATS).reduce(Outages.NONE, Outages::plus);
    }
}
