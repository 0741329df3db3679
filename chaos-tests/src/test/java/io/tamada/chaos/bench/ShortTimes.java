package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.LoopbackNodes;
import io.tamada.chaos.cluster.TestSignal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Whether three whole nodes hold with a short ttl, and how soon they replace a dead leader.
final class ShortTimes {

    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(20);

    /// Nodes move etcd's leader away from a new primary within this time.
    private static final Duration SETTLED = Duration.ofSeconds(70);

    private final LoopbackNodes nodes;
    private final int ttl;

    private ShortTimes(LoopbackNodes nodes, int ttl) {
        this.nodes = nodes;
        this.ttl = ttl;
    }

    static void run(int ttl, Duration loaded, int rounds) {
        try (LoopbackNodes nodes =
                new LoopbackNodes(Map.of("CLUSTER_TTL", Integer.toString(ttl)))) {
            ALL.forEach(nodes::start);
            ShortTimes bench = new ShortTimes(nodes, ttl);
            bench.settle();
            bench.unreachableStandbys(rounds);
            bench.underLoad(loaded);
            bench.deadLeaders(TestSignal.KILL, rounds);
            bench.deadLeaders(TestSignal.STOP, rounds);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void settle() {
        nodes.awaitHealthy(ALL.size(), TIMEOUT);
        Await.until("three votes", TIMEOUT, () -> nodes.voters() == ALL.size(), nodes::tails);
        Await.pause(SETTLED);
    }

    /// The standbys take turns, and one of them leads etcd.
    private void unreachableStandbys(int rounds) {
        int interruptions = 0;
        for (int round = 0; round < rounds; round++) {
            int standby = without(primaryOf(ALL)).get(round % 2);
            nodes.signal(standby, TestSignal.STOP);
            interruptions += interruptions(without(standby), Duration.ofSeconds(2L * ttl));
            nodes.signal(standby, TestSignal.CONT);
            nodes.awaitHealthy(ALL.size(), TIMEOUT);
            interruptions += interruptions(ALL, Duration.ofSeconds(ttl));
        }
        System.out.printf(
                "ttl %d, %d standbys frozen: %d interruptions%n", ttl, rounds, interruptions);
    }

    private void underLoad(Duration time) {
        try (FullLoad load = new FullLoad()) {
            int interruptions = interruptions(ALL, time);
            System.out.printf(
                    "ttl %d, %d min with processors %.1f %% busy: %d interruptions%n",
                    ttl, time.toMinutes(), load.busyPercent(), interruptions);
        }
    }

    /// A killed node refuses connections. A stopped one is silent, as a machine without power is.
    private void deadLeaders(TestSignal signal, int rounds) {
        List<Double> seconds = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            settle();
            int leader = primaryOf(ALL);
            long died = System.nanoTime();
            nodes.signal(leader, signal);
            Await.until(
                    "a write",
                    TIMEOUT,
                    () -> interruptions(without(leader), Duration.ZERO) == 0,
                    nodes::tails);
            seconds.add(Math.round((System.nanoTime() - died) / 1e7) / 100.0);
            nodes.kill(leader);
            nodes.start(leader);
        }
        System.out.printf(
                "ttl %d, SIG%s to the leader's node: writable after %.2f s, the median of %s%n",
                ttl, signal, Bench.median(seconds), seconds);
    }

    /// Writes at least once. Every stop of the primary ends the session, and counts.
    private int interruptions(List<Integer> alive, Duration time) {
        long end = System.nanoTime() + time.toNanos();
        int interruptions = 0;
        do {
            try (Connection session = nodes.connect(primaryOf(alive));
                    Statement statement = session.createStatement()) {
                statement.execute("CREATE TABLE IF NOT EXISTS beats (at timestamptz)");
                statement.execute("INSERT INTO beats VALUES (now())");
                while (System.nanoTime() - end < 0) {
                    statement.execute("INSERT INTO beats VALUES (now())");
                    Await.pause(BETWEEN_WRITES);
                }
            } catch (SQLException e) {
                interruptions++;
                System.out.println("interrupted: " + e.getMessage() + nodes.tails());
            }
        } while (System.nanoTime() - end < 0);
        return interruptions;
    }

    private int primaryOf(List<Integer> alive) {
        return Await.value(
                "a primary",
                TIMEOUT,
                () ->
                        alive.stream()
                                .filter(nodes::isPrimary)
                                .findFirst()
                                .<Await.Seen<Integer>>map(Await.Seen.Yes::new)
                                .orElse(new Await.Seen.NotYet<>("none")));
    }

    private static List<Integer> without(int node) {
        return ALL.stream().filter(other -> other != node).toList();
    }
}
