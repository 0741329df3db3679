package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.takeover.TakeoverFacts;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rules that apply while the DCS is unreachable. Nothing is stopped while the lease is still
/// valid. Once the deadline is reached, the primary is stopped, whatever caused the outage. A
/// pinned lock has no deadline.
final class DcsOutageRules {

    private DcsOutageRules() {}

    static Decision decide(Observation seen) {
        String because = seen.storeFailure() == null ? "" : seen.storeFailure();
        if (seen.config().pause() && mayStayPaused(seen)) {
            return new Decision(RuleId.PAUSED_MEMBER, because, List.of(), Plans.SOON);
        }
        if (seen.writes().pinned()) {
            return seen.postgres().mayBePrimary()
                    ? new Decision(RuleId.STORE_SILENT_ONLY_NODE, because, List.of(), Plans.SOON)
                    : withoutLease(seen, because);
        }
        return switch (seen.lease()) {
            case LeaderLease.Unconfirmed(Monotonic mayWriteUntil) ->
                    unconfirmed(seen, mayWriteUntil, because);
            case LeaderLease.Held _,
                    LeaderLease.PreviousRun _,
                    LeaderLease.HeldByOther _,
                    LeaderLease.Vacant _,
                    LeaderLease.Unknown _ ->
                    withoutLease(seen, because);
        };
    }

    private static Decision unconfirmed(Observation seen, Monotonic mayWriteUntil, String because) {
        Monotonic demoteBy = seen.timing().demoteBy(mayWriteUntil);
        String refusal = seen.knowledge().refusal();
        if (seen.postgres().mayBePrimary() && seen.now().isAtOrAfter(demoteBy)) {
            return new Decision(
                    RuleId.STORE_SILENT_DEADLINE_REACHED,
                    refusal == null
                            ? because
                            : because + "; failsafe mode was not acknowledged: " + refusal,
                    List.of(Plans.instance(new PostgresCommand.Stop(StopMode.FAST))),
                    Plans.SOON);
        }
        if (mayBeReplaced(seen)) {
            return new Decision(
                    RuleId.TAKEOVER_SUSPECTED,
                    because,
                    List.of(Plans.instance(new PostgresCommand.Stop(StopMode.FAST))),
                    Plans.SOON);
        }
        if (seen.postgres().isDown() && seen.now().isAtOrAfter(demoteBy)) {
            // The rest of the lease is useless to a server that was stopped because of the
            // deadline. Read-only clients need not wait for the lease to expire.
            return withoutLease(seen, because);
        }
        if (FailsafePlans.isPossible(seen)) {
            return failsafe(seen);
        }
        return new Decision(RuleId.STORE_SILENT_LEASE_GOOD, because, List.of(), Plans.SOON);
    }

    /// A primary that is cut off does not learn of a fast failover. Only a stop makes every driver
    /// try the next host. No standby pledges while it acknowledges failsafe mode.
    private static boolean mayBeReplaced(Observation seen) {
        Monotonic since = seen.takeover().isolatedSince();
        return since != null
                && seen.knowledge().keptUntil() == null
                && Plans.passed(seen, since, TakeoverFacts.ISOLATION_TIMEOUT);
    }

    /// Runs failsafe rounds. The other members are asked while the lease is still valid, so that a
    /// failed round leaves time for another. A primary that still lacks their acknowledgements at
    /// the deadline is stopped.
    private static Decision failsafe(Observation seen) {
        Action round = FailsafePlans.round(seen);
        String refusal = seen.knowledge().refusal();
        if (round == null && refusal == null && seen.knowledge().keptUntil() != null) {
            return new Decision(
                    RuleId.FAILSAFE_KEEPS, "", FailsafePlans.slotsMoved(seen), Plans.SOON);
        }
        List<Action> plan = new ArrayList<>();
        if (round != null) {
            plan.add(round);
        }
        plan.addAll(FailsafePlans.slotsMoved(seen));
        return new Decision(RuleId.FAILSAFE_ASKS, refusal == null ? "" : refusal, plan, Plans.SOON);
    }

