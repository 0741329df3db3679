package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.time.Monotonic;

/// Classifies an observation, which selects the rules that apply. The checks in [#of] are ordered
/// by their importance for safety: an earlier check decides, whatever the later checks would find.
sealed interface Situation {

    record ShuttingDown() implements Situation {}

    record DcsUnreachable() implements Situation {}

    record StoppedForRestore(ClusterView view, String reason) implements Situation {}

    record Paused(ClusterView view) implements Situation {}

    record TaskRunning(ServerTask.Running task) implements Situation {}

    record DirectoryUnusable(String reason) implements Situation {}

    record ForeignSystem(SystemIdentifier own, SystemIdentifier cluster) implements Situation {}

    record WithoutData(ClusterView view, DataDirectory directory) implements Situation {}

    record Leading(ClusterView view, Monotonic mayWriteUntil, DataDirectory.Ready data)
            implements Situation {}

    record LeaseOfPreviousRun(ClusterView view) implements Situation {}

    record Following(ClusterView view, LeaderKey leader, DataDirectory.Ready data)
            implements Situation {}

    record Leaderless(ClusterView view, DataDirectory.Ready data) implements Situation {}

    static Situation of(Observation seen) {
        if (seen.runMode() == RunMode.SHUT_DOWN) {
            return new ShuttingDown();
        }
        ClusterView view = seen.view();
        if (view == null) {
            return new DcsUnreachable();
        }
        String restore = RestoreRules.whyStopped(seen, view);
        if (restore != null) {
            return new StoppedForRestore(view, restore);
        }
        // A pause that is known only from the local record does not block the bootstrap of a
        // cluster, for example after pg_upgrade. There would be no way to end that pause.
        boolean isNew =
                seen.postgres().isDown()
                        && seen.postgres().directory() instanceof DataDirectory.Ready data
                        && !data.knownHere();
        boolean isBeginning = view.config() == null && (seen.holdsInitialization() || isNew);
        if (seen.config().pause() && !isBeginning) {
            return new Paused(view);
        }
        if (seen.postgres().task() instanceof ServerTask.Running running) {
            return new TaskRunning(running);
        }
        return switch (seen.postgres().directory()) {
            case DataDirectory.Unusable(String reason) -> new DirectoryUnusable(reason);
            case DataDirectory.Empty empty -> withoutData(seen, view, empty);
            case DataDirectory.Interrupted interrupted -> withoutData(seen, view, interrupted);
            case DataDirectory.Ready ready -> withData(seen, view, ready);
        };
    }

    private static Situation withoutData(
            Observation seen, ClusterView view, DataDirectory directory) {
        return seen.lease() instanceof LeaderLease.PreviousRun
                ? new LeaseOfPreviousRun(view)
                : new WithoutData(view, directory);
    }

    /// Returns whether the local initdb outlasted the claim, so that another member is creating the
    /// cluster or has created it. The local instance then contains no user data and can be
    /// replaced.
    private static boolean isOvertaken(
            Observation seen, ClusterView view, DataDirectory.Ready ready) {
        return ready.unused()
                && !seen.holdsInitialization()
                && !(seen.lease() instanceof LeaderLease.Held)
                && switch (view.initialization()) {
                    case Initialization.Absent() -> false;
                    case Initialization.InProgress _ -> true;
                    case Initialization.Done(SystemIdentifier cluster) ->
                            !cluster.equals(ready.control().system());
                };
    }

    private static Situation withData(
            Observation seen, ClusterView view, DataDirectory.Ready ready) {
        if (isOvertaken(seen, view, ready)) {
            return withoutData(seen, view, new DataDirectory.Interrupted("initdb"));
        }
        SystemIdentifier own = ready.control().system();
        if (view.initialization() instanceof Initialization.Done(SystemIdentifier cluster)
                && !cluster.equals(own)) {
            return new ForeignSystem(own, cluster);
        }
        return switch (seen.lease()) {
            case LeaderLease.Held(Monotonic mayWriteUntil) ->
                    new Leading(view, mayWriteUntil, ready);
            case LeaderLease.PreviousRun() -> new LeaseOfPreviousRun(view);
            case LeaderLease.HeldByOther _,
                    LeaderLease.Vacant _,
                    LeaderLease.Unconfirmed _,
                    LeaderLease.Unknown _ -> {
                LeaderKey leader = view.leader();
                yield leader == null
                        ? new Leaderless(view, ready)
                        : new Following(view, leader, ready);
            }
        };
    }
}
