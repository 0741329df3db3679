package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("slow")
@Isolated("it measures pauses in writes")
class StepDownTest {

    private static final Duration BACK = Duration.ofSeconds(30);

    /// How long a stopped standby holds up a fast shutdown; longer than the ttl.
    private static final int SENDER_TIMEOUT_SECONDS = 8;

    private static final ClusterPlan PLAN =
            ClusterPlan.threeNodes()
                    .withParameter("wal_sender_timeout", SENDER_TIMEOUT_SECONDS + "s");

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    @Test
    void aLeaderThatIsToldToStopHandsOverAtOnce() {
        TestCluster cluster = CLUSTERS.healthy(PLAN);
        TestNode old = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        WriteLedger ledger = CLUSTERS.closing(WriteLedger.begin(cluster, old));
        ledger.awaitAnyWriteAfter(System.nanoTime(), BACK);

        long told = System.nanoTime();
        assertThat(old.stop(BACK)).isZero();
        assertThat(Processes.ofInstance(old.dataDirectory())).isEmpty();
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(2, BACK);
        long back = ledger.awaitWriteAfter(primary.name(), told, old.name(), BACK);
        old.start();

        assertThat(cluster.awaitOnePrimaryAndStreaming(3, BACK)).isSameAs(primary);
        LedgerReport report = ledger.end();
        System.out.printf(
                "SIGTERM to a write elsewhere: %.2f s, without writes %.2f s%n",
                (back - told) / 1e9, report.longestGap().toMillis() / 1e3);
        assertThat(report.servers()).containsExactly(old.name(), primary.name());
        assertThat(report.missingOn(primary)).isEmpty();
        assertThat(report.longestGap()).isLessThan(Duration.ofSeconds(cluster.plan().ttlSeconds()));
    }

    @Test
    @Thorough
    void aStopThatOutlastsTheTtlKeepsTheLeaseUntilTheServerIsDown() {
        TestCluster cluster = CLUSTERS.healthy(PLAN);
        TestNode old = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        WriteLedger ledger = CLUSTERS.closing(WriteLedger.begin(cluster, old));
        ledger.awaitAnyWriteAfter(System.nanoTime(), BACK);

        // The shutdown waits as long as no standby has confirmed all WAL.
        List<Long> receivers =
                cluster.others(old).stream()
                        .map(slow -> Processes.withTitle(slow.dataDirectory(), "walreceiver"))
                        .toList();
        receivers.forEach(TestSignal.STOP::to);
        Await.pause(Duration.ofMillis(200));
        Duration ttl = Duration.ofSeconds(cluster.plan().ttlSeconds());
        long told = System.nanoTime();
        try {
            old.agent().signal(TestSignal.TERM);
            Deadline leaseEnd = Deadline.after(ttl.plusMillis(500));
            Duration downAfter =
                    Await.until(
                            "the server of " + old + " to be down",
                            BACK,
                            () -> {
                                // In this order: a server seen here was up when the key was read.
                                String leader = cluster.etcd().value(cluster.key("leader"));
                                boolean down = Processes.ofInstance(old.dataDirectory()).isEmpty();
                                assertThat(down || leader.equals(old.name()))
                                        .as("leader key %s while %s still runs", leader, old)
                                        .isTrue();
                                // A standby that is still suspended at the election lacks commits.
                                if (leaseEnd.hasPassed()) {
                                    receivers.forEach(TestSignal.CONT::to);
                                }
                                return down;
                            },
                            () -> Processes.ofInstance(old.dataDirectory()) + " still there");
            assertThat(downAfter).as("the stop that was to be slow").isGreaterThan(ttl);
        } finally {
            receivers.forEach(TestSignal.CONT::to);
        }
        assertThat(old.agent().exitWithin(BACK)).isZero();
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(2, BACK);
        long back = ledger.awaitWriteAfter(primary.name(), told, old.name(), BACK);
        System.out.printf("slow stop to a write elsewhere: %.2f s%n", (back - told) / 1e9);
        old.start();
        cluster.awaitOnePrimaryAndStreaming(3, BACK);

        LedgerReport report = ledger.end();
        assertThat(report.servers()).containsExactly(old.name(), primary.name());
        assertThat(report.missingOn(primary)).isEmpty();
    }

