package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.LedgerReport;
import io.tamada.chaos.cluster.NodeGroup;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.WriteLedger;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.TakeoverState.TakeoverPhase;
import io.tamada.core.decision.RuleId;
import io.tamada.core.member.MemberName;
import io.tamada.core.net.HostPort;
import io.tamada.core.port.ClusterStore;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.PatroniClusterStore;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.platform.runtime.SystemClock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// Counts the takeovers in a cluster whose primary never fails. All processors are busy, the nodes
/// are frozen in turn for 200 ms, and etcd's leader is killed every minute.
final class NeedlessTakeovers {

    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final int SECONDS_BETWEEN_PAUSES = 5;
    private static final int SECONDS_WITHOUT_ETCD_MEMBER = 10;

    private final TestCluster cluster;
    private int killed;

    private NeedlessTakeovers(TestCluster cluster) {
        this.cluster = cluster;
    }

    static void run(Duration length) {
        // With one synchronous standby, a single suspicion is enough for a takeover.
        ClusterPlan plan =
                ClusterPlan.threeNodes()
                        .withEtcdMembers(3)
                        .withDcs("failsafe_mode", "true")
                        .withFastFailover("true");
        try (TestCluster cluster = TestCluster.planned(plan, "bench")) {
            TestNode primary =
                    cluster.start().awaitOnePrimaryAndStreaming(3, TestCluster.BOOTSTRAP);
            cluster.awaitFastFailover();
            try (WriteLedger ledger = WriteLedger.begin(cluster, primary);
                    FullLoad load = new FullLoad()) {
                new NeedlessTakeovers(cluster).disturb(length);
                LedgerReport report = ledger.end();
                System.out.printf(
                        "processors %.1f%% busy; primaries %s; longest time without a commit %d ms; %d of %d rows lost%n",
                        load.busyPercent(),
                        report.servers(),
                        report.longestGap().toMillis(),
                        report.missingOn(
                                        cluster.awaitOnePrimaryAndStreaming(
                                                3, TestCluster.BOOTSTRAP))
                                .size(),
                        report.acknowledged().size());
            }
        }
    }

    private void disturb(Duration length) {
        List<HostPort> endpoints =
                cluster.etcd().hosts().stream()
                        .map(host -> Objects.requireNonNull(HostPort.parse(host, 0)))
                        .toList();
        try (EtcdConnection etcd = EtcdConnection.open(EtcdClientSettings.plain(endpoints))) {
            var store =
                    new PatroniClusterStore(
                            etcd.kv(),
                            new SystemClock(),
                            "/service/",
                            "bench",
                            new MemberName("bench"));
            long start = System.nanoTime();
            int armed = 0;
            for (int second = 1; second <= length.toSeconds(); second++) {
                Await.pause(
                        Duration.ofNanos(
                                Math.max(
                                        0, start + second * SECOND.toNanos() - System.nanoTime())));
                if (store.read(SECOND)
                                instanceof ClusterStore.ReadResult.View(ClusterView view, _, _)
                        && view.takeover().phase() == TakeoverPhase.ARMED) {
                    armed++;
                }
                inject(second);
                if (second % 60 == 0) {
                    System.out.printf(
                            "minute %d: armed %.1f%% of the time; %d proposals, %d vetoes, %d pledges, %d takeovers%n",
                            second / 60,
                            100.0 * armed / second,
                            count(RuleId.TAKEOVER_PROPOSES),
                            count(RuleId.TAKEOVER_VETOES),
                            count(RuleId.TAKEOVER_PLEDGES),
                            count(RuleId.TAKEOVER_DEPOSES));
                }
            }
        }
    }

    private void inject(int second) {
        if (second % 60 == 30) {
            killed = cluster.etcd().leader();
            cluster.etcd().kill(killed);
        } else if (second % 60 == 30 + SECONDS_WITHOUT_ETCD_MEMBER) {
            cluster.etcd().start(killed);
        }
        if (second % SECONDS_BETWEEN_PAUSES == 0) {
            // The offset lets each node's pause meet an election in etcd.
            NodeGroup node =
                    cluster.nodes()
                            .get((second / SECONDS_BETWEEN_PAUSES + second / 60) % 3)
                            .group();
            node.freezeFor(PAUSE);
        }
    }

    private long count(RuleId rule) {
        return cluster.nodes().stream()
                .flatMap(node -> node.agent().output().lines())
                .filter(line -> line.contains("[" + rule.code() + "]"))
                .count();
    }
}
