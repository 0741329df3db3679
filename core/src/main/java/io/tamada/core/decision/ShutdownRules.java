package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The rules for a clean shutdown of the agent. The server is stopped while the lease is still
/// being renewed, and the leader lock is released only when the server is known to be down. The
/// opposite order could produce two primaries.
final class ShutdownRules {

    private ShutdownRules() {}

    static Decision decide(Observation seen) {
        if (seen.config().pause()) {
            return new Decision(
                    RuleId.SHUTDOWN_IN_PAUSE,
                    "",
                    List.of(new Action.Exit(0, RuleId.SHUTDOWN_IN_PAUSE.message())),
                    Plans.NO_DELAY);
        }
        boolean storeAnswers = seen.view() != null;
        boolean busy = seen.postgres().task() instanceof ServerTask.Running;
        if (!seen.postgres().isDown() || busy) {
            String hangs = SlowStop.why(seen);
            StopMode mode = hangs == null ? stopMode(seen) : StopMode.IMMEDIATE;
            Action stop = Plans.instance(new PostgresCommand.Stop(mode));
            // The stop comes first, because it must not wait for a response from the DCS.
            List<Action> plan = new ArrayList<>();
            plan.add(stop);
            if (storeAnswers) {
                plan.addAll(Plans.alive(seen));
            }
            return hangs == null
                    ? new Decision(RuleId.SHUTDOWN_STOPS_SERVER, "", plan, Plans.SOON)
                    : new Decision(RuleId.SHUTDOWN_STOP_HANGS, hangs, plan, Plans.SOON);
        }
        if (storeAnswers && seen.lease() instanceof LeaderLease.Held) {
            List<Action> plan = Plans.stepDown(seen, RuleId.SHUTDOWN_HANDS_OVER.message());
            if (cannotReleasePinnedLock(seen)) {
                // The lock would never expire. No other member is waiting for it, and the next
                // agent adopts it.
                plan.addFirst(new Action.Exit(0, RuleId.SHUTDOWN_COMPLETE.message()));
            }
            Duration pause = seen.writes().pinned() ? Plans.SOON : Plans.NO_DELAY;
            return new Decision(RuleId.SHUTDOWN_HANDS_OVER, "", plan, pause);
        }
        // The final member record is published last, so that the agent exits even if that write
        // fails.
        List<Action> plan = new ArrayList<>();
        plan.add(new Action.Exit(0, RuleId.SHUTDOWN_COMPLETE.message()));
        if (storeAnswers) {
            plan.add(new Action.PublishMember(Plans.self(seen)));
        }
        return new Decision(RuleId.SHUTDOWN_COMPLETE, "", plan, Plans.NO_DELAY);
    }

    /// Returns whether a full etcd has refused the writes before the release, or the pin has stayed
    /// on record for a whole `ttl`.
    private static boolean cannotReleasePinnedLock(Observation seen) {
        ClusterView view = seen.view();
        Monotonic since = seen.memory().primaryDownSince();
        return seen.memory().hasTriedRelease()
                && view != null
                && view.hasPinnedLock()
                && (seen.writes().pinned()
                        || since == null
                        || Plans.passed(seen, since, seen.timing().ttl()));
    }

    /// Returns the shutdown mode. It is fast, unless the lease could expire during a slow shutdown
    /// of a primary, or another member may be the leader already.
    private static StopMode stopMode(Observation seen) {
        boolean late =
                switch (seen.lease()) {
                    case LeaderLease.Held(Monotonic until) ->
                            seen.writes().unconfirmedRenewals() > 0 && isDemoteBy(seen, until);
                    case LeaderLease.Unconfirmed(Monotonic until) -> isDemoteBy(seen, until);
                    case LeaderLease.HeldByOther _ -> true;
                    case LeaderLease.Unknown _ -> seen.memory().everRead();
                    case LeaderLease.PreviousRun _, LeaderLease.Vacant _ -> false;
                };
        return late && seen.postgres().mayBePrimary() ? StopMode.IMMEDIATE : StopMode.FAST;
    }

    private static boolean isDemoteBy(Observation seen, Monotonic mayWriteUntil) {
        return seen.now().isAtOrAfter(seen.timing().demoteBy(mayWriteUntil));
    }
}
