package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.chaos.Thorough;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two members with sites share a cluster with one that does not know sites: Patroni, or the
/// earlier release that has been built in the checkout `-Dtamada.checkout=DIR`.
@Tag("slow")
@Thorough
class MixedSitesTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    @ParameterizedTest
    @ValueSource(strings = {"true", "quorum"})
    void withPatroni(String mode) {
        assumeTrue(
                Files.exists(AgentProgram.patroniPath()) && AgentProgram.patroniMajor() >= 4,
                "Patroni 4 is not installed");
        eachTakesOverFromTheOther(AgentProgram.patroni(), mode);
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "quorum"})
    @EnabledIfSystemProperty(named = "tamada.checkout", matches = ".+")
    void withAnEarlierRelease(String mode) {
        List<String> line = List.of(System.getProperty("tamada.checkout") + "/tamada", "agent");
        eachTakesOverFromTheOther(new AgentProgram("earlier", line, Launched.As.CALLER), mode);
    }

    private static void eachTakesOverFromTheOther(AgentProgram earlier, String mode) {
        TestCluster cluster =
                CLUSTERS.planned(
                        ClusterPlan.threeNodes()
                                .withTimes(20, 1, 3)
                                .withDcs("synchronous_mode", mode)
                                .withDcs("tamada", "{sites: {preferred: [a]}}"));
        TestNode inA = cluster.nodes().get(0);
        TestNode inB = cluster.nodes().get(1);
        TestNode other = cluster.nodes().get(2);
        inA.editConfig(text -> "site: a\n" + text);
        inB.editConfig(text -> "site: b\n" + text);
        cluster.startEtcd();
        inA.start();
        Await.until(
                "the first leader",
                TestCluster.BOOTSTRAP,
                () -> inA.rest("/patroni").body().contains("\"primary\""),
                () -> inA.agentTail(5));
        other.nowRuns(earlier);
        other.start();
        inB.start();
        cluster.awaitOnePrimaryAndStreaming(3, TestCluster.BOOTSTRAP);
        awaitOnlySynchronous(inA, inB);
        WriteLedger ledger =
                CLUSTERS.closing(
                        WriteLedger.begin(cluster, inA)
                                .withClientThrough(cluster.proxy().writePort()));

        assertThat(failOver(cluster, ledger, inA)).isSameAs(inB);
        awaitOnlySynchronous(inB, inA);

        // A member without a site is never synchronous beside a second site, so it has to be named.
        cluster.tamada(
                "config",
                "edit",
                "--force",
                "-s",
                "tamada.sites.synchronous=false",
                "-s",
                "synchronous_node_count=2");
        Await.until(
                "two synchronous standbys",
                TIMEOUT,
                () -> synchronous(inB).contains(other.name()),
                () -> synchronous(inB));
        cluster.awaitSynchronousStandbys(mode.equals("quorum") ? "quorum" : "sync", 2, TIMEOUT);
        cluster.tamada("switchover", "--force", "--candidate", other.name());
        assertThat(cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT)).isSameAs(other);
        cluster.awaitSynchronousStandbys(mode.equals("quorum") ? "quorum" : "sync", 2, TIMEOUT);
        cluster.tamada("config", "edit", "--force", "-s", "tamada.sites.synchronous=true");

        TestNode leader = failOver(cluster, ledger, other);
        cluster.tamada("config", "edit", "--force", "-s", "synchronous_node_count=1");
        awaitOnlySynchronous(leader, leader == inA ? inB : inA);
        ledger.awaitWriteAfter(WriteLedger.CLIENT, System.nanoTime(), "", TIMEOUT);
        assertThat(ledger.end().missingOn(leader)).isEmpty();
    }

    private static TestNode failOver(TestCluster cluster, WriteLedger ledger, TestNode leader) {
        ledger.awaitWriteAfter(WriteLedger.CLIENT, System.nanoTime(), "", TIMEOUT);
        ledger.awaitWriteAfter(WriteLedger.CLIENT, leader.killHard(), leader.name(), TIMEOUT);
        leader.start();
        return cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT);
    }

    private static void awaitOnlySynchronous(TestNode primary, TestNode standby) {
        Await.until(
                standby + " to be the only synchronous standby",
                TIMEOUT,
                () ->
                        synchronous(primary).equals(standby.name())
                                && (standby.rest("/sync").status() == 200
                                        || standby.rest("/quorum").status() == 200),
                () -> synchronous(primary));
    }

    private static String synchronous(TestNode primary) {
        return Sql.peek(
                primary.postgresPort(),
                "SELECT concat(string_agg(application_name, ' ')) FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')");
    }
}
