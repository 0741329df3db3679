package io.tamada.chaos.bench;

import io.tamada.chaos.bench.LabCluster.LabClient;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.LabApplication;
import io.tamada.chaos.cluster.LabApplication.LabDriver;
import io.tamada.chaos.cluster.MachineLab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Measures the time from the power failure of a machine until applications commit again.
final class ApplicationRecovery {

    /// A machine stays off for at least this long, so that a late interruption is noticed too.
    private static final Duration OUTAGE = Duration.ofSeconds(8);

    /// An agent that has just started takes much processor time from the other machines. That
    /// matters most where the interruption is shortest.
    private static final Duration SETTLING = Duration.ofSeconds(30);

    private static final Duration WARM_UP = Duration.ofSeconds(3);

    /// A machine returns after this time even if an application is still waiting for it.
    private static final Duration LIMIT = Duration.ofSeconds(40);

    private enum Victim {
        PRIMARY,
        STANDBY,
        HOLDER
    }

    private final LabCluster cluster;
    private final Map<LabClient, LabApplication> applications;

    private ApplicationRecovery(LabCluster cluster, Map<LabClient, LabApplication> applications) {
        this.cluster = cluster;
        this.applications = applications;
    }

    /// @param setups the names of the clusters, which are measured in turn.
    static void run(List<String> setups, int rounds, Path patroni) {
        for (String setup : setups) {
            try (LabCluster cluster = LabSetups.create(setup, patroni)) {
                cluster.query("CREATE TABLE sale (id uuid)");
                new ApplicationRecovery(cluster, LabSetups.startApplications(cluster))
                        .measure(rounds);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    private void measure(int rounds) {
        Set<Victim> victims =
                EnumSet.range(
                        Victim.PRIMARY,
                        cluster.holders().isEmpty() ? Victim.STANDBY : Victim.HOLDER);
        SortedMap<String, List<Duration>> times = new TreeMap<>();
        long bootedAt = System.nanoTime();
        for (int round = 1; round <= rounds; round++) {
            for (Victim victim : victims) {
                // Ten logins a second take much of a processor, and only one target needs them.
                Map<LabClient, LabApplication> running = new LinkedHashMap<>(applications);
                if (victim != Victim.HOLDER) {
                    running.keySet()
                            .removeIf(it -> it.driver() == LabDriver.PSYCOPG_NEW_CONNECTIONS);
                }
                applications.forEach((client, it) -> it.setRunning(running.containsKey(client)));
                cluster.awaitReady();
                if (victim == Victim.PRIMARY) {
                    pauseUntil(
                            bootedAt,
                            victims.contains(Victim.HOLDER) ? SETTLING : SETTLING.dividedBy(2));
                    cluster.awaitFastestFailover();
                }
                pauseUntil(System.nanoTime(), WARM_UP);
                long readyAt = System.nanoTime();
                running.values().forEach(it -> it.awaitCommitAfter(readyAt));
                int node = choose(victim);
                long failedAt = cluster.powerOff(node);
                pauseUntil(failedAt, OUTAGE);
                long observedAt = System.nanoTime();
                var line =
                        new StringJoiner(", ", "%d, %s n%d: ".formatted(round, victim, node), "");
                for (var application : running.values()) {
                    while (!application.hasCommittedAfter(observedAt)
                            && System.nanoTime() - failedAt < LIMIT.toNanos()) {
                        Await.pause(Duration.ofMillis(250));
                    }
                }
                for (var entry : running.entrySet()) {
                    LabApplication application = entry.getValue();
                    boolean hasRecovered = application.hasCommittedAfter(observedAt);
                    Duration time =
                            hasRecovered ? application.longestInterruptionAfter(failedAt) : LIMIT;
                    times.computeIfAbsent(
                                    victim + " | " + entry.getKey().name(), _ -> new ArrayList<>())
                            .add(time);
                    line.add(entry.getKey().name() + " " + seconds(time));
                }
                System.out.println(line.toString().toLowerCase(Locale.ROOT));
                cluster.boot(node);
                bootedAt = System.nanoTime();
            }
        }
        cluster.awaitReady();
        print(times);
        applications.values().forEach(LabApplication::stop);
        Set<String> stored = cluster.query("TABLE sale").lines().collect(Collectors.toSet());
        List<String> rows = applications.values().stream().flatMap(LabApplication::rows).toList();
        long lost = rows.stream().filter(row -> !stored.contains(row)).count();
        if (lost > 0) {
            throw new AssertionError(lost + " acknowledged rows are lost");
        }
        System.out.printf("None of %d acknowledged rows is lost.%n", rows.size());
    }

    private static void pauseUntil(long startNanos, Duration length) {
        Await.pause(
                Duration.ofNanos(Math.max(0, startNanos + length.toNanos() - System.nanoTime())));
    }

    private static String seconds(Duration time) {
        return time.compareTo(LIMIT) >= 0
                ? "over %d s".formatted(LIMIT.toSeconds())
                : String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1000.0);
    }

    private static void print(SortedMap<String, List<Duration>> times) {
        System.out.println("| machine | driver | median | maximum |\n|---|---|--:|--:|");
        times.forEach((row, all) -> {
            Collections.sort(all);
            Duration median =
                    all.get(all.size() / 2).plus(all.get((all.size() - 1) / 2)).dividedBy(2);
            System.out.printf(
                    "| %s | %s | %s |%n",
                    row.toLowerCase(Locale.ROOT), seconds(median), seconds(all.getLast()));
        });
    }

    private int choose(Victim victim) {
        int primary = cluster.primary();
        List<Integer> holders = cluster.holders();
        return switch (victim) {
            case PRIMARY -> primary;
            case HOLDER -> holders.getFirst();
            case STANDBY ->
                    MachineLab.NODES.stream()
                            .filter(it -> it != primary && !holders.contains(it))
                            .findFirst()
                            .orElseThrow();
        };
    }
}
