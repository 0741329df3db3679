package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.LedgerReport;
import io.tamada.chaos.cluster.Processes;
import io.tamada.chaos.cluster.Rest;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.TestSignal;
import io.tamada.chaos.cluster.WriteLedger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// One cluster from its birth to the loss of a node, every metric once. A metric that could not
/// be taken is absent, and why is printed.
final class Round {

    private static final Path KEPT = Path.of("target", "clusters", "bench").toAbsolutePath();
    private static final Duration BOUND = Duration.ofMinutes(2);
    private static final Duration UNTIL_IDLE = Duration.ofSeconds(10);
    private static final Duration WRITING = Duration.ofSeconds(2);
    private static final int REPEATS = 10;
    private static final double KIB_A_MIB = 1024;

    private final TestCluster cluster;
    private final Map<Metric, Double> found = new EnumMap<>(Metric.class);

    private Round(TestCluster cluster) {
        this.cluster = cluster;
    }

    /// @param idle whether to measure the idle agent's load, which takes five minutes.
    static Map<Metric, Double> run(ClusterPlan plan, boolean idle) {
        try (TestCluster cluster = TestCluster.planned(plan, "bench")) {
            Round round = new Round(cluster);
            try {
                round.measure(idle);
            } catch (AssertionError e) {
                System.out.println("  the round ended early: " + e.getMessage());
                System.out.println(cluster.keepLogs(KEPT));
            }
            return round.found;
        }
    }

    /// Measures and prints only the load of idle agents.
    static void runIdle(ClusterPlan plan) {
        try (TestCluster cluster = TestCluster.planned(plan, "bench")) {
            var _ = cluster.start().awaitOnePrimaryAndStreaming(3, BOUND);
            new Round(cluster).idle();
        }
    }

    private void measure(boolean idle) {
        cluster.startEtcd();
        long begun = System.nanoTime();
        cluster.nodes().forEach(TestNode::start);
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, BOUND);
        note(Metric.BOOTSTRAP, secondsSince(begun, System.nanoTime()));

