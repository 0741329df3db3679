package io.tamada.features.observability.events;

import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.TermCauses;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.TimeSource;
import io.tamada.dcs.DeadLeaderRelease;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.platform.runtime.IsoTimestamp;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Records each term of this member as the leader in etcd, so that any surviving member can explain
/// a change of leader. A new leader records how its term began, and the former leader, if it still
/// can, records why its term ended.
///
/// One thread passes in the snapshots, which never waits for etcd. Another one calls [#flush].
public final class LeaderTerms {

    public static final String GUARD_FIRED =
            "the guard stopped PostgreSQL because the agent did not renew the write deadline";

    static final int KEPT = 50;

    private static final Duration READ_INTERVAL = Duration.ofSeconds(5);
    private static final int ATTEMPTS_PER_FLUSH = 3;
    private static final int WAITING_LIMIT = 8;

    /// The terms in etcd.
    interface LeaderTermStore {
        PatroniControlStore.@Nullable StoredTerms read();

        WriteResult write(List<LeaderTerm> terms, long seenRevision, long epoch);
    }

    record EtcdTerms(PatroniControlStore etcd) implements LeaderTermStore {
        @Override
        public PatroniControlStore.@Nullable StoredTerms read() {
            return etcd.leaderTerms(HistoryPublisher.TIMEOUT);
        }

        @Override
        public WriteResult write(List<LeaderTerm> terms, long seenRevision, long epoch) {
            return etcd.writeLeaderTerms(terms, seenRevision, epoch, HistoryPublisher.TIMEOUT);
        }
    }

    private final MemberName self;
    private final LeaderTermStore store;
    private final TermCauseTracker causes = new TermCauseTracker();
    private final PendingWrites waiting;
    private final AtomicBoolean readWanted = new AtomicBoolean(true);
    private volatile List<LeaderTerm> known = List.of();
    private @Nullable LeaderTerm own;
    private @Nullable LeaderTerm lastOwn;
    private @Nullable Instant fencedAt;
    private @Nullable Instant readAt;

    LeaderTerms(MemberName self, LeaderTermStore store, TimeSource clock) {
        this.waiting = new PendingWrites(WAITING_LIMIT, clock);
        this.self = self;
        this.store = store;
    }

    /// The terms as they were last read, the newest last.
    List<LeaderTerm> known() {
        return known;
    }

    void observed(Snapshot snapshot, Instant at) {
        LeaderKey key = snapshot.view() == null ? null : snapshot.view().leader();
        switch (snapshot.lease()) {
            case LeaderLease.Held _ -> {
                if (key != null) {
                    leads(key.createRevision(), timeline(snapshot), at);
                }
            }
            case LeaderLease.Unconfirmed _ -> {
                // The term continues until the lease is known to be lost.
            }
            case LeaderLease.Vacant _,
                    LeaderLease.HeldByOther _,
                    LeaderLease.PreviousRun _,
                    LeaderLease.Unknown _ ->
                    ends(causes.end(snapshot, at));
        }
        causes.observed(snapshot);
        fencedAt(snapshot.lease(), key);
        List<LeaderTerm> seen = known;
        boolean isNew =
                key != null && (seen.isEmpty() || seen.getLast().epoch() != key.createRevision());
        if (isNew && (readAt == null || readAt.plus(READ_INTERVAL).isBefore(at))) {
            readAt = at;
            readWanted.set(true);
        }
    }

    /// The guard has fenced the server at this time.
    void guardFired(Instant at) {
        fencedAt = at;
    }

    /// Ends the term of an agent that is exiting, if the agent has decided to step down.
    void exiting(Instant at) {
        ends(causes.endAtExit(at));
    }

    /// If the guard has fenced the server during a term, the term ended at that time and for that
    /// reason. This replaces whatever the agent noticed when it resumed.
    private void fencedAt(LeaderLease lease, @Nullable LeaderKey key) {
        Instant at = fencedAt;
        if (at == null) {
            return;
        }
        switch (lease) {
            case LeaderLease.Held _ -> fencedAt = null;
            case LeaderLease.Vacant _, LeaderLease.HeldByOther _ -> {
                // The field is read once, because another thread may replace it.
                List<LeaderTerm> all = known;
                LeaderTerm term = lastOwn == null ? lastOf(all) : lastOwn;
                if (term == null && all.isEmpty()) {
                    // The stored terms have not been read yet.
                    return;
                }
                fencedAt = null;
                if (term != null
                        && (key == null || key.createRevision() != term.epoch())
                        && wasOn(term, at)) {
                    enqueue(
                            term.withEnded(
                                    new LeaderTerm.Transition(
                                            IsoTimestamp.utc(at),
                                            DeadLeaderRelease.GUARD,
                                            GUARD_FIRED,
                                            "")));
                }
            }
            case LeaderLease.Unconfirmed _, LeaderLease.PreviousRun _, LeaderLease.Unknown _ -> {
                // A later read of etcd will show whether the term has ended.
            }
        }
    }

