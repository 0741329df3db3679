package io.tamada.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.LedgerReport;
import io.tamada.chaos.cluster.PooledClients;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.TestSignal;
import io.tamada.chaos.cluster.WriteLedger;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/// Measures the time from the loss of the primary's machine to the first commit on another server.
/// Each round has a new cluster, so the agents run this code for the first time, as they usually
/// do.
final class FailoverSpeed {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration MARGIN = Duration.ofSeconds(2);
    private static final String SYNCHRONOUS = "true";
    private static final String QUORUM = "quorum";

    /// @param pooled the same time for a client of a surviving pooler; NaN without poolers.
    /// @param alone the time from that commit until a standby may replace the new primary.
    private record Outage(
            double direct, double pooled, double alone, List<LatencyPlot.PlottedWrite> writes) {}

    private FailoverSpeed() {}

    /// The rounds alternate between synchronous and quorum mode.
    static void run(List<AgentProgram> programs, ClusterPlan plan, int rounds) {
        Map<String, List<LatencyPlot.PlottedWrite>> plot = new LinkedHashMap<>();
        for (AgentProgram program : programs) {
            for (TestSignal signal : List.of(TestSignal.KILL, TestSignal.STOP)) {
                List<Outage> outages =
                        IntStream.range(0, rounds)
                                .mapToObj(round ->
                                        measure(
                                                plan.withProgram(program),
                                                round % 2 == 0 ? SYNCHRONOUS : QUORUM,
                                                signal))
                                .sorted(Comparator.comparingDouble(Outage::direct))
                                .toList();
                System.out.printf(
                        Locale.ROOT,
                        "%s, ttl %d, SIG%s, %d rounds: median %.2f s, longest %.2f s%s, a synchronous standby after %.2f s more%n",
                        program.name(),
                        plan.ttlSeconds(),
                        signal,
                        rounds,
                        Bench.median(outages.stream().map(Outage::direct).toList()),
                        outages.getLast().direct(),
                        poolerWait(outages),
                        Bench.median(outages.stream().map(Outage::alone).toList()));
                plot.putIfAbsent(program.name(), outages.get(rounds / 2).writes());
            }
        }
        LatencyPlot.write(plot, Path.of("target/failover-latency.svg"));
    }

    /// Describes the median additional wait. The text is empty without poolers.
    private static String poolerWait(List<Outage> outages) {
        double wait = Bench.median(outages.stream().map(it -> it.pooled() - it.direct()).toList());
        return Double.isNaN(wait)
                ? ""
                : String.format(Locale.ROOT, ", through a pooler %+.2f s", wait);
    }

    private static Outage measure(ClusterPlan plan, String mode, TestSignal signal) {
        boolean isTamada = plan.program().equals(AgentProgram.tamada());
        try (TestCluster cluster =
                TestCluster.planned(
                        isTamada
                                ? plan.withFastFailover(mode)
                                : plan.withDcs("synchronous_mode", mode),
                        "bench")) {
            TestNode old =
                    (isTamada ? cluster.withPoolers() : cluster)
                            .start()
                            .awaitOnePrimaryAndStreaming(3, TIMEOUT);
            cluster.awaitSynchronousStandbys(
                    mode.equals(QUORUM) ? QUORUM : "sync", mode.equals(QUORUM) ? 2 : 1, TIMEOUT);
            try (WriteLedger ledger = WriteLedger.begin(cluster, old);
                    PooledClients pooled = new PooledClients()) {
                if (isTamada) {
                    PooledClients.createApplication(old);
                    cluster.tamada("pooling", "on");
                    pooled.writing(
                                    cluster.others(old).getLast().poolerPort(),
                                    1,
                                    Duration.ofMillis(5))
                            .awaitAll(TIMEOUT);
                    cluster.awaitFastFailover();
                }
                Await.pause(MARGIN);
                Outage outage = fail(cluster, old, signal, ledger, pooled);
                System.out.printf(
                        Locale.ROOT,
                        "  %s: %.2f s%s%n",
                        mode,
                        outage.direct(),
                        poolerWait(List.of(outage)));
                if (Boolean.getBoolean("tamada.keep.logs")) {
                    var _ =
                            cluster.keepLogs(
                                    Path.of("target/clusters", "bench-" + signal + "-" + mode)
                                            .toAbsolutePath());
                }
                return outage;
            }
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private static Outage fail(
            TestCluster cluster,
            TestNode old,
            TestSignal signal,
            WriteLedger ledger,
            PooledClients pooled) {
        String standbyPath =
                QUORUM.equals(cluster.plan().dcs().get("synchronous_mode")) ? "/quorum" : "/sync";
        if (signal == TestSignal.KILL) {
            old.killHard();
        } else {
            old.signalAll(signal);
        }
        Await.until(
                "a write on a new primary",
                TIMEOUT,
                () -> ledger.hasWriteOfAnotherThan(old.name()),
                () -> "none");
        Await.until(
                "a synchronous standby",
                TIMEOUT,
                () ->
                        cluster.others(old).stream()
                                .anyMatch(it -> it.rest(standbyPath).status() == 200),
                () -> "none");
        long covered = System.nanoTime();
        Await.pause(MARGIN);
        old.killHard();
        LedgerReport report = ledger.end();
        assertThat(report.missingOn(cluster.awaitPrimaryOtherThan(old, TIMEOUT)))
                .as("lost rows")
                .isEmpty();
        long lost = report.lastAcknowledgedBy(old.name());
        long back = report.tenures().getLast().firstNanos();
        long halfway = lost + (back - lost) / 2;
        double throughPooler =
                pooled.commits().stream()
                        .filter(it -> it.doneNanos() > halfway)
                        .mapToDouble(it -> (it.doneNanos() - lost) / 1e9)
                        .min()
                        .orElse(Double.NaN);
        // The first commit on the new primary has kept the application waiting since the failure.
        return new Outage(
                (back - lost) / 1e9,
                throughPooler,
                (covered - back) / 1e9,
                report.acknowledged().stream()
                        .map(it ->
                                new LatencyPlot.PlottedWrite(
                                        (it.ackedNanos() - lost) / 1e9,
                                        (it.ackedNanos()
                                                        - (it.ackedNanos() == back
                                                                ? lost
                                                                : it.sentNanos()))
                                                / 1e9))
                        .toList());
    }
}
