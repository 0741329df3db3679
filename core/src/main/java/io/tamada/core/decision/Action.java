package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.failsafe.FailsafeRequest;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.takeover.TakeoverWrite;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.util.SortedMap;

/// One step of a plan. A plan stops at the first step that fails, and the HA loop then observes the
/// cluster again.
public sealed interface Action {

    /// Keeps this member's key alive in the DCS without claiming the leader lock.
    record KeepSession() implements Action {}

    /// Renews the leader lease. Only a confirmed renewal extends the write deadline.
    record RenewLease() implements Action {}

    /// Tries to acquire the free leader lock.
    record AcquireLease() implements Action {}

    /// Takes over the leader key that a previous run of this agent acquired.
    record AdoptLease() implements Action {}

    /// Deletes a pinned leader key of a previous run of this agent, which would never expire.
    record DeletePinnedLock(LeaderKey key) implements Action {}

    /// Releases the leader lock. This is allowed only while the server is down or in recovery.
    record ReleaseLease(String reason) implements Action {}

    record PublishMember(Member member) implements Action {}

    record ClaimInitialization() implements Action {}

    record CompleteInitialization(SystemIdentifier system) implements Action {}

    record AbandonInitialization() implements Action {}

    /// Acquires the rebuild lock, which allows one member at a time to replace its data or to
    /// restart in order to copy slots.
    record ClaimRebuild() implements Action {}

    record ReleaseRebuild() implements Action {}

    /// Writes the initial dynamic configuration, which comes from the bootstrap settings.
    record CreateConfig() implements Action {}

    /// Writes the `sync` key, provided that it has not changed since the read on which the decision
    /// was based. A state without a leader deletes the key.
    record WriteSync(SyncState state) implements Action {}

    record WriteStatus(ClusterStatus status) implements Action {}

    record WriteHistory(TimelineHistory history) implements Action {}

    /// Reserves the number of the timeline that is about to begin, so that no other promotion uses
    /// it.
    record ClaimTimeline(Timeline timeline) implements Action {}

    /// Removes `pause` from the dynamic configuration, together with its reason and end time.
    record EndPause(PauseNote note) implements Action {}

    /// Clears a switchover or failover request, provided that it has not changed since it was read.
    record ClearFailover(long seenRevision) implements Action {}

    /// Writes the `failsafe` key, which lists the members that must acknowledge a leader that
    /// cannot reach the DCS.
    record WriteFailsafe(SortedMap<String, String> urls) implements Action {}

    /// Asks the other members to acknowledge this leader while the DCS is unreachable. If all of
    /// them do, the write deadline is extended as it is by a confirmed renewal. This step never
    /// fails the plan.
    record AskFailsafe(FailsafeRequest call, SortedMap<String, String> others) implements Action {}

    /// Pauses the poolers, so that pooled clients wait during a planned stop.
    ///
    /// @param occasion identifies this attempt by the instant at which it was due.
    /// @param abortTransactions whether the poolers stay paused even if transactions do not end.
    record PausePoolers(Monotonic occasion, boolean abortTransactions) implements Action {}

    /// Sends a command to the local PostgreSQL instance.
    record Instance(PostgresCommand command) implements Action {}

    /// Terminates the agent. If this member holds the lease and its server may be a primary, the
    /// server is first shut down cleanly and the leader lock is released. Any other server is left
    /// as it is.
    record Exit(int code, String reason) implements Action {}

    record WriteTakeover(TakeoverWrite write) implements Action {}

    /// Deposes the leader although its lease is valid, and acquires the leader lock.
    record TakeOver() implements Action {}

    record DetachStandby() implements Action {}

    record ReattachStandby() implements Action {}
}