    @Test
    void anAgentThatComesBackWithinTheTtlTakesItsServerUpAgain() {
        // With the usual timeouts, the guard would leave the new agent only 2.5 s to start.
        TestCluster cluster = CLUSTERS.healthy(PLAN.withTimes(14, 1, 6));
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        long postmaster = Processes.postmaster(primary.dataDirectory());
        WriteLedger ledger = CLUSTERS.closing(WriteLedger.begin(cluster, primary));
        ledger.awaitAnyWriteAfter(System.nanoTime(), BACK);

        primary.killAgent();
        primary.start();
        // Long enough for the old lease to run out.
        Await.pause(Duration.ofSeconds(cluster.plan().ttlSeconds() + 2L));

        assertThat(cluster.awaitOnePrimaryAndStreaming(3, BACK)).isSameAs(primary);
        LedgerReport report = ledger.end();
        assertThat(Processes.postmaster(primary.dataDirectory())).isEqualTo(postmaster);
        assertThat(report.servers()).containsExactly(primary.name());
        assertThat(report.longestGap()).isLessThan(Duration.ofSeconds(1));
        assertThat(report.missingOn(primary)).isEmpty();
    }

    /// Nobody fences the server of an agent that is gone until the guard exists; clients behind
    /// the proxy are moved all the same.
    @Test
    @Thorough
    void anAgentThatStaysAwayLosesItsClientsBehindTheProxy() {
        TestCluster cluster = CLUSTERS.healthy(PLAN);
        TestNode old = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        WriteLedger ledger =
                CLUSTERS.closing(
                        WriteLedger.begin(cluster, old)
                                .withClientThrough(cluster.proxy().writePort()));
        ledger.awaitWriteAfter(WriteLedger.CLIENT, System.nanoTime(), "", BACK);

        long killed = System.nanoTime();
        old.killAgent();
        long back = ledger.awaitWriteAfter(WriteLedger.CLIENT, killed, old.name(), BACK);
        System.out.printf(
                "agent SIGKILL to a client's write elsewhere: %.2f s%n", (back - killed) / 1e9);
        TestNode primary = cluster.awaitPrimaryOtherThan(old, BACK);
        old.start();

        assertThat(cluster.awaitOnePrimaryAndStreaming(3, BACK)).isSameAs(primary);
        LedgerReport report = ledger.end();
        LedgerReport client = report.of(WriteLedger.CLIENT);
        assertThat(client.servers()).containsExactly(old.name(), primary.name());
        assertThat(report.missingOn(primary))
                .allSatisfy(lost -> assertThat(lost.server()).isEqualTo(old.name()));
        assertThat(client.missingOn(primary)).hasSizeLessThan(50);
    }

    @Test
    void aLeaderKeyDeletedByHandLeavesOnePrimary() {
        TestCluster cluster = CLUSTERS.healthy(PLAN);
        TestNode old = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        WriteLedger ledger = CLUSTERS.closing(WriteLedger.begin(cluster, old));
        ledger.awaitAnyWriteAfter(System.nanoTime(), BACK);

        cluster.etcd().delete(cluster.key("leader"));
        Await.until(
                "somebody to hold the leader key",
                BACK,
                () -> !cluster.etcd().value(cluster.key("leader")).isEmpty(),
                () -> "nobody");
        TestNode after = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        Await.pause(Duration.ofSeconds(1));

        LedgerReport report = ledger.end();
        System.out.println("leader key deleted: " + report);
        assertThat(report.servers()).hasSizeLessThanOrEqualTo(2);
        assertThat(report.missingOn(after)).isEmpty();
    }
}
