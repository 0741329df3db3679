package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.RuleId;
import io.tamada.core.decision.TermCauses;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.MemberName;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.ClusterScene;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TermCauseTrackerTest {

    private static final Monotonic DEADLINE = new Monotonic(0).plus(Duration.ofSeconds(30));
    private static final LeaderLease HELD = new LeaderLease.Held(DEADLINE);
    private static final LeaderLease UNCONFIRMED = new LeaderLease.Unconfirmed(DEADLINE);
    private static final LeaderLease VACANT = new LeaderLease.Vacant();

    private final ClusterScene scene = new ClusterScene();
    private final TermCauseTracker tracker = new TermCauseTracker();

    private void cycle(LeaderLease lease, RuleId rule) {
        scene.lease = lease;
        scene.rule = rule;
        tracker.observed(scene.snapshot());
    }

    private LeaderTerm.Transition endAfter(long seconds) {
        scene.pass(seconds);
        scene.lease = VACANT;
        scene.rule = RuleId.RACE_SERVER_NOT_READY;
        return tracker.end(scene.snapshot(), Instant.EPOCH);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "LEADER_STEADY",
                "OPERATION_RUNNING_AS_LEADER",
                "SYNC_PUBLISHES",
                "SLOT_UNKNOWN",
                "LEADER_SERVER_SILENT"
            })
    void aLeaseThatExpiresIsTheCauseWhateverWasDecidedLast(RuleId last) {
        cycle(HELD, last);
        assertThat(tracker.endAtExit(Instant.EPOCH)).isNull();
        assertThat(endAfter(40).message()).isEqualTo(TermCauses.LEASE_EXPIRED);
    }

    @Test
    void aKeyThatDisappearsBeforeTheDeadlineWasRemoved() {
        cycle(HELD, RuleId.LEADER_STEADY);
        assertThat(endAfter(5).message()).isEqualTo(TermCauses.KEY_REMOVED);
    }

    @Test
    void aStepDownRemainsTheCauseWhileItIsCarriedOut() {
        cycle(UNCONFIRMED, RuleId.STORE_SILENT_DEADLINE_REACHED);
        cycle(HELD, RuleId.OPERATION_RUNNING_AS_LEADER);
        cycle(UNCONFIRMED, RuleId.STORE_SILENT_STANDBY_GOES_ON);
        assertThat(endAfter(40).rule()).isEqualTo("S130");
    }

    @Test
    void aStepDownThatTheLeaderHasSurvivedIsForgotten() {
        cycle(HELD, RuleId.LEADER_TOO_LATE);
        cycle(HELD, RuleId.LEADER_RESTART_IN_PLACE);
        scene.storeFailure = "timeout";
        cycle(UNCONFIRMED, RuleId.STORE_SILENT_LEASE_GOOD);

        LeaderTerm.Transition end = endAfter(40);

        assertThat(end.rule()).isEqualTo(TermCauses.LEASE);
        assertThat(end.because()).isEqualTo("etcd was unreachable: timeout");
    }

    @Test
    void aTermStartsByTheDecisionThatTookTheLockEvenIfTheAnswerWasLost() {
        cycle(VACANT, RuleId.RACE_WON_BY_RIGHT);
        cycle(new LeaderLease.Unknown(), RuleId.STORE_SILENT_STANDBY_GOES_ON);
        cycle(new LeaderLease.PreviousRun(), RuleId.LEADER_ADOPTS_FORMER_LIFE);
        assertThat(tracker.start(Instant.EPOCH).rule()).isEqualTo("E710");

        cycle(HELD, RuleId.LEADER_STEADY);
        assertThat(tracker.start(Instant.EPOCH).message()).isEqualTo(TermCauses.LOCK_ACQUIRED);
    }

    @Test
    void aTakeoverStartsATermAlthoughAnotherMemberHeldTheLock() {
        cycle(new LeaderLease.HeldByOther(new MemberName("b")), RuleId.TAKEOVER_DEPOSES);

        assertThat(tracker.start(Instant.EPOCH).rule()).isEqualTo("H1550");
    }
}
