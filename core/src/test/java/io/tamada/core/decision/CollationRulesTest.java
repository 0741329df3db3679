package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.C;
import static io.tamada.core.Facts.ago;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.Scene;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.cluster.TakeoverState;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.MemberTags;
import io.tamada.core.takeover.HeartbeatState;
import io.tamada.core.takeover.TakeoverFacts;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CollationRulesTest {

    private static final CollationVersions OLD = new CollationVersions("2.36", "153.120");
    private static final CollationVersions NEW = new CollationVersions("2.41", "153.120");

    /// This member is level with B, which alone has the versions of the last leader.
    static Scene tied() {
        return tied(OLD, NEW, OLD);
    }

    private static Scene tied(
            CollationVersions leader, CollationVersions own, CollationVersions peer) {
        return Scene.leaderless()
                .leaderlessSince(ago(1))
                .leaderCollations(leader)
                .members(
                        Facts.replica(A).withCollations(own), Facts.replica(B).withCollations(peer))
                .peers(Facts.standbyPeer(B, 1, 5000));
    }

    private static void assertWins(Scene scene) {
        assertThat(scene.decide().rule()).isEqualTo(RuleId.RACE_WON_BY_RIGHT);
    }

    @ParameterizedTest
    @CsvSource({
        "2.36, 2.41, 2.36, RACE_PREFERS_COLLATION",
        "2.36, 2.36, 2.41, RACE_WON_BY_RIGHT",
        "2.36, 2.36, 2.36, RACE_WON_BY_RIGHT",
        "2.36, 2.41, 2.39, RACE_WON_BY_RIGHT",
        "2.36, 2.41,     , RACE_WON_BY_RIGHT",
        "2.36,     , 2.36, RACE_WON_BY_RIGHT",
        "    , 2.41, 2.36, RACE_WON_BY_RIGHT"
    })
    void onlyAKnownDifferenceDefersToAKnownMatch(
            @Nullable String leader, @Nullable String own, @Nullable String peer, RuleId rule) {
        Scene libc =
                tied(
                        new CollationVersions(leader, null),
                        new CollationVersions(own, null),
                        new CollationVersions(peer, null));
        Scene icu =
                tied(
                        new CollationVersions(null, leader),
                        new CollationVersions(null, own),
                        new CollationVersions(null, peer));

        assertThat(libc.decide().rule()).isEqualTo(rule);
        assertThat(icu.decide().rule()).isEqualTo(rule);
    }

    @Test
    void positionAndPriorityComeFirst() {
        MemberTags high = Facts.tags("failover_priority", 2L);

        assertWins(tied().peers(Facts.standbyPeer(B, 1, 4999)));
        assertWins(
                tied().tags(high)
                        .members(
                                Facts.replica(A).withCollations(NEW).withTags(high),
                                Facts.replica(B).withCollations(OLD)));
    }

    @Test
    void aMemberThatCannotTakeOverIsNotAwaited() {
        assertWins(tied().peers(new PeerReport.Unreachable(B, "timeout")));
        assertWins(
                tied().peers(
                                new PeerReport.Answered(
                                        B,
                                        false,
                                        Facts.timeline(1),
                                        Facts.lsn(5000),
                                        MemberTags.NONE,
                                        true)));
        assertWins(
                tied().config(Facts.config().synchronous(SynchronousMode.ON))
                        .sync(new SyncState(C.value(), List.of(A.value()), 0)));
        assertWins(tied().failover(new FailoverRequest(B.value(), null, null, null, 9)));
    }

    @Test
    void theWaitEnds() {
        assertWins(tied().leaderlessSince(ago(5)));
    }

    @ParameterizedTest
    @CsvSource({"500, TAKEOVER_PLEDGES", "1000, TAKEOVER_DEPOSES"})
    void aFastFailoverDefersOnlyBriefly(long ageMillis, RuleId rule) {
        var proposal =
                new TakeoverState(
                        TakeoverState.TakeoverPhase.PROPOSED,
                        "",
                        50,
                        1,
                        List.of(
                                new TakeoverState.TakeoverPledge(
                                        C, 50, Facts.timeline(1), Facts.lsn(5000))));
        var facts =
                new TakeoverFacts(
                        HeartbeatState.answered(null, ago(3), ago(3)),
                        TakeoverRulesTest.DETACHED,
                        ago(1).plus(Duration.ofMillis(1000 - ageMillis)),
                        null,
                        null);
        Scene scene =
                Scene.following()
                        .config(Facts.config().synchronous(SynchronousMode.QUORUM))
                        .sync(new SyncState(B.value(), List.of(A.value(), C.value()), 1))
                        .members(
                                Facts.replica(A).withCollations(NEW),
                                Facts.primary(B).withCollations(OLD),
                                Facts.replica(C).withCollations(OLD))
                        .takeover(proposal, facts);

        assertThat(scene.decide().rule()).isEqualTo(rule);
    }

    @Test
    void aNamedCandidateDoesNotDefer() {
        Scene scene = tied().failover(new FailoverRequest(C.value(), A.value(), null, null, 9));

        assertThat(scene.decide().rule()).isEqualTo(RuleId.REQUESTED_TAKES_OVER);
    }
}