    private @Nullable LeaderTerm lastOf(List<LeaderTerm> all) {
        return all.reversed().stream()
                .filter(term -> term.leader().equals(self))
                .findFirst()
                .orElse(null);
    }

    private static boolean wasOn(LeaderTerm term, Instant at) {
        LeaderTerm.Transition ended = term.ended();
        try {
            return !at.isBefore(Instant.parse(term.began().at()))
                    && (ended == null
                            || (!ended.rule().equals(DeadLeaderRelease.GUARD)
                                    && !at.isAfter(Instant.parse(ended.at()))));
        } catch (DateTimeException _) {
            return false;
        }
    }

    private static int timeline(Snapshot snapshot) {
        if (snapshot.postgres().isPrimary() && snapshot.postgres().status() != null) {
            return snapshot.postgres().status().timeline().id();
        }
        return snapshot.view() == null ? 0 : snapshot.view().history().current().id();
    }

    private void leads(long epoch, int timeline, Instant at) {
        LeaderTerm before = own;
        if (before == null || before.epoch() != epoch) {
            own = new LeaderTerm(self, epoch, timeline, causes.start(at), null);
        } else if (before.timeline() < timeline) {
            own = new LeaderTerm(self, epoch, timeline, before.began(), null);
        }
        if (own != null && !own.equals(before)) {
            enqueue(own);
        }
    }

    private void ends(LeaderTerm.@Nullable Transition cause) {
        LeaderTerm term = own;
        if (term != null && cause != null) {
            own = null;
            lastOwn = term.withEnded(cause);
            enqueue(lastOwn);
        }
    }

    private void enqueue(LeaderTerm term) {
        waiting.add(() -> write(term));
    }

    /// Writes the queued terms in order, and reads the stored ones if they are out of date.
    ///
    /// @return false if a write has to be retried.
    synchronized boolean flush() {
        boolean complete = waiting.flush();
        if (readWanted.get()) {
            refresh();
        }
        return complete;
    }

    /// Reads from etcd why the term of this epoch ended. Returns null if no reason is recorded.
    synchronized LeaderTerm.@Nullable Transition endOf(long epoch) {
        refresh();
        return known.stream()
                .filter(term -> term.epoch() == epoch)
                .findFirst()
                .map(term -> TermCauses.withoutUnrelated(term).ended())
                .orElse(null);
    }

    private PatroniControlStore.@Nullable StoredTerms refresh() {
        readWanted.set(false);
        var terms = store.read();
        if (terms != null) {
            known = terms.all();
        }
        return terms;
    }

    /// Returns true if the term is stored, or can never be stored.
    private boolean write(LeaderTerm term) {
        long refusedAt = -1;
        for (int attempt = 0; attempt < ATTEMPTS_PER_FLUSH; attempt++) {
            var seen = refresh();
            if (seen == null) {
                return false;
            }
            List<LeaderTerm> next = with(seen.all(), term);
            if (next.equals(seen.all())) {
                return true;
            }
            switch (store.write(next, seen.revision(), term.ended() == null ? term.epoch() : 0)) {
                case WriteResult.Done _ -> {
                    known = next;
                    return true;
                }
                case WriteResult.Refused _ -> {
                    if (refusedAt == seen.revision()) {
                        // No other member has written in between, so the leader key is gone.
                        return true;
                    }
                    refusedAt = seen.revision();
                }
                case WriteResult.Unknown _ -> {
                    // The write may have been applied, which the next read will show.
                    return false;
                }
            }
        }
        return false;
    }

    /// Returns the list with this term added or updated. Only its own leader writes a term.
    static List<LeaderTerm> with(List<LeaderTerm> all, LeaderTerm term) {
        List<LeaderTerm> next = new ArrayList<>(all);
        for (int i = next.size() - 1; i >= 0; i--) {
            LeaderTerm other = next.get(i);
            if (other.epoch() == term.epoch() && other.leader().equals(term.leader())) {
                // A restarted agent that has adopted the key does not know how it was acquired.
                LeaderTerm.Transition began = other.began();
                next.set(
                        i,
                        new LeaderTerm(
                                term.leader(),
                                term.epoch(),
                                Math.max(other.timeline(), term.timeline()),
                                began,
                                term.ended()));
                return List.copyOf(next);
            }
        }
        next.add(term);
        // A member may write the end of its term after a later term has begun.
        next.sort(Comparator.comparingLong(LeaderTerm::epoch));
        return List.copyOf(next.subList(Math.max(0, next.size() - KEPT), next.size()));
    }
}
