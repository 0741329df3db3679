package io.tamada.chaos.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Journey;
import io.tamada.chaos.JourneySteps;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.LedgerReport;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.WriteLedger;
import io.tamada.chaos.faults.NetworkFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The network between the nodes and an external etcd fails, while a client writes to every node.
/// The faults come from Toxiproxy, or from packet filters where there is none.
class NetworkJourneyTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration TTL = Duration.ofSeconds(10);

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private final JourneySteps steps = new JourneySteps("network");

    /// The primaries that the steps have seen, in order.
    private final List<String> primaries = new ArrayList<>();

    @Journey
    void onlyOneServerAcknowledgesCommitsAtATime() {
        NetworkFaults.Found found = NetworkFaults.find();
        found.reasons().forEach(System.out::println);
        Assumptions.assumeTrue(found.faults().isPresent(), found.reasons()::toString);
        NetworkFaults network = CLUSTERS.closing(found.faults().orElseThrow());
        System.out.printf("network: the faults come from %s%n", network.describe());

        TestCluster cluster =
                CLUSTERS.planned(
                        ClusterPlan.threeNodes()
                                .withTimes((int) TTL.toSeconds(), 1, 3)
                                .withDcs("synchronous_mode", "true"),
                        network);
        steps.run("create three nodes", () -> primaries.add(awaitHealthy(cluster.start()).name()));
        WriteLedger ledger = CLUSTERS.closing(WriteLedger.begin(cluster, awaitHealthy(cluster)));

        steps.run(
                "delay the leader's requests to etcd",
                () -> {
                    TestNode leader = awaitHealthy(cluster);
                    network.delay(leader.name(), Duration.ofMillis(200));
                    assertLeaderStays(cluster, leader, ledger);
                    network.heal();
                });
        for (NetworkFaults.Direction direction : NetworkFaults.Direction.values()) {
            steps.run(
                    "cut the leader off from etcd: " + direction,
                    () -> {
                        TestNode leader = awaitHealthy(cluster);
                        network.cut(leader.name(), direction);
                        TestNode successor = cluster.awaitPrimaryOtherThan(leader, TIMEOUT);
                        primaries.add(successor.name());
                        ledger.awaitWriteAfter(
                                successor.name(), System.nanoTime(), leader.name(), TIMEOUT);
                        network.heal();
                    });
        }
        steps.run(
                "cut all nodes off from etcd in failsafe mode",
                () -> {
                    TestNode leader = awaitHealthy(cluster);
                    cluster.tamada("config", "edit", "--yes", "-s", "failsafe_mode=true");
                    for (TestNode node : cluster.nodes()) {
                        var _ =
                                Await.until(
                                        "the failsafe members on " + node,
                                        TIMEOUT,
                                        () -> node.rest("/failsafe").json().size() == 3,
                                        () -> node.rest("/failsafe").body());
                    }
                    cluster.nodes()
                            .forEach(
                                    node -> network.cut(node.name(), NetworkFaults.Direction.BOTH));
                    assertLeaderStays(cluster, leader, ledger);
                    network.heal();
                });
        steps.run(
                "compare the servers with what the clients were told",
                () -> {
                    TestNode leader = awaitHealthy(cluster);
                    LedgerReport report = ledger.end();
                    assertThat(report.servers())
                            .as("the servers that have acknowledged commits, in order")
                            .isEqualTo(primaries);
                    assertThat(report.missingOn(leader)).isEmpty();
                });
    }

    private static TestNode awaitHealthy(TestCluster cluster) {
        TestNode leader = cluster.awaitOnePrimaryAndStreaming(3, TestCluster.BOOTSTRAP);
        cluster.awaitSynchronousStandbys("sync", 1, TIMEOUT);
        return leader;
    }

    /// The fault must last longer than a lease.
    private static void assertLeaderStays(
            TestCluster cluster, TestNode leader, WriteLedger ledger) {
        Await.pause(TTL.plusSeconds(2));
        ledger.awaitWriteAfter(leader.name(), System.nanoTime(), "", TTL);
        assertThat(cluster.others(leader))
                .allSatisfy(node -> assertThat(node.rest("/primary").status()).isEqualTo(503));
    }
}