        Await.pause(UNTIL_IDLE);
        note(Metric.MEMORY, pssMib(primary.agent().pid()));
        if (idle) {
            idle();
        }
        note(Metric.PRIMARY_REQUESTS, RequestLoad.aSecond(primary.restPort(), "/primary"));
        note(Metric.FIRST_ANSWER, firstAnswer(cluster.others(primary).getFirst()));
        primary = killPostmaster(cluster.awaitOnePrimaryAndStreaming(3, BOUND));
        primary = lose(primary, Metric.HANDOVER);
        lose(primary, Metric.FAILOVER);
        note(Metric.SWITCHOVER, medianGap(cluster::switchOver, false));
        double alone = commitMillis(healthy(false));
        Rest.command(healthy(false).restPort(), "PATCH", "/config", "{\"synchronous_mode\": true}");
        note(Metric.SYNCHRONOUS_COST, commitMillis(healthy(true)) - alone);
        note(Metric.SYNCHRONOUS_DEATH, medianGap(TestNode::killPostmaster, true));
    }

    /// The mean of the three nodes, in the fifth minute of their rest: until then autovacuum writes
    /// to the new databases, and positions move.
    private void idle() {
        Await.pause(Duration.ofMinutes(4));
        double seconds = processorSeconds();
        double calls = etcdCalls();
        Await.pause(Duration.ofMinutes(1));
        note(Metric.IDLE_PROCESSOR, (processorSeconds() - seconds) / 3);
        note(Metric.IDLE_REQUESTS, (etcdCalls() - calls) / 3);
    }

    private double processorSeconds() {
        return cluster.nodes().stream()
                        .flatMap(node ->
                                Stream.of(
                                        node.agent().pid(), Processes.guard(node.dataDirectory())))
                        .flatMap(pid ->
                                ProcessHandle.of(pid)
                                        .flatMap(process -> process.info().totalCpuDuration())
                                        .stream())
                        .mapToLong(Duration::toMillis)
                        .sum()
                / 1e3;
    }

    private double etcdCalls() {
        int port = Integer.parseInt(cluster.etcd().hosts().getFirst().replaceFirst(".*:", ""));
        return Rest.query(port, "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("grpc_server_started_total"))
                .mapToDouble(line -> Double.parseDouble(line.replaceFirst(".* ", "")))
                .sum();
    }

    private TestNode healthy(boolean synchronous) {
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, BOUND);
        if (synchronous) {
            cluster.awaitSynchronousStandbys("sync", 1, BOUND);
        }
        return primary;
    }

    /// The longest time without a write while this is done to the primary.
    private double medianGap(Consumer<TestNode> deed, boolean synchronous) {
        List<Double> gaps = new ArrayList<>();
        while (gaps.size() < REPEATS) {
            TestNode primary = healthy(synchronous);
            try (WriteLedger ledger = WriteLedger.begin(cluster, primary)) {
                ledger.awaitAnyWriteAfter(System.nanoTime() + WRITING.toNanos(), BOUND);
                long postmaster = Processes.postmaster(primary.dataDirectory());
                deed.accept(primary);
                ledger.awaitAnyWriteAfter(
                        primary.awaitPostmasterOtherThan(postmaster, BOUND), BOUND);
                gaps.add(ledger.end().longestGap().toMillis() / 1e3);
            }
        }
        System.out.println("  " + gaps);
        return Bench.median(gaps);
    }

    private double commitMillis(TestNode primary) {
        try (WriteLedger ledger = WriteLedger.begin(cluster, primary)) {
            ledger.awaitAnyWriteAfter(System.nanoTime() + WRITING.toNanos(), BOUND);
            return Bench.median(
                    ledger.end().acknowledged().stream()
                            .map(write -> (write.ackedNanos() - write.sentNanos()) / 1e6)
                            .toList());
        }
    }

    private static double firstAnswer(TestNode standby) {
        standby.stop(BOUND);
        long started = System.nanoTime();
        standby.start();
        Await.until(
                "a REST answer",
                BOUND,
                () -> standby.rest("/liveness").status() != 0,
                () -> "none");
        return secondsSince(started, System.nanoTime());
    }

    private TestNode killPostmaster(TestNode primary) {
        WriteLedger ledger = WriteLedger.begin(cluster, primary);
        ledger.awaitAnyWriteAfter(System.nanoTime(), BOUND);
        long postmaster = Processes.postmaster(primary.dataDirectory());
        long killed = System.nanoTime();
        primary.killPostmaster();
        long back =
                ledger.awaitAnyWriteAfter(
                        primary.awaitPostmasterOtherThan(postmaster, BOUND), BOUND);
        LedgerReport report = ledger.end();
        if (report.servers().size() == 1) {
            note(Metric.IN_PLACE, secondsSince(killed, back));
        } else {
            System.out.println("  not in place: " + report);
        }
        return cluster.awaitOnePrimaryAndStreaming(3, BOUND);
    }

    private TestNode lose(TestNode old, Metric metric) {
        WriteLedger ledger = WriteLedger.begin(cluster, old);
        ledger.awaitAnyWriteAfter(System.nanoTime(), BOUND);
        if (metric == Metric.FAILOVER) {
            writeAlone(old, ledger);
        }
        long lost = System.nanoTime();
        if (metric == Metric.HANDOVER) {
            old.stop(BOUND);
        } else {
            old.killHard();
        }
        TestNode next = cluster.awaitPrimaryOtherThan(old, BOUND);
        long back = ledger.awaitWriteAfter(next.name(), lost, old.name(), BOUND);
        ledger.close();
        note(metric, secondsSince(lost, back));
        long started = System.nanoTime();
        old.start();
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, BOUND);
        if (metric == Metric.FAILOVER) {
            note(Metric.REJOIN, secondsSince(started, System.nanoTime()));
        }
        return primary;
    }

    /// A row that no standby gets makes sure that there is something to rewind.
    private static void writeAlone(TestNode primary, WriteLedger ledger) {
        Processes.ofInstance(primary.dataDirectory()).stream()
                .filter(pid -> Processes.title(pid).contains("walsender"))
                .forEach(TestSignal.STOP::to);
        ledger.awaitAnyWriteAfter(System.nanoTime(), BOUND);
    }

    private void note(Metric metric, double value) {
        found.put(metric, value);
        System.out.printf("  %s: %s %s%n", metric.message(), metric.format(value), metric.unit());
    }

    static double pssMib(long pid) {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/smaps_rollup"))) {
                if (line.startsWith("Pss:")) {
                    return Long.parseLong(line.replaceAll("\\D+", "")) / KIB_A_MIB;
                }
            }
            throw new AssertionError("no Pss in smaps_rollup of " + pid);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static double secondsSince(long from, long to) {
        return (to - from) / 1e9;
    }
}
