package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.failed;
import static io.tamada.core.Facts.historyTo;
import static io.tamada.core.Facts.member;
import static io.tamada.core.Facts.primaryData;
import static io.tamada.core.Facts.replica;
import static io.tamada.core.Facts.running;
import static io.tamada.core.Facts.standbyData;
import static io.tamada.core.Facts.standbyStatus;
import static io.tamada.core.Facts.timeline;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.tamada.core.Scene;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.RestoreBarrier;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.wal.Timeline;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class RestoreRulesTest {

    static final RestoreBarrier STOPPED = new RestoreBarrier(SYSTEM, Timeline.FIRST, "3f9a1c07", 9);

    private static final RestoreBarrier RESTORED = new RestoreBarrier(SYSTEM, timeline(2), null, 9);
    private static final Member RESTORED_LEADER =
            member(B, MemberState.RUNNING, MemberRole.PRIMARY, 2);
    private static final Member STOPPED_LEADER =
            member(B, MemberState.STOPPED, MemberRole.REPLICA, 1);
    private static final FailoverRequest FAILOVER = new FailoverRequest(null, "a", null, null, 3);

    private static Scene halfRewoundFrom(int origin) {
        return rejoining()
                .config(config().usePgRewind())
                .directory(new DataDirectory.Interrupted("rewind", timeline(origin)))
                .operation(failed(ServerTask.TaskKind.REWIND, 3));
    }

    /// A standby that is far ahead on the abandoned timeline, after the restored leader has died.
    private static Scene abandoned() {
        return Scene.leaderless()
                .restore(RESTORED)
                .history(historyTo(2))
                .process(answering(standbyStatus(1, 9_000_000)));
    }

    /// A stopped standby with the abandoned data, while the restored leader is running.
    private static Scene rejoining() {
        return Scene.rejoining()
                .restore(RESTORED)
                .history(historyTo(2))
                .members(replica(A), RESTORED_LEADER)
                .directory(standbyData(1, 9_000_000));
    }

    static Stream<Arguments> scenes() {
        return Stream.of(
                argumentSet(
                        "the primary stops",
                        Scene.leading().restore(STOPPED),
                        RuleId.RESTORE_STOPS_SERVER),
                argumentSet(
                        "the primary stops in a pause",
                        Scene.leading().restore(STOPPED).config(config().pause()),
                        RuleId.RESTORE_STOPS_SERVER),
                argumentSet(
                        "a standby outlasts the primary",
                        Scene.following().restore(STOPPED),
                        RuleId.RESTORE_WAITS),
                argumentSet(
                        "a standby stops after the primary",
                        Scene.following().restore(STOPPED).members(replica(A), STOPPED_LEADER),
                        RuleId.RESTORE_STOPS_SERVER),
                argumentSet(
                        "a start is canceled",
                        Scene.leading()
                                .restore(STOPPED)
                                .process(down())
                                .operation(running(ServerTask.TaskKind.START_AS_PRIMARY)),
                        RuleId.RESTORE_STOPS_SERVER),
                argumentSet(
                        "the leader does not restart the former data",
                        Scene.leading().restore(RESTORED).process(down()),
                        RuleId.RESTORE_WAITS),
                argumentSet(
                        "the leader starts the restored data",
                        Scene.leading()
                                .restore(RESTORED)
                                .process(down())
                                .directory(primaryData(ControlState.SHUT_DOWN, 2, 900)),
                        RuleId.LEADER_RESTART_IN_PLACE),
                argumentSet(
                        "a leader without data steps down",
                        Scene.leading()
                                .restore(RESTORED)
                                .process(down())
                                .directory(new DataDirectory.Empty()),
                        RuleId.LEADER_WITHOUT_DATA),
                argumentSet(
                        "half-replaced data is not cloned over",
                        Scene.rejoining().directory(DataDirectory.Interrupted.RESTORE),
                        RuleId.RESTORE_WAITS),
                argumentSet(
                        "half-replaced data is not started without etcd",
                        Scene.dcsUnreachable()
                                .process(down())
                                .directory(DataDirectory.Interrupted.RESTORE),
                        RuleId.STORE_SILENT_STANDBY_GOES_ON),
                argumentSet(
                        "without a barrier, the standby would win",
                        abandoned().restore(RestoreBarrier.NONE),
                        RuleId.RACE_WON_BY_RIGHT),
                argumentSet("abandoned data is not elected", abandoned(), RuleId.RACE_NOT_OURS),
                argumentSet(
                        "nor through the sync key",
                        abandoned()
                                .config(config().synchronous(SynchronousMode.ON))
                                .sync(new SyncState("b", List.of("a"), 0)),
                        RuleId.RACE_NOT_OURS),
                argumentSet(
                        "nor by a manual failover",
                        abandoned().failover(FAILOVER),
                        RuleId.RACE_NOT_OURS),
                argumentSet(
                        "nor in a pause",
                        abandoned().failover(FAILOVER).config(config().pause()),
                        RuleId.PAUSED_MEMBER),
                argumentSet(
                        "an abandoned primary is stopped",
                        Scene.primaryWithoutLease().restore(RESTORED).history(historyTo(2)),
                        RuleId.RACE_OUTDATED_PRIMARY),
                argumentSet(
                        "a rewound standby is elected",
                        abandoned().process(answering(standbyStatus(2, 5000))),
                        RuleId.RACE_WON_BY_RIGHT),
                argumentSet(
                        "abandoned data stays down while the leader starts",
                        rejoining()
                                .members(
                                        replica(A),
                                        RESTORED_LEADER.withState(MemberState.STARTING)),
                        RuleId.RESTORE_WAITS),
                argumentSet(
                        "abandoned data is rewound",
                        rejoining().config(config().usePgRewind()),
                        RuleId.REWIND_NEEDED),
                argumentSet(
                        "it is re-cloned if a rewind is not allowed",
                        rejoining(),
                        RuleId.RECLONE_DIVERGED),
                argumentSet(
                        "it is re-cloned if the rewinds have failed",
                        rejoining()
                                .config(config().usePgRewind())
                                .operation(failed(ServerTask.TaskKind.REWIND, 3)),
                        RuleId.RECLONE_DIVERGED),
                argumentSet(
                        "also if they have changed files",
                        halfRewoundFrom(1),
                        RuleId.RECLONE_DIVERGED),
                argumentSet(
                        "also if the leader has begun another timeline since the restore",
                        halfRewoundFrom(1)
                                .history(historyTo(3))
                                .members(
                                        replica(A),
                                        member(B, MemberState.RUNNING, MemberRole.PRIMARY, 3)),
                        RuleId.RECLONE_DIVERGED),
                argumentSet(
                        "half-rewound data from after the restore is kept",
                        halfRewoundFrom(2),
                        RuleId.REWIND_NEEDED),
                argumentSet(
                        "other diverged data is kept",
                        rejoining().restore(RestoreBarrier.NONE),
                        RuleId.REWIND_NOT_ALLOWED));
    }

    @ParameterizedTest
    @MethodSource("scenes")
    void choosesTheRule(Scene scene, RuleId expected) {
        assertThat(scene.decide().rule()).isEqualTo(expected);
    }

    /// Puts each barrier on the scene of every other rule.
    @ParameterizedTest
    @EnumSource(RuleId.class)
    void nothingIsElectedOrStartedWithTheFormerData(RuleId rule) {
        for (RestoreBarrier barrier :
                List.of(STOPPED, new RestoreBarrier(SYSTEM, timeline(99), null, 9))) {
            Observation seen = EveryRuleTest.sceneOf(rule).restore(barrier).observation();
            if (seen.view() != null) {
                Decision decision = Decider.decide(seen);
                assertThat(decision.plan()).noneMatch(Action.AcquireLease.class::isInstance);
                assertThat(Plan.commands(decision))
                        .allMatch(PostgresCommand.Stop.class::isInstance);
            }
        }
    }

    @Test
    void theLeaderKeepsItsLockAndShutsDownCleanly() {
        Decision stop = Scene.leading().restore(STOPPED).decide();
        assertThat(Plan.commands(stop)).containsExactly(new PostgresCommand.Stop(StopMode.FAST));
        assertThat(stop.plan()).contains(new Action.RenewLease());
        assertThat(Scene.leading().restore(STOPPED).process(down()).decide().plan())
                .contains(new Action.RenewLease());
    }
}
