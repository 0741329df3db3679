package io.tamada.core.decision;

import static io.tamada.core.Facts.AT_B;
import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.notAnswering;
import static io.tamada.core.Facts.notStreaming;
import static io.tamada.core.Facts.replaying;
import static io.tamada.core.Facts.replayingOwn;
import static io.tamada.core.Facts.standbyData;
import static io.tamada.core.decision.Plan.commands;
import static io.tamada.core.decision.RejoinRulesTest.watching;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import io.tamada.core.member.PendingRestart;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.RecoveryProgress.RecoveryProblem;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerStatus.ReplayWait;
import io.tamada.core.rejoin.RejoinState;
import io.tamada.core.rejoin.StandbyLag;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Replay that waits on purpose is not a stall, and never leads to a restart or a new clone.
class DelayedStandbyRulesTest {

    private static final List<ReplayWait> WAITS =
            List.of(ReplayWait.APPLY_DELAY, ReplayWait.PAUSE, ReplayWait.RECOVERY_CONFLICT);
    private static final ServerStatus DISCONNECTED = notStreaming(AT_B, 1, 4000);
    private static final RecoveryProblem WAL_REMOVED =
            new RecoveryProblem(RecoveryProblem.ProblemKind.WAL_REMOVED, "removed");

    private static RecoveryProgress progress(Duration delay, @Nullable RecoveryProblem problem) {
        return new RecoveryProgress(7, false, false, problem, null, null, delay);
    }

    private static RejoinState track(RejoinState before, ServerStatus status, Monotonic at) {
        Observation seen = Scene.following().process(answering(status)).observation();
        return RejoinTracker.seen(before, seen.view(), seen.postgres(), 100, at);
    }

    @Test
    void aStandbyWhoseReplayWaitsOnPurposeIsLeftAlone() {
        RejoinState overdue =
                watching(RejoinTracker.RECEIPT, 900)
                        .withStalls(2)
                        .withLag(new StandbyLag(1000, ago(900)));
        for (ReplayWait wait : WAITS) {
            for (ServerStatus status : List.of(DISCONNECTED, replayingOwn(DISCONNECTED))) {
                for (RecoveryProblem problem : new RecoveryProblem[] {null, WAL_REMOVED}) {
                    Decision decision =
                            Scene.following()
                                    .config(config().rejoin(true, 100, 60))
                                    .process(answering(status.withReplayWait(wait)))
                                    .recoveryProgress(progress(Duration.ZERO, problem))
                                    .rejoinState(overdue)
                                    .decide();
                    assertThat(decision.rule()).isEqualTo(RuleId.FOLLOWING);
                    assertThat(decision.because()).contains(wait.description());
                    assertThat(commands(decision)).isEmpty();
                }
            }
        }
    }

    @Test
    void theTimeoutsStartWhenTheWaitEnds() {
        RejoinState before = track(RejoinState.NONE, DISCONNECTED, ago(900));
        assertThat(before.lag()).isNotNull();
        for (ReplayWait wait : WAITS) {
            RejoinState during = track(before, DISCONNECTED.withReplayWait(wait), ago(1));
            RejoinState after = track(during, DISCONNECTED, NOW);
            assertThat(after.progress()).extracting("movedAt").isEqualTo(NOW);
            assertThat(after.lag()).extracting("since").isEqualTo(NOW);
        }
    }

    @Test
    void replayingWalThatWasReceivedEarlierIsProgress() {
        RejoinState before = track(RejoinState.NONE, replaying(DISCONNECTED, 1000), ago(900));
        assertThat(track(before, replaying(DISCONNECTED, 1000), NOW).progress())
                .extracting("movedAt")
                .isEqualTo(ago(900));
        assertThat(track(before, replaying(DISCONNECTED, 2000), NOW).progress())
                .extracting("movedAt")
                .isEqualTo(NOW);
    }

    @Test
    void aDelayedStandbyIsNeverClonedAgainAutomatically() {
        RecoveryProgress delayed = progress(Duration.ofHours(1), WAL_REMOVED);
        Decision running = RejoinRulesTest.thirsty(delayed, 9000).decide();
        assertThat(running.rule()).isEqualTo(RuleId.STANDBY_HELD_UP);
        assertThat(running.because()).contains("delayed standby", "tamada node reinit");

        Decision stopped =
                Scene.rejoining()
                        .process(down())
                        .directory(standbyData(1, 4000))
                        .recoveryProgress(delayed)
                        .rejoinState(RejoinState.NONE.withStalls(2))
                        .decide();
        assertThat(stopped.rule()).isEqualTo(RuleId.RECLONE_NOT_ALLOWED);
        assertThat(commands(stopped)).noneMatch(PostgresCommand.WipeAndClone.class::isInstance);
    }

    @Test
    void aDelayedStandbyThatCannotBeQueriedGetsItsDelayInAdditionToTheTimeout() {
        Scene scene =
                Scene.following()
                        .process(notAnswering())
                        .recoveryProgress(progress(Duration.ofHours(1), null));
        assertThat(scene.rejoinState(watching(RejoinTracker.START, 3899)).decide().rule())
                .isEqualTo(RuleId.STANDBY_NOT_READY);
        assertThat(scene.rejoinState(watching(RejoinTracker.START, 3900)).decide().rule())
                .isEqualTo(RuleId.STANDBY_GETS_NOTHING);
    }

    @Test
    void aPendingRestartDoesNotEndAPauseThatTheOperatorAskedFor() {
        ServerStatus paused =
                DISCONNECTED
                        .withReplayPaused(true)
                        .withRestart(
                                PendingRestart.of(
                                        new TreeMap<>(
                                                Map.of(
                                                        "max_connections",
                                                        new PendingRestart.Change("100", "200")))));
        assertThat(Scene.following().process(answering(paused)).decide().rule())
                .as("paused by PostgreSQL itself")
                .isEqualTo(RuleId.STANDBY_GETS_NOTHING);
        assertThat(
                        commands(
                                Scene.following()
                                        .process(answering(paused.withReplayWait(ReplayWait.PAUSE)))
                                        .decide()))
                .isEmpty();
    }
}
