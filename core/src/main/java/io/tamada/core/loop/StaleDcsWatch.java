package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.decision.LocalKnowledge;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failover.StaleDcsCheck;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Timeline;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Detects that the DCS is stale because it was wiped or restored from a snapshot, and determines
/// which of its keys can still be trusted.
final class StaleDcsWatch {

    /// A generous bound on how late etcd may notice that a lease has expired.
    private static final Duration EXPIRY = Duration.ofSeconds(2);

    private long newestRevision;
    private KeyRevisions newestKeys = KeyRevisions.NONE;
    private LocalKnowledge.StaleDcsSuspicion suspicion = LocalKnowledge.StaleDcsSuspicion.NONE;

    /// The revision of the DCS at the last check while it was stale.
    private long suspectRevision;

    /// Creates a detector that continues from the cluster record.
    ///
    /// @param newestRevision a revision that the DCS is known to have reached during a previous run
    ///     of the agent.
    StaleDcsWatch(long newestRevision) {
        this.newestRevision = newestRevision;
    }

    LocalKnowledge.StaleDcsSuspicion suspicion() {
        return suspicion;
    }

    long newestRevision() {
        return newestRevision;
    }

    /// Checks the state that was just read from the DCS.
    ///
    /// @param leads whether this member is the leader and its write deadline has not passed.
    /// @return whether the DCS has just been accepted in place of the cluster record. That happens
    ///     when a leader has run on this DCS for at least one `ttl`, because the members or an
    ///     operator have then made its state authoritative.
    boolean check(
            ClusterView view,
            @Nullable ClusterRecord record,
            boolean leads,
            LeaseTiming timing,
            Monotonic now) {
        boolean isDone = view.initialization() instanceof Initialization.Done;
        boolean isNew = record == null || record.system() == null;
        if (isDone && !isOfRecord(view, record)) {
            // This is the first cluster that this member sees, or a different cluster, so the
            // earlier revisions no longer apply.
            forget();
        }
        StaleDcsCheck kind = StaleDcsCheck.of(view, record, hasRegressed(view));
        if (kind == StaleDcsCheck.NONE && suspicion.since() != null) {
            // Revisions catch up and keys are rewritten over time, which does not prove that the
            // DCS is current again.
            boolean begins = view.initialization() instanceof Initialization.InProgress;
            if (isNew || begins) {
                kind = suspicion.kind();
            } else if (isOfRecord(view, record)) {
                kind = StaleDcsCheck.OUTDATED;
            }
        }
        if (kind == StaleDcsCheck.REMOVED && suspicion.kind() == StaleDcsCheck.WIPED) {
            kind = StaleDcsCheck.WIPED;
        }
        if (kind == StaleDcsCheck.NONE) {
            suspicion = LocalKnowledge.StaleDcsSuspicion.NONE;
            note(view);
            return false;
        }
        Monotonic since = suspicion.since();
        long stale = isWrittenSince(kind, view, record) ? 0 : view.revision();
        // The revision of a DCS that is already stale decreases only if the DCS is restored again.
        boolean again = since != null && view.revision() < suspectRevision;
        suspectRevision = view.revision();
        if (since == null || again) {
            suspicion =
                    new LocalKnowledge.StaleDcsSuspicion(
                            kind, now, stale, leads, false, newest(suspicion.heard(), view));
            return false;
        }
        boolean settled =
                kind == StaleDcsCheck.OUTDATED
                        && record != null
                        && isLed(view, record)
                        && now.isAtOrAfter(since.plus(timeout(view, record, timing)));
        if (settled) {
            forget();
            note(view);
        }
        boolean ledThrough = suspicion.ledThrough() && leads;
        boolean hasRewrittenLock =
                ledThrough && view.leader() != null && !suspicion.isLeaderStale(view);
        suspicion =
                settled
                        ? LocalKnowledge.StaleDcsSuspicion.NONE
                        : new LocalKnowledge.StaleDcsSuspicion(
                                kind,
                                since,
                                suspicion.staleRevision(),
                                ledThrough,
                                suspicion.ownsNewLock() || hasRewrittenLock,
                                newest(suspicion.heard(), view));
        return settled;
    }

    /// Returns whether the keys that the DCS holds at the first check were written after it lost
    /// the cluster's state. A DCS that was restored from a moment when that state had been deleted
    /// names an outdated leader, whereas a wiped DCS is repaired by the last leader.
    private boolean isWrittenSince(
            StaleDcsCheck kind, ClusterView view, @Nullable ClusterRecord record) {
        if (kind != StaleDcsCheck.WIPED) {
            return kind == StaleDcsCheck.REMOVED;
        }
        MemberName last = record == null ? null : record.leader();
        boolean repaired =
                last != null
                        && (view.leader() == null
                                ? view.sync() != null && view.sync().isLeader(last)
                                : view.leader().name().equals(last));
        // If the DCS holds none of the leader's keys, anything else in it was written by an
        // operator.
        boolean isBare =
                view.leader() == null
                        && view.sync() == null
                        && view.historyRevision() == 0
                        && view.status().equals(ClusterStatus.EMPTY);
        return repaired || isBare || !hasRegressed(view);
    }

