package io.tamada.core.port;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.member.Member;
import io.tamada.core.takeover.TakeoverWrite;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.time.Duration;
import java.util.SortedMap;

/// The cluster's shared state in etcd, as the loop uses it.
///
/// Every call returns within its timeout. Calls come from one thread, the loop's. No call retries
/// a write whose outcome is unknown: the loop reads again first.
///
/// The store keeps one lease for this agent (the *session*); the member key and the leader key
/// live on it. It also keeps the create revision of the leader key that this process has won, and
/// guards every leader-only write with it.
public interface ClusterStore {

    /// Reads everything below the prefix, linearizably.
    ReadResult read(Duration timeout);

    sealed interface ReadResult {
        /// @param holdsLeaderKey whether the leader key in this view is the very one that this
        ///     process has won: our name, our lease, our create revision.
        /// @param holdsInitialization whether the unfinished `initialize` key is our claim.
        record View(ClusterView view, boolean holdsLeaderKey, boolean holdsInitialization)
                implements ReadResult {}

        record Unreachable(String reason) implements ReadResult {}
    }

    /// Keeps the session alive without any claim to leadership; grants a new lease when the old
    /// one has run out or has another ttl.
    WriteResult keepSession(Duration ttl, Duration timeout);

    /// Renews the lease and confirms the renewal. A deposed etcd leader still answers keepalives,
    /// so linearizable reads before and after the keepalive must both show this agent's leader key,
    /// in the same Raft term as the keepalive's response. If `ttl` differs from that of the lease,
    /// the key is moved to a new lease.
    RenewResult renewLeadership(Duration ttl, Duration timeout);

    sealed interface RenewResult {
        /// @param sentAt when the keepalive was sent; the lease is good from there for `ttl`.
        record Renewed(Monotonic sentAt, Duration ttl) implements RenewResult {}

        /// The store has said that the leader key is not, or no longer, ours.
        record Lost(String reason) implements RenewResult {}

        record Unknown(String reason) implements RenewResult {}
    }

    /// Creates the leader key on our lease, if it is absent, the `history`, `sync` and `failsafe`
    /// keys still have the modification revisions that were seen and the `initialize` key still
    /// names the same system (or is still absent).
    AcquireResult acquireLeadership(ClusterView seen, Duration ttl, Duration timeout);

    /// Takes over the leader key that an earlier life of this agent has left: moves it to our
    /// lease if it still has the value and the modification revision that were seen.
    AcquireResult adoptLeadership(ClusterView seen, Duration ttl, Duration timeout);

    sealed interface AcquireResult {
        record Acquired(Monotonic sentAt, Duration ttl) implements AcquireResult {}

        record Refused(String reason) implements AcquireResult {}

        record Unknown(String reason) implements AcquireResult {}
    }

    /// Takes the leader key that this process has won off its lease. The next renewal puts it back.
    WriteResult pinLeadership(Duration timeout);

    /// Treats a pinned leader key with this member's name as won by this process. This sends no
    /// request, so it also works while etcd is unreachable or full.
    void resumePinnedLeadership();

    /// Deletes a pinned leader key that an earlier run of this agent has left, if it is unchanged.
    WriteResult deletePinnedLeadership(LeaderKey seen, Duration timeout);

    /// Deletes the leader key if it is the one this process has won. Never revokes the lease.
    /// Refused means that it was not ours any more, which is as good.
    WriteResult releaseLeadership(Duration timeout);

    /// Writes our member key on our lease; sends nothing when neither content nor lease has
    /// changed.
    WriteResult publishMember(Member member, Duration timeout);

    /// Creates an empty `initialize` key on our lease, if it is absent: the right to run initdb.
    /// On the lease, so that a bootstrap that dies does not block the cluster for ever.
    WriteResult claimInitialization(Duration timeout);

    /// Writes the system identifier, without lease, if the claim is still ours, or, for a leader
    /// that repairs a missing key, if the key is absent and we hold the leader key.
    WriteResult completeInitialization(SystemIdentifier system, Duration timeout);

    /// Removes our claim after a failed bootstrap.
    WriteResult abandonInitialization(Duration timeout);

    /// Takes the turn of the one member that may replace its data by a new copy; on our lease, so
    /// that it ends with us. Done as well when it is ours already.
    WriteResult claimRebuild(Duration timeout);

    /// Gives the turn back.
    WriteResult releaseRebuild(Duration timeout);

    /// Writes the `config` key if it is absent.
    WriteResult createConfig(String json, Duration timeout);

    /// Takes `pause` out of the dynamic configuration, and the note with it. Refused when the pause
    /// has another end by now.
    WriteResult endPause(PauseNote note, Duration timeout);

    /// Leader only.
    WriteResult writeStatus(ClusterStatus status, Duration timeout);

    /// Leader only.
    WriteResult writeHistory(TimelineHistory history, Duration timeout);

    /// Leader only. Writes the `sync` key if it still has the modification revision that was seen
    /// (zero: absent). A state without a leader deletes the key.
    WriteResult writeSync(SyncState wanted, long seenRevision, Duration timeout);

    /// Takes a timeline's number before a promotion. Leader only: whoever leads next sees it.
    WriteResult claimTimeline(Timeline timeline, Duration timeout);

    /// Leader only. Takes the request in the `failover` key back (by writing `{}`, as Patroni does)
    /// if it still has the modification revision that was seen.
    WriteResult clearFailover(long seenRevision, Duration timeout);

    /// Leader only. Writes the `failsafe` key if it still has the modification revision that was
    /// seen (zero for an absent key), so that a write that was given up cannot arrive later.
    WriteResult writeFailsafe(SortedMap<String, String> urls, long seenRevision, Duration timeout);

    sealed interface WriteResult {
        record Done() implements WriteResult {}

        /// The condition of the write did not hold; nothing was written.
        record Refused(String reason) implements WriteResult {}

        /// No answer: the write may or may not have been applied.
        record Unknown(String reason) implements WriteResult {}
    }

    /// Writes the state of fast failover, if the keys on which it depends are as they were seen.
    WriteResult writeTakeover(TakeoverWrite write, ClusterView seen, Duration timeout);

    /// Deposes the leader and acquires the leader lock, if the proposal in the view is still open.
    AcquireResult takeOver(ClusterView seen, Duration ttl, Duration timeout);
}
