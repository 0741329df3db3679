package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/// The lease lasts longer than these tests wait, so only a takeover can replace the primary.
@Tag("slow")
@Isolated("a second cluster could delay the heartbeats, which turns fast failover off")
class FastFailoverTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static TestCluster armed(String mode, String role, int standbys) {
        TestCluster cluster =
                CLUSTERS.planned(
                                ClusterPlan.threeNodes()
                                        .withTimes(120, 2, 10)
                                        .withFastFailover(mode))
                        .start();
        cluster.awaitSynchronousStandbys(role, standbys, TIMEOUT);
        cluster.awaitFastFailover();
        Await.until(
                "the heartbeats of all synchronous standbys",
                TIMEOUT,
                () ->
                        cluster.etcd()
                                        .prefix(cluster.key("members/"))
                                        .lines()
                                        .filter(line -> line.contains("\"REGULAR_HEARTBEATS"))
                                        .count()
                                == standbys,
                () -> "fewer");
        return cluster;
    }

    @Test
    void aKilledNodeIsReplacedBeforeItsLeaseExpires() {
        TestCluster cluster = armed("quorum", "quorum", 2);
        TestNode old = cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT);
        WriteLedger ledger = CLUSTERS.closing(WriteLedger.begin(cluster, old));
        ledger.awaitAnyWriteAfter(System.nanoTime(), TIMEOUT);

        awaitArmedMetric(old, 1);
        old.killHard();
        TestNode primary = cluster.awaitPrimaryOtherThan(old, TIMEOUT);
        Await.until(
                "the reason in /cluster",
                TIMEOUT,
                () ->
                        primary.fastFailover()
                                .path("reason")
                                .asString("")
                                .contains("the last takeover"),
                () -> primary.fastFailover().toString());
        awaitArmedMetric(primary, 0);
        old.start();

        assertThat(cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT)).isSameAs(primary);
        Await.until(
                "an explanation",
                TIMEOUT,
                () -> cluster.tamada("why").contains("stopped answering heartbeats"),
                () -> cluster.tamada("why"));
        assertThat(cluster.tamada("why")).contains("H1550").doesNotContain("expired");
        assertThat(ledger.end().missingOn(primary)).isEmpty();
    }

    private static void awaitArmedMetric(TestNode node, int value) {
        Await.until(
                "tamada_fast_failover_armed " + value,
                TIMEOUT,
                () ->
                        node.rest("/metrics")
                                .body()
                                .lines()
                                .anyMatch(line ->
                                        line.matches(
                                                "tamada_fast_failover_armed\\S* " + value + ".*")),
                () -> node.rest("/metrics").body());
    }

    @Test
    void heartbeatsKeepThePrimaryHealthyWhileEtcdIsDown() {
        TestCluster cluster = armed("true", "sync", 1);
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT);

        cluster.etcd().killAll();
        // The time after which a primary without heartbeats reports that it may have been deposed
        // is 7 s.
        Await.pause(Duration.ofSeconds(8));
        assertThat(primary.rest("/primary").status()).isEqualTo(200);

        var _ = suspendHeartbeats(primary);
        Await.until(
                "status 503",
                Duration.ofSeconds(20),
                () -> primary.rest("/primary").status() == 503,
                primary.agent()::output);
    }

    @Test
    void aFalseSuspicionIsVetoedAndLosesNothingEvenWithoutTheVeto() throws SQLException {
        TestCluster cluster = armed("true", "sync", 1);
        TestNode old = cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT);
        WriteLedger ledger = CLUSTERS.closing(WriteLedger.begin(cluster, old).withWaitingWriters());

        var _ = suspendHeartbeats(old);
        Await.until(
                "a veto",
                TIMEOUT,
                () -> old.agent().output().contains("[H1530]"),
                old.agent()::output);
        Await.until(
                "another heartbeat session",
                TIMEOUT,
                () -> heartbeatSessions(old).size() > 1,
                () -> "none");
        cluster.awaitFastFailover();
        assertThat(cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT)).isSameAs(old);

        old.agent().signal(TestSignal.STOP);
        List<Long> suspended = suspendHeartbeats(old);
        Await.until(
                "a write on a new primary",
                TIMEOUT,
                () -> ledger.hasWriteOfAnotherThan(old.name()),
                () -> "none");
        // The former primary is still running, and accepts a commit that waits for no standby.
        Sql.execute(old.postgresPort(), "SET synchronous_commit = local; CREATE TABLE lost ()");
        suspended.forEach(TestSignal.CONT::to);
        old.agent().signal(TestSignal.CONT);

        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT);
        LedgerReport report = ledger.end();
        assertThat(report.servers()).containsExactly(old.name(), primary.name());
        assertThat(report.missingOn(primary)).isEmpty();
    }

    private static List<Long> suspendHeartbeats(TestNode primary) {
        List<Long> sessions = heartbeatSessions(primary);
        sessions.forEach(TestSignal.STOP::to);
        return sessions;
    }

    private static List<Long> heartbeatSessions(TestNode primary) {
        return StandbySessions.HEARTBEATS.select("pid", primary);
    }

    @Test
    void aPledgeSurvivesItsAgentAndIsWithdrawnWhenTheOtherStandbyDoesNotJoin() {
        TestCluster cluster = armed("quorum", "quorum", 2);
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT);
        TestNode pledging = cluster.others(primary).getFirst();
        TestNode absent = cluster.others(primary).getLast();
        Path marker = Path.of(pledging.dataDirectory() + ".tamada", "detached");

        primary.agent().signal(TestSignal.STOP);
        absent.agent().signal(TestSignal.STOP);
        List<Long> suspended = suspendHeartbeats(primary);
        awaitStreaming(primary, 1);
        pledging.killAgent();
        assertThat(marker).exists();

        pledging.start();
        awaitStreaming(primary, 2);
        assertThat(cluster.etcd().value(cluster.key("tamada/takeover"))).isEqualTo("VOID");
        assertThat(marker).doesNotExist();

        suspended.forEach(TestSignal.CONT::to);
        primary.agent().signal(TestSignal.CONT);
        absent.agent().signal(TestSignal.CONT);
        cluster.awaitFastFailover();
        assertThat(cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT)).isSameAs(primary);
    }

    private static void awaitStreaming(TestNode primary, int standbys) {
        Await.until(
                standbys + " connected standbys",
                TIMEOUT,
                () -> StandbySessions.REPLICATION.select("pid", primary).size() == standbys,
                () -> "another number");
    }
}
