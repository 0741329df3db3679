package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.postgres.Storage;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rules for a leader whose storage fails. A slow disk does not justify a failover, but a dead
/// disk does, and `storage_timeout` separates the two. If no member can take over, the primary
/// keeps running, because a primary that can only be read is better than none.
///
/// The lease is not renewed between the decision to stop and the moment when the server is known to
/// be down. Processes that are blocked on a hung disk cannot be killed, so the lease then expires
/// as it does for a dead node. Those processes cannot complete their pending work, because SIGKILL
/// takes effect as soon as the disk responds again.
final class StorageRules {

    /// This agent must have observed a problem for this long before it acts. After the whole
    /// machine was frozen, every write that was in progress appears to be late at first.
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);

    private StorageRules() {}

    /// Returns the leader's reaction to a storage failure, or null if there is no reason to step
    /// down.
    static @Nullable Decision decide(Observation seen, ClusterView view) {
        String problem = seen.postgres().storage().whyNoPrimary();
        if (problem == null
                || !(isReason(seen) || hasFailedToStart(seen))
                || !canStepDown(seen, view)) {
            return null;
        }
        boolean busy = seen.postgres().task() instanceof ServerTask.Running;
        if (!seen.postgres().mayBePrimary() && !busy) {
            return new Decision(
                            RuleId.LEADER_STORAGE_HANDS_OVER,
                            problem,
                            List.of(new Action.ReleaseLease(problem)),
                            Plans.NO_DELAY)
                    .remembering(new MemoryUpdate.Yielded());
        }
        boolean stopping =
                seen.postgres().task() instanceof ServerTask.Running(ServerTask.TaskKind kind, _, _)
                        && kind == ServerTask.TaskKind.STOP;
        return new Decision(
                stopping ? RuleId.LEADER_STORAGE_STOP_HANGS : RuleId.LEADER_STORAGE_FAILS,
                problem,
                List.of(Plans.instance(new PostgresCommand.Stop(StopMode.IMMEDIATE))),
                Plans.SOON);
    }

    /// Returns the storage problem that the leader only reports because no member can take over, or
    /// null if there is none.
    static @Nullable String tolerated(Observation seen) {
        return isReason(seen) ? seen.postgres().storage().problem() : null;
    }

    /// Shortens the time until the leader's next cycle while a storage problem is observed. The
    /// problem becomes a reason to step down just by lasting, and no event would wake the HA loop
    /// for that.
    static Decision watchful(Observation seen, Decision decision) {
        boolean mayBecomeReason =
                seen.lease() instanceof LeaderLease.Held
                        && !seen.config().pause()
                        && seen.postgres().storage().problem() != null
                        && !isReason(seen);
        return mayBecomeReason ? decision.nextTickWithin(CONFIRMATION) : decision;
    }

    private static boolean hasFailedToStart(Observation seen) {
        return !seen.config().storageTimeout().isZero()
                && seen.postgres().isDown()
                && seen.postgres().task() instanceof ServerTask.Failed(var kind, _, _, _)
                && (kind == ServerTask.TaskKind.START_AS_PRIMARY
                        || kind == ServerTask.TaskKind.START_AS_STANDBY);
    }

    private static boolean isReason(Observation seen) {
        Storage storage = seen.postgres().storage();
        Monotonic since = storage.failingSince();
        Monotonic seenAt = seen.memory().storageProblemSeenAt();
        Duration timeout = seen.config().storageTimeout();
        if (since == null || seenAt == null || timeout.isZero()) {
            return false;
        }
        // If the server has exited and the storage rejects writes, this is not a false alarm.
        boolean endedOfIt = seen.postgres().isDown() && storage.refusesWrites();
        return Plans.passed(seen, seenAt, CONFIRMATION)
                && (endedOfIt || Plans.passed(seen, since, timeout));
    }

    private static boolean canStepDown(Observation seen, ClusterView view) {
        return view.initialization() instanceof Initialization.Done
                && LeaseHolderRules.canAnyoneTakeOver(seen, view);
    }
}