    private static Decision withoutLease(Observation seen, String because) {
        LoopMemory memory = seen.memory();
        if (seen.postgres().mayBePrimary()) {
            // The agent has just found this primary running, and its lease may still be valid. The
            // DCS gets one `retry_timeout` to respond.
            boolean grace =
                    !memory.everRead()
                            && !Plans.passed(
                                    seen, memory.startedAt(), seen.timing().retryTimeout());
            // An agent that has read the DCS before knows that it has no valid lease, so another
            // member may be the leader already.
            StopMode mode = memory.everRead() ? StopMode.IMMEDIATE : StopMode.FAST;
            return grace
                    ? new Decision(RuleId.STORE_AWAITED_AT_START, because, List.of(), Plans.SOON)
                    : new Decision(
                            RuleId.STORE_SILENT_PRIMARY_WITHOUT_LEASE,
                            because,
                            List.of(Plans.instance(new PostgresCommand.Stop(mode))),
                            Plans.SOON);
        }
        if (!memory.everRead()) {
            // The recorded leader may have been deposed by a fast failover, and may run for one
            // more ttl.
            Duration delay =
                    seen.config().fastFailover()
                            ? seen.timing().ttl()
                            : seen.timing().retryTimeout();
            if (!knowsCluster(seen) || !Plans.passed(seen, memory.startedAt(), delay)) {
                return new Decision(RuleId.STORE_AWAITED_AT_START, because, List.of(), Plans.SOON);
            }
            because += "; using the last known configuration";
        }
        boolean startable =
                seen.postgres().isDown()
                        && seen.postgres().directory() instanceof DataDirectory.Ready ready
                        && isOfCluster(seen, ready)
                        && switch (seen.postgres().task()) {
                            case ServerTask.Running _ -> false;
                            case ServerTask.Failed failed ->
                                    Plans.backOffLeft(seen, failed).isZero();
                            case ServerTask.None _, ServerTask.Succeeded _ -> true;
                        };
        if (startable && restartsOnlyPrimary(seen)) {
            return new Decision(
                    RuleId.STORE_SILENT_ONLY_NODE_STARTS,
                    because,
                    SynchronousRules.startAlone(seen),
                    Plans.SOON);
        }
        if (startable) {
            return new Decision(
                    RuleId.STORE_SILENT_START_READ_ONLY,
                    because,
                    List.of(Plans.instance(new PostgresCommand.StartAsStandby(lastLeader(seen)))),
                    Plans.SOON);
        }
        return new Decision(
                RuleId.STORE_SILENT_STANDBY_GOES_ON,
                because,
                seen.knowledge().acknowledgement() == null
                        ? List.of()
                        : FailsafePlans.slotsMoved(seen),
                Plans.SOON);
    }

    /// Returns whether the stopped server is the primary of a pinned lock. Any other data needs a
    /// promotion, and thus a timeline number from the DCS.
    private static boolean restartsOnlyPrimary(Observation seen) {
        ClusterRecord record = seen.knowledge().record();
        return seen.writes().pinned()
                && !seen.config().standbyCluster()
                && record != null
                && seen.postgres().directory() instanceof DataDirectory.Ready data
                && data.wasPrimaryHere()
                && !data.control().timeline().isBefore(record.timeline());
    }

    /// Returns whether the pause still applies while the DCS is unreachable. A newly started agent
    /// knows about a pause only from its previous run. That is sufficient reason not to start a
    /// server. It is a reason to leave a primary running only if this member is the last recorded
    /// leader.
    private static boolean mayStayPaused(Observation seen) {
        ClusterRecord record = seen.knowledge().record();
        return seen.memory().everRead()
                || !seen.postgres().mayBePrimary()
                || (record != null && seen.self().name().equals(record.leader()));
    }

    /// Returns whether an agent that has never read the DCS knows to which cluster the local data
    /// belongs, and how that cluster's servers are configured.
    private static boolean knowsCluster(Observation seen) {
        ClusterRecord record = seen.knowledge().record();
        return record != null
                && seen.postgres().directory() instanceof DataDirectory.Ready ready
                && record.knows(ready.control().system());
    }

    /// Returns the server of the last known leader, or null if this member should not stream from
    /// it. That leader may still be running in failsafe mode, and its standbys should then stream.
    /// If it is not running, read-only clients see the data that is on disk.
    private static @Nullable Upstream lastLeader(Observation seen) {
        ClusterRecord record = seen.knowledge().record();
        return record == null
                        || record.leaderConnUrl() == null
                        || seen.self().name().equals(record.leader())
                        || seen.self().tags().noStream()
                        || seen.takeover().detachment().active()
                ? null
                : Upstream.ofConnUrl(record.leaderConnUrl());
    }

    /// Returns whether the local data belongs to the recorded cluster. An instance that initdb
    /// created belongs to no cluster until the `initialize` key names it. That may never happen,
    /// because another member may bootstrap the cluster while this one cannot reach the DCS.
    private static boolean isOfCluster(Observation seen, DataDirectory.Ready data) {
        ClusterRecord record = seen.knowledge().record();
        return record != null && data.control().system().equals(record.system());
    }
}