    /// Returns the latest timeline that was seen so far. A leader on a stale DCS begins a new
    /// timeline there, and no trace of it would remain if the DCS lost its state again.
    private static @Nullable Timeline newest(@Nullable Timeline heard, ClusterView view) {
        Timeline shown = view.history().current();
        Timeline claimed = view.claimedTimeline();
        if (claimed != null && claimed.isAfter(shown)) {
            shown = claimed;
        }
        return heard == null || shown.isAfter(heard) ? shown : heard;
    }

    /// Returns how long a leader must have run before the DCS is trusted again. A key that was
    /// restored with its lease survives for one `ttl` without any renewal, for another `ttl` if
    /// etcd elects a new leader, and briefly after that until etcd notices the expiry. Only a key
    /// that lasts longer has a live holder.
    private Duration timeout(ClusterView view, ClusterRecord record, LeaseTiming timing) {
        Duration ttl = record.longerTtl(timing.ttl());
        return suspicion.isLeaderStale(view) ? ttl.multipliedBy(2).plus(EXPIRY) : ttl;
    }

    private void forget() {
        newestRevision = 0;
        newestKeys = KeyRevisions.NONE;
        suspicion = LocalKnowledge.StaleDcsSuspicion.NONE;
    }

    private static boolean isOfRecord(ClusterView view, @Nullable ClusterRecord record) {
        return record != null
                && view.initialization() instanceof Initialization.Done(SystemIdentifier system)
                && system.equals(record.system());
    }

    /// The modification revisions of the keys that are rewritten regularly. The revision of an
    /// absent key is zero.
    private record KeyRevisions(long leader, long sync, long history) {

        static final KeyRevisions NONE = new KeyRevisions(0, 0, 0);

        static KeyRevisions of(ClusterView view) {
            return new KeyRevisions(
                    view.leader() == null ? 0 : view.leader().modRevision(),
                    view.syncRevision(),
                    view.historyRevision());
        }

        KeyRevisions newest(KeyRevisions other) {
            return new KeyRevisions(
                    Math.max(leader, other.leader),
                    Math.max(sync, other.sync),
                    Math.max(history, other.history));
        }

        boolean isBehind(KeyRevisions other) {
            return isBehind(leader, other.leader)
                    || isBehind(sync, other.sync)
                    || isBehind(history, other.history);
        }

        private static boolean isBehind(long now, long before) {
            return now > 0 && now < before;
        }
    }

    private void note(ClusterView view) {
        newestRevision = Math.max(newestRevision, view.revision());
        newestKeys = newestKeys.newest(KeyRevisions.of(view));
    }

    /// Returns whether a revision has regressed. Individual keys are checked too, because the
    /// revision of the DCS as a whole catches up sooner or later.
    private boolean hasRegressed(ClusterView view) {
        return view.revision() < newestRevision || KeyRevisions.of(view).isBehind(newestKeys);
    }

    /// Returns whether the cluster has a real, running leader. A restored leader key together with
    /// a restored member record also looks like a leader, so the timeline is checked as well.
    private boolean isLed(ClusterView view, ClusterRecord record) {
        Member leader = view.leaderMember();
        if (leader == null || !leader.role().isLeading() || leader.state() != MemberState.RUNNING) {
            return false;
        }
        if (leader.timeline() != null && view.history().current().isBefore(leader.timeline())) {
            // The leader has not published its timeline history yet, and the next promotion must
            // not reuse one of those timelines.
            return false;
        }
        boolean isOnRecordedLine =
                leader.timeline() != null && !leader.timeline().isBefore(record.timeline());
        // A standby cluster that is rewound against its source may continue on a lower timeline.
        boolean followsSource = leader.role() == MemberRole.STANDBY_LEADER && leader.isStreaming();
        return isOnRecordedLine || followsSource || !suspicion.isLeaderStale(view);
    }

    /// Records the latest timeline that the other members reported while the DCS is stale.
    void heard(List<PeerReport> peers) {
        if (suspicion.since() == null) {
            return;
        }
        Timeline newest = suspicion.heard();
        for (PeerReport peer : peers) {
            if (peer instanceof PeerReport.Answered answered
                    && answered.timeline() != null
                    && (newest == null || answered.timeline().isAfter(newest))) {
                newest = answered.timeline();
            }
        }
        suspicion = suspicion.withHeard(newest);
    }

    /// Records that the rules have let this member request the leader lock.
    void requestsLock() {
        if (suspicion.since() != null) {
            suspicion = suspicion.withOwnsNewLock(true);
        }
    }

    /// Returns the view without a stale `sync` key or a stale failover request. Keys that a leader
    /// or an operator wrote after the DCS was found to be stale are kept.
    ClusterView trusted(ClusterView view) {
        ClusterView trusted = view;
        if (suspicion.isStale(view.syncRevision())) {
            trusted = trusted.withSync(null);
        }
        FailoverRequest request = view.failover();
        if (request != null && suspicion.isStale(request.revision())) {
            trusted = trusted.withFailover(null);
        }
        return trusted;
    }
}
