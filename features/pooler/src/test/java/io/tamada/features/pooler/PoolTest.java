package io.tamada.features.pooler;

import static io.tamada.features.pooler.Fixtures.cluster;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.TakeoverState;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.postgres.Upstream;
import io.tamada.postgres.pooler.ReplacementWatch;
import io.tamada.postgres.pooler.TargetWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolTest {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final PoolerConfig CONFIG = Fixtures.config(124);

    private final Fixtures.ManualClock clock = new Fixtures.ManualClock();
    private final FakeProcess process = new FakeProcess();
    private final List<FakeServer> servers = new ArrayList<>();
    private final List<TargetWatch.Inspector> inspectors = new ArrayList<>();
    private Pool pool = pool(PoolerAccess.READ_WRITE);

    private Pool pool(PoolerAccess access) {
        return new Pool(
                access,
                new MemberName("b"),
                process,
                clock,
                (_, inspector) -> {
                    servers.add(new FakeServer());
                    inspectors.add(inspector);
                    return servers.getLast();
                },
                () -> {});
    }

    private List<String> follow(ClusterView view) throws IOException {
        pool.follow(view, TTL, CONFIG);
        return process.takeCommands();
    }

    private void serve(ClusterView view) throws IOException {
        follow(view);
        servers.getLast().problem = null;
        follow(view);
    }

    private PoolStatus status() {
        return pool.status(CONFIG, 2, List.of(), Map.of());
    }

    @Test
    void clientsWaitFromTheLeadersFailureUntilTheNextLeaderAcceptsLogins() throws Exception {
        serve(cluster("a", "b"));
        assertThat(follow(cluster("a", "b"))).isEmpty();
        assertThat(status().state()).isEqualTo(PoolStatus.PoolState.SERVING);

        servers.getLast().fail();
        assertThat(follow(cluster("a", "b"))).containsExactly("pause");
        assertThat(follow(cluster("b"))).containsExactly("configure b");
        assertThat(servers.getFirst().closed).isTrue();
        assertThat(status().state()).isEqualTo(PoolStatus.PoolState.PAUSED);

        clock.advance(Duration.ofSeconds(7));
        process.pools = List.of(Fixtures.busy("shop", 3, 0));
        servers.getLast().problem = null;
        assertThat(follow(cluster("b"))).containsExactly("resume", "drop");
        assertThat(pool.awaitResume(Duration.ZERO))
                .isEqualTo(new Pool.Waited(Duration.ofSeconds(7), 3));
    }

    @Test
    void transactionsOnASilentLeaderAreAbortedBeforeItsSuccessorAcceptsLogins() throws IOException {
        serve(cluster("a", "b"));
        assertThat(follow(cluster("b"))).containsExactly("abort", "pause", "configure b");
        servers.getLast().problem = null;
        assertThat(follow(cluster("b"))).containsExactly("resume", "drop");
    }

    @Test
    void writersAreDisconnectedOnceWhenTheClusterBecomesAStandbyCluster() throws IOException {
        ClusterView primary = cluster("a", "b");
        ClusterView demoted =
                primary.withMembers(
                        primary.members().stream()
                                .map(it ->
                                        it.equals(primary.leaderMember())
                                                ? it.withRole(MemberRole.STANDBY_LEADER)
                                                : it)
                                .toList());
        serve(primary);

        assertThat(follow(demoted)).containsExactly("close");
        serve(demoted);
        assertThat(follow(demoted)).isEmpty();
        assertThat(status().state()).isEqualTo(PoolStatus.PoolState.SERVING);
    }

    @ParameterizedTest
    @CsvSource({"124, 15, false", "126, 15, true", "126, 18, false"})
    void aPgBouncerThatTracksAllParametersIsRestartedForAnEarlierServer(
            int release, int major, boolean restarts) throws IOException {
        serve(cluster("a", "b"));
        servers.getLast().major = major;

        pool.follow(cluster("a", "b"), TTL, Fixtures.config(release));

        assertThat(process.takeCommands().contains("close")).isEqualTo(restarts);
        serve(cluster("a", "b"));
        assertThat(follow(cluster("a", "b"))).isEmpty();
        assertThat(status().state()).isEqualTo(PoolStatus.PoolState.SERVING);
    }

    private static ClusterView proposed(String... synchronous) {
        return cluster("a", "b", "c", "d")
                .withSync(new SyncState("a", List.of(synchronous), 0))
                .withTakeover(
                        new TakeoverState(
                                TakeoverState.TakeoverPhase.PROPOSED, "b", 7, 1, List.of()));
    }

    @Test
    void theLoginToASynchronousStandbyBeginsWithTheTakeoverProposal() throws IOException {
        serve(cluster("a", "b", "c", "d"));

        assertThat(follow(proposed("b", "c"))).isEmpty();
        follow(proposed("b", "c"));
        follow(cluster("b", "c", "d").withLeader(null));
        assertThat(servers).extracting(it -> it.active).containsExactly(true, false, false);

        follow(cluster("c", "b", "d"));
        assertThat(servers).extracting(it -> it.active).containsExactly(true, false, true);
        assertThat(servers).extracting(it -> it.closed).containsExactly(true, true, false);
    }

    @Test
    void aVetoClosesThePreparedLoginAndDisturbsNoClient() throws IOException {
        serve(cluster("a", "b", "c", "d"));
        follow(proposed("b"));

        assertThat(follow(cluster("a", "b", "c", "d"))).isEmpty();
        assertThat(servers).extracting(it -> it.closed).containsExactly(false, true);
    }

    @Test
    void transactionsOnAFormerLeaderThatIsStillAMemberAreNotAbortedEarly() throws IOException {
        serve(cluster("a", "b"));
        assertThat(follow(cluster("b", "a"))).containsExactly("pause", "configure b");
    }

    @Test
    void afterAChangeoverClientsWaitForThePrimaryOfTheNewClusterAndIgnoreTheOldLeader()
            throws IOException {
        var first = new Upstream("10.0.0.1", 20_000);
        var second = new Upstream("10.0.0.2", 20_000);
        serve(cluster("a", "b"));
        pool.replaceWith(new ReplacementWatch.ReplacementRoles(first, List.of(second)));
        assertThat(follow(cluster("a", "b"))).containsExactly("pause", "configure 10.0.0.1:20000");
        servers.getLast().problem = null;
        assertThat(follow(cluster("a", "b"))).containsExactly("resume", "drop");
        assertThat(follow(cluster("b"))).isEmpty();
        assertThat(pool.pauseFor("a", Duration.ofSeconds(2))).isFalse();

        pool.replaceWith(new ReplacementWatch.ReplacementRoles(second, List.of()));
        assertThat(follow(cluster("b"))).containsExactly("pause", "configure 10.0.0.2:20000");
    }

    @Test
    void anOutageThatLastsTooLongClosesThePortUntilAServerAnswers() throws IOException {
        serve(cluster("a", "b"));
        servers.getLast().fail();
        follow(cluster("a", "b"));
        clock.advance(TTL.plus(Pool.OUTAGE));
        assertThat(follow(cluster("a", "b"))).containsExactly("close");
        assertThat(status().state()).isEqualTo(PoolStatus.PoolState.FAILING);
        assertThat(status().trouble()).isEqualTo("a: connection refused");

        assertThat(follow(cluster("b", "a"))).doesNotContain("configure b");
        servers.getLast().problem = null;
        assertThat(follow(cluster("b", "a"))).containsExactly("configure b");
        assertThat(status().state()).isEqualTo(PoolStatus.PoolState.SERVING);
    }

    @Test
    void aPoolerThatStartsWithoutAServerSoonClosesItsPort() throws IOException {
        assertThat(follow(cluster("a", "b"))).endsWith("configure a");

        clock.advance(Duration.ofSeconds(2));

        assertThat(follow(cluster("a", "b"))).containsExactly("close");
    }

    @Test
    void theTimeBeforeAPoolerStartsDoesNotCloseItsPort() throws IOException {
        follow(cluster("a", "b").withLeader(null));
        clock.advance(Duration.ofSeconds(10));
        assertThat(follow(cluster("a", "b"))).endsWith("configure a");

        assertThat(follow(cluster("a", "b"))).doesNotContain("close");
    }

    @Test
    void aNodeWithoutEtcdServesAsLongAsItsServerAnswers() throws IOException {
        serve(cluster("a", "b"));
        pool.noteEtcd(false);
        clock.advance(Pool.CUT_OFF);
        assertThat(follow(cluster("a", "b"))).isEmpty();

        servers.getLast().unanswered = Duration.ofSeconds(2);

        assertThat(follow(cluster("a", "b"))).containsExactly("close");
        assertThat(servers.getLast().closed).isTrue();
    }

    @Test
    void theOnlyNodeKeepsItsSessionsWhileEtcdAndItsServerAreSlow() throws IOException {
        serve(cluster("a", "b"));
        pool.noteAlone(true);
        pool.noteEtcd(false);
        clock.advance(Pool.CUT_OFF);
        servers.getLast().unanswered = Duration.ofMinutes(5);

        assertThat(follow(cluster("a", "b"))).isEmpty();
    }

    @Test
    void clientsOfANodeWithoutEtcdDoNotWaitForAnotherServer() throws IOException {
        serve(cluster("a", "b"));
        pool.noteEtcd(false);
        servers.getLast().fail();
        assertThat(follow(cluster("a", "b"))).containsExactly("pause");

        clock.advance(Pool.CUT_OFF);

        assertThat(follow(cluster("a", "b"))).containsExactly("close");
    }

    @Test
    void aPlannedPauseLastsUntilItIsCancelledOrExpires() throws IOException {
        serve(cluster("a", "b"));
        assertThat(pool.pauseFor("b", Duration.ofSeconds(2))).isFalse();
        assertThat(pool.pauseFor("a", Duration.ofSeconds(2))).isTrue();
        assertThat(follow(cluster("a", "b"))).containsExactly("pause");
        pool.cancelPause("a");
        assertThat(follow(cluster("a", "b"))).containsExactly("resume");

        assertThat(pool.pauseFor("a", Duration.ofSeconds(2))).isTrue();
        clock.advance(Duration.ofMinutes(1));
        assertThat(follow(cluster("a", "b"))).containsExactly("pause", "resume");
    }

    @Test
    void aPoolerThatCannotBeConfiguredHoldsUpNobodyAndRecovers() throws Exception {
        serve(cluster("a", "b"));
        process.diskIsFull = true;
        assertThatThrownBy(() -> follow(cluster("b"))).hasMessageContaining("No space");
        assertThat(pool.awaitResume(Duration.ZERO)).isNotNull();
        process.diskIsFull = false;
        assertThat(follow(cluster("b"))).contains("configure b");
    }

    @Test
    void theRulesOfANewLeaderApplyBeforeClientsContinue() throws Exception {
        serve(cluster("a", "b"));
        follow(cluster("b"));
        FakeServer next = servers.getLast();
        next.rules = Fixtures.accepting("ann");
        inspectors.getLast().connected(next);
        next.problem = null;
        assertThat(follow(cluster("b"))).startsWith("configure b", "resume");
        follow(cluster("a", "b"));
        assertThat(requireNonNull(process.route).targetRules()).isEqualTo(next.rules);
    }

    @Test
    void withRulesByRoleReadersLeaveAStandbyThatIsPromoted() throws Exception {
        PoolerConfig byRole = Fixtures.byRole(CONFIG, Fixtures.accepting("all"));
        pool = pool(PoolerAccess.READ_ONLY);
        pool.follow(cluster("a", "b", "c"), TTL, byRole);
        assertThat(process.takeCommands()).as("before the target has reported its rules").isEmpty();
        servers.getLast().problem = null;
        pool.follow(cluster("a", "b", "c"), TTL, byRole);
        assertThat(status().target()).isEqualTo("b");

        pool.follow(cluster("b", "c"), TTL, byRole);
        assertThat(status().target()).isEqualTo("c");
    }

    @Test
    void readersMoveFromTheirOwnStandbyToAnotherAndThenToTheLeader() throws IOException {
        pool = pool(PoolerAccess.READ_ONLY);
        ClusterView view = cluster("a", "b", "c");
        serve(view);
        assertThat(status().target()).isEqualTo("b");
        servers.getLast().fail();
        serve(view);
        assertThat(status().target()).isEqualTo("c");
        assertThat(requireNonNull(process.route).protectsPrimary()).isFalse();
        servers.getLast().fail();
        serve(view);
        assertThat(status().target()).isEqualTo("a");
        assertThat(requireNonNull(process.route).protectsPrimary()).isTrue();
        clock.advance(Duration.ofSeconds(10));
        serve(view);
        assertThat(status().target()).isEqualTo("b");
    }

    @Test
    void readersAreKeptFromWritingWhenTheirStandbyIsPromoted() throws IOException {
        pool = pool(PoolerAccess.READ_ONLY);
        serve(cluster("a", "b"));
        assertThat(follow(cluster("b", "a"))).containsExactly("configure b");
        assertThat(follow(cluster("b", "a").withLeader(null))).isEmpty();
        assertThat(requireNonNull(process.route).protectsPrimary()).isTrue();
    }

    @Test
    void readersPreferTheStandbyOfTheirSiteAndReturnToIt() throws IOException {
        pool = pool(PoolerAccess.READ_ONLY);
        ClusterView plain = cluster("b", "a", "c");
        ClusterView view =
                plain.withMembers(
                        plain.members().stream()
                                .map(it ->
                                        it.withSite(it.name().value().equals("a") ? "far" : "near"))
                                .toList());
        serve(view);
        assertThat(status().target()).isEqualTo("c");
        servers.getLast().fail();
        serve(view);
        assertThat(status().target()).isEqualTo("a");
        clock.advance(Duration.ofSeconds(10));
        serve(view);
        assertThat(status().target()).isEqualTo("c");
    }
}
