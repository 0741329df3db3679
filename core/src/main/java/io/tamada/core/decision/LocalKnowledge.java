package io.tamada.core.decision;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.StaleDcsCheck;
import io.tamada.core.failsafe.FailsafeState.Acknowledgement;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What this member knows independently of the DCS. The rules use it when the DCS is unreachable or
/// stale.
///
/// @param acknowledgement this member's failsafe acknowledgement of another leader; null if none is
///     active.
/// @param barredUntil the instant until which an acknowledgement by a previous run of this agent
///     may be active; null if there can be none.
/// @param record the cluster record that this member keeps on disk; null if there is none.
/// @param voters the API URLs, by name, of the members that must acknowledge this leader in
///     failsafe mode, including this member; empty if failsafe mode does not apply.
/// @param refusal why the last failsafe round failed; null if it did not fail.
/// @param keptUntil when the acknowledgements of the other members expire; null if there are none.
/// @param leaderSince when the last confirmed renewal or failsafe round was sent, which is the
///     instant from which the write deadline is counted; null if there was none.
/// @param suspicion whether the DCS is stale, that is, knows less about the cluster than this
///     member.
/// @param slots the positions, by slot name, to which the inactive slots of this server should
///     advance. They come from the acknowledged leader, or from the acknowledging members.
public record LocalKnowledge(
        @Nullable Acknowledgement acknowledgement,
        @Nullable Monotonic barredUntil,
        @Nullable ClusterRecord record,
        SortedMap<String, String> voters,
        @Nullable String refusal,
        @Nullable Monotonic keptUntil,
        @Nullable Monotonic leaderSince,
        StaleDcsSuspicion suspicion,
        SortedMap<String, Lsn> slots) {

    /// Creates an instance without any slot positions.
    public LocalKnowledge(
            @Nullable Acknowledgement acknowledgement,
            @Nullable Monotonic barredUntil,
            @Nullable ClusterRecord record,
            SortedMap<String, String> voters,
            @Nullable String refusal,
            @Nullable Monotonic keptUntil,
            @Nullable Monotonic leaderSince,
            StaleDcsSuspicion suspicion) {
        this(
                acknowledgement,
                barredUntil,
                record,
                voters,
                refusal,
                keptUntil,
                leaderSince,
                suspicion,
                new TreeMap<>());
    }

    public static final LocalKnowledge NONE =
            new LocalKnowledge(
                    null, null, null, new TreeMap<>(), null, null, null, StaleDcsSuspicion.NONE);

    /// The suspicion that the DCS is stale because it was wiped or restored from a snapshot.
    ///
    /// @param since when the DCS was found to be stale; null if it is not stale.
    /// @param staleRevision the revision of the DCS at that time. Later writes are trusted.
    /// @param ledThrough whether this member has been the leader, within its write deadline, ever
    ///     since that time. If so, no other member has been the leader since.
    /// @param ownsNewLock whether this member may use a leader key that was written after that
    ///     time, because it has requested the lock since, or has rewritten the key as the leader.
    /// @param heard the latest timeline that a peer or the DCS has reported since that time. The
    ///     DCS may have lost the claim to that timeline.
    @RecordBuilder
    public record StaleDcsSuspicion(
            StaleDcsCheck kind,
            @Nullable Monotonic since,
            long staleRevision,
            boolean ledThrough,
            boolean ownsNewLock,
            @Nullable Timeline heard)
            implements LocalKnowledgeStaleDcsSuspicionBuilder.With {

        /// The reason that is reported when a member refuses to discard data in order to follow a
        /// leader whose key is stale.
        static final String LEADER_IS_STALE =
                "etcd was wiped or restored, and may name an outdated leader";

        public static final StaleDcsSuspicion NONE =
                new StaleDcsSuspicion(StaleDcsCheck.NONE, null, 0, false, false, null);

        /// Returns whether a key with this modification revision was written before the DCS was
        /// found to be stale.
        public boolean isStale(long modRevision) {
            return since != null && modRevision <= staleRevision;
        }

        /// Returns whether the leader key is stale. Such a key shows only who was the leader in the
        /// past. A member that has been the leader without interruption may keep using the key. No
        /// other member may use it, and no member discards data because of it.
        public boolean isLeaderStale(ClusterView view) {
            return view.leader() != null && isStale(view.leader().modRevision());
        }

        /// Returns whether a leader key that names this member is the result of an election that
        /// preceded a restore. The restore brings back the revisions that a request for the lock
        /// compares, so a delayed request can succeed although other members have led since.
        boolean isOwnLockStale(ClusterView view) {
            boolean isRestored = since != null && staleRevision > 0;
            return !ledThrough && (isLeaderStale(view) || (isRestored && !ownsNewLock));
        }
    }

    public LocalKnowledge {
        voters = Collections.unmodifiableSortedMap(new TreeMap<>(voters));
        slots = Collections.unmodifiableSortedMap(new TreeMap<>(slots));
    }
}
