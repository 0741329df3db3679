package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.rejoin.ProgressWatch;

/// Decides when the rebuild lock is released.
///
/// The lock is attached to the agent's session, so it would last as long as the session if the new
/// copy never streamed. It is therefore held only during work that may end in streaming, and it is
/// acquired again for the next attempt.
final class RebuildLockPlans {

    private RebuildLockPlans() {}

    /// Returns the decision, extended by the release of the rebuild lock if the lock is no longer
    /// needed.
    static Decision settle(Observation seen, Decision decision) {
        ClusterView view = seen.view();
        if (view == null
                || !seen.self().name().equals(view.rebuilding())
                || !(seen.lease() instanceof LeaderLease.HeldByOther)
                || isNeeded(seen, decision)) {
            return decision;
        }
        return decision.planning(new Action.ReleaseRebuild());
    }

    private static boolean isNeeded(Observation seen, Decision decision) {
        if (seen.postgres().task() instanceof ServerTask.Running
                || decision.plan().contains(new Action.ClaimRebuild())) {
            return true;
        }
        boolean acts = decision.plan().stream().anyMatch(a -> a instanceof Action.Instance);
        return switch (decision.rule()) {
            // The lock is kept if the plan makes the copy or starts the server on it.
            case CLONE_FROM_LEADER,
                    CLONE_FROM_STANDBY,
                    REJOIN_AS_STANDBY,
                    PAUSED_STANDBY_STARTS,
                    STANDBY_GETS_NOTHING ->
                    acts;
            case STANDBY_NOT_READY -> makesProgress(seen);
            case FOLLOWING, FOLLOW_NEW_LEADER, FOLLOW_OTHER_MEMBER -> isStillComing(seen);
            // The member is backing off, has used up its attempts, may not replace its data,
            // restores from the archive, or has nothing to replace.
            default -> false;
        };
    }

    /// Returns whether a running server may be about to stream, because WAL has arrived recently or
    /// the wait has been short so far.
    private static boolean isStillComing(Observation seen) {
        ServerStatus status = seen.postgres().status();
        return status != null
                && !status.streaming()
                && status.upstream() != null
                && makesProgress(seen);
    }

    private static boolean makesProgress(Observation seen) {
        ProgressWatch progress = seen.memory().rejoinState().progress();
        return progress != null
                && !progress.isStalled(seen.now(), seen.config().rejoin().progressTimeout());
    }
}
