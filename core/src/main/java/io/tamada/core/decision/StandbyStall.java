package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.postgres.Operation;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.RecoveryProgress.Trouble;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.rejoin.Lag;
import io.tamada.core.rejoin.Progress;
import io.tamada.core.rejoin.RejoinState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Detects that a standby cannot make progress from its own data, and explains why.
final class StandbyStall {

    /// WAL that the upstream has removed does not come back. If the error persists for this long,
    /// it was not transient.
    static final Duration GONE_PATIENCE = Duration.ofSeconds(10);

    /// A server that was restarted this many times and still receives no WAL is considered broken.
    static final int STALL_ATTEMPTS = 2;

    /// A server that fails to start this many times is not expected to start.
    static final int START_ATTEMPTS = 3;

    private StandbyStall() {}

    /// Returns why only a re-clone can help a running standby, or null if the standby may continue.
    static @Nullable String hopeless(Observation seen, ClusterView view, ServerStatus status) {
        RejoinState rejoinState = seen.memory().rejoinState();
        Duration patience = seen.config().rejoin().patience();
        Lag lag = rejoinState.lag();
        if (lag != null && lag.isHopeless(seen.now(), patience)) {
            return "it is %d MB or more behind the leader, more than tamada.rebuild_lag, and comes no nearer"
                    .formatted(lag.bytes() >> 20);
        }
        RecoveryProgress recoveryProgress = seen.postgres().recoveryProgress();
        Progress progress = rejoinState.progress();
        if (status.streaming() || progress == null || !progress.isOf(RejoinTracker.RECEIPT)) {
            return null;
        }
        Duration gone =
                recoveryProgress.restores() ? patience : Plans.shorter(GONE_PATIENCE, patience);
        Trouble trouble = recoveryProgress.trouble();
        if (trouble != null
                && trouble.kind() == Trouble.Kind.WAL_REMOVED
                && progress.isStalled(seen.now(), gone)) {
            return trouble.reason()
                    + (recoveryProgress.restores()
                            ? ", and the archive does not have it either"
                            : "");
        }
        return rejoinState.stalls() >= STALL_ATTEMPTS && getsNothing(seen, view, status)
                ? "it receives nothing, though the upstream would send it WAL"
                : null;
    }

    /// Returns whether a running standby makes no progress although no cause is known.
    static boolean getsNothing(Observation seen, ClusterView view, ServerStatus status) {
        Progress progress = seen.memory().rejoinState().progress();
        return progress != null
                && progress.isOf(RejoinTracker.RECEIPT)
                && !status.streaming()
                && status.upstream() != null
                && !status.replayPaused()
                && seen.postgres().recoveryProgress().trouble() == null
                && seen.postgres().recoveryProgress().progressCounter() >= 0
                && status.position().isBefore(view.leaderPosition())
                && progress.isStalled(seen.now(), replayTimeout(seen));
    }

    /// Returns why only a re-clone can help a stopped server, or null if the server may be started.
    static @Nullable String unstartable(Observation seen) {
        RejoinState rejoinState = seen.memory().rejoinState();
        if (rejoinState.hopeless() != null) {
            return rejoinState.hopeless();
        }
        Trouble trouble = seen.postgres().recoveryProgress().trouble();
        if (startFailures(seen) >= START_ATTEMPTS
                && trouble != null
                && trouble.kind() == Trouble.Kind.RECOVERY_FAILS) {
            return trouble.reason();
        }
        return rejoinState.stalls() >= STALL_ATTEMPTS
                ? "its recovery was started %d times and got no further"
                        .formatted(rejoinState.stalls())
                : null;
    }

    static int startFailures(Observation seen) {
        return seen.postgres().operation() instanceof Operation.Failed failed
                        && failed.kind() == Operation.Kind.START_AS_STANDBY
                ? failed.attempt()
                : 0;
    }

    /// Returns whether the current operation, start or stop has made no progress for too long.
    static boolean isStalled(Observation seen) {
        Progress progress = seen.memory().rejoinState().progress();
        if (progress == null || progress.isOf(RejoinTracker.RECEIPT)) {
            return false;
        }
        boolean replays =
                seen.postgres().operation() instanceof Operation.Running running
                        ? running.kind() == Operation.Kind.START_AS_STANDBY
                        : progress.isOf(RejoinTracker.START) && !seen.postgres().mayBePrimary();
        return progress.isStalled(
                seen.now(), replays ? replayTimeout(seen) : seen.config().rejoin().patience());
    }

    /// Returns how long replay may make no progress. A standby that the agent cannot query does not
    /// report that it waits for `recovery_min_apply_delay`, so the delay is always added.
    private static Duration replayTimeout(Observation seen) {
        return seen.config()
                .rejoin()
                .patience()
                .plus(seen.postgres().recoveryProgress().applyDelay());
    }
}
