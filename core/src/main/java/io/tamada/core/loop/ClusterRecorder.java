package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.decision.LocalKnowledge;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failover.StaleDcsCheck;
import io.tamada.core.failover.SyncRace;
import io.tamada.core.failsafe.FailsafeState;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Maintains this member's cluster record on disk, and the conditions under which the member
/// acknowledges a leader in failsafe mode. An acknowledgement is given only under a record that is
/// already durable, so that the next run of this agent knows that it may be bound by one.
final class ClusterRecorder {

    private static final Duration POSITION_SAVE_INTERVAL = Duration.ofMinutes(1);

    /// A member stays in the record for this long after it has disappeared from a cluster that has
    /// a leader. After a DCS outage, the members reappear one by one, and the leader may be the
    /// first.
    private static final Duration ABSENT_RETENTION = Duration.ofMinutes(5);

    private final DcsOutagePorts ports;
    private final @Nullable Monotonic barredUntil;
    private @Nullable ClusterRecord record;
    private final StaleDcsWatch staleDcs;
    private @Nullable Monotonic growthKeptAt;

    /// Since when each member has been absent from a cluster that has a leader.
    private final SortedMap<String, Monotonic> absentSince = new TreeMap<>();

    private @Nullable ClusterConfig lastConfig;
    private final @Nullable ClusterConfig configInData;

    ClusterRecorder(DcsOutagePorts ports, Monotonic startedAt) {
        this.ports = ports;
        ClusterRecord earlier = ports.records().earlier();
        record = earlier;
        if (earlier != null && earlier.failsafe().released()) {
            // The mark of a clean shutdown is removed, because this run may give acknowledgements
            // again.
            record =
                    earlier.withFailsafe(
                            new ClusterRecord.RecordedFailsafe(
                                    earlier.failsafe().on(), earlier.failsafe().ttl()));
            ports.records().keep(record);
        }
        staleDcs = new StaleDcsWatch(earlier == null ? 0 : earlier.revision());
        lastConfig =
                earlier == null || earlier.configJson() == null
                        ? null
                        : ports.reader().apply(earlier.configJson());
        String kept = ports.records().configInData();
        configInData = kept == null ? null : ports.reader().apply(kept);
        barredUntil =
                earlier != null && earlier.failsafe().mayBind()
                        ? startedAt.plus(earlier.failsafe().ttl())
                        : null;
        ports.failsafeState().update(terms(null, null));
    }

    /// Returns the instant until which an acknowledgement by a previous run of this agent may be
    /// active, or null if there can be none.
    @Nullable Monotonic barredUntil() {
        return barredUntil;
    }

    @Nullable ClusterRecord record() {
        return record;
    }

    /// Records whether the leader lock is pinned. A change is requested only after the previous one
    /// has reached the disk. Otherwise, a write that is still in progress could undo it unnoticed.
    ///
    /// @return whether the disk has this value, and keeps it.
    boolean recordPinned(boolean wanted) {
        if (record == null) {
            return !wanted;
        }
        ClusterRecord durable = ports.records().durable();
        if (record.pinned() != (durable != null && durable.pinned())) {
            return false;
        }
        if (record.pinned() == wanted) {
            return true;
        }
        record = record.withPinned(wanted);
        ports.records().keep(record);
        return false;
    }

    /// Stops giving failsafe acknowledgements when the agent exits cleanly. If none is active, that
    /// is recorded, so that the next run of the agent need not wait.
    void release(Monotonic now) {
        ports.failsafeState().update(FailsafeState.AcknowledgementTerms.OFF);
        boolean bound =
                ports.failsafeState().acknowledgement(now) != null
                        || (barredUntil != null && now.isBefore(barredUntil));
        if (record != null && record.failsafe().on() && !bound) {
            record =
                    record.withFailsafe(
                            new ClusterRecord.RecordedFailsafe(
                                    true, record.failsafe().ttl(), true));
            ports.records().keep(record);
        }
    }

    /// Returns whether a member disappeared while there was a leader and has been absent for at
    /// least one `ttl`. A leader race need not wait for its response, unless the DCS is stale.
    boolean isGone(String name, Duration ttl, Monotonic now) {
        Monotonic since = absentSince.get(name);
        return suspicion().since() == null && since != null && now.isAtOrAfter(since.plus(ttl));
    }

    /// Records the timelines that the other members reported.
    void heard(List<PeerReport> peers) {
        staleDcs.heard(peers);
    }

    /// Records that the rules have let this member request the leader lock.
    void requestsLock() {
        staleDcs.requestsLock();
    }

    LocalKnowledge.StaleDcsSuspicion suspicion() {
        return staleDcs.suspicion();
    }

    /// Returns the last known configuration of the cluster to which the local data belongs, for use
    /// when the DCS has lost it. Returns null if none is known.
    @Nullable ClusterConfig lostConfig(DataDirectory directory) {
        return record != null
                        && record.system() != null
                        && directory instanceof DataDirectory.Ready data
                        && record.system().equals(data.control().system())
                ? lastConfig
                : null;
    }

    /// Returns the configuration that was in the data directory when this agent started. It is used
    /// if there is no better source.
    @Nullable ClusterConfig configInData() {
        return configInData;
    }

    /// Checks whether the DCS is stale, and returns its state without the keys that cannot be
    /// trusted.
    ///
    /// @param leads whether this member is the leader and its write deadline has not passed.
    ClusterView trusted(ClusterView fresh, boolean leads, LeaseTiming timing, Monotonic now) {
        if (staleDcs.check(fresh, record, leads, timing, now) && record != null) {
            record =
                    record.with()
                            .timeline(fresh.history().current())
                            .revision(fresh.revision())
                            .leaderState(record.leaderState().withTimeline(record.timeline()))
                            .build();
            ports.records().keep(record);
        } else if (staleDcs.suspicion().since() != null
                && staleDcs.suspicion().kind() != StaleDcsCheck.REMOVED
                && record != null
                && record.system() != null
                && record.revision() != ClusterRecord.REVISION_REGRESSED) {
            // The next run of the agent must also treat the DCS as stale. It could trust the later
            // writes only if it knew that the DCS is still the same, but the DCS may have been
            // restored again by then.
            record = record.withRevision(ClusterRecord.REVISION_REGRESSED);
            ports.records().keep(record);
        }
        if (fresh.config() != null && fresh.initialization() instanceof Initialization.Done) {
            lastConfig = fresh.config();
        }
        return staleDcs.trusted(fresh);
    }

    /// Returns whether the values that grow constantly, the revision and the WAL position, are due
    /// to be recorded. They are recorded only periodically, because each update is a synchronous
    /// disk write.
    private boolean isGrowthDue(@Nullable ClusterRecord old, Monotonic now) {
        if (old != null
                && growthKeptAt != null
                && now.isBefore(growthKeptAt.plus(POSITION_SAVE_INTERVAL))) {
            return false;
        }
        growthKeptAt = now;
        return true;
    }

    /// Returns what to record of the leader's published state. Its WAL position is recorded
    /// periodically while it is the leader, and immediately when it is gone, because a leader race
    /// may need the position from then on.
    private static ClusterRecord.LastLeaderState leaderState(
            ClusterView view, @Nullable ClusterRecord old, ClusterConfig config, boolean growth) {
        ClusterRecord.LastLeaderState before =
                old == null ? ClusterRecord.LastLeaderState.EMPTY : old.leaderState();
        LeaderKey leader = view.leader();
        boolean goesOn =
                old != null
                        && leader != null
                        && leader.name().equals(old.leader())
                        && !view.history().current().isAfter(old.timeline());
        boolean known = !before.optime().equals(Lsn.ZERO);
        Lsn optime = view.status().optime();
        SyncState sync = view.sync() == null ? before.sync() : view.sync();
        return new ClusterRecord.LastLeaderState(
                        optime.equals(Lsn.ZERO) || (known && goesOn && !growth)
                                ? before.optime()
                                : optime,
                        SyncRace.isWanted(config, view) ? sync : null,
                        before.highestTimeline())
                .withTimeline(mayBeTaken(view));
    }

    /// Returns the highest timeline number that may be in use. A Tamada agent claims a number
    /// before it promotes, but a Patroni agent may crash after its promotion and before it
    /// publishes the new timeline.
    private static Timeline mayBeTaken(ClusterView view) {
        Timeline current = view.history().current();
        Member leader = view.leaderMember();
        return leader == null || leader.isTamada() ? current : new Timeline(current.id() + 1);
    }

    /// Updates the cluster record and the conditions for failsafe acknowledgements.
    ///
    /// @param view the state that was just read from the DCS; null if the DCS is unreachable.
    void observed(
            @Nullable ClusterView view,
            @Nullable ClusterView lastView,
            MemberProfile self,
            ClusterConfig config,
            LeaseTiming timing,
            Monotonic now) {
        if (view != null) {
            ClusterRecord next = next(view, self, config, timing, now);
            if (next != null && record != null) {
                next = next.withPinned(record.pinned());
            }
            if (next != null && !next.equals(record)) {
                record = next;
                ports.records().keep(next);
            }
        }
        ports.failsafeState().update(terms(view, lastView));
    }

    private FailsafeState.AcknowledgementTerms terms(
            @Nullable ClusterView view, @Nullable ClusterView lastView) {
        ClusterRecord durable = ports.records().durable();
        boolean on =
                record != null
                        && record.failsafe().mayBind()
                        && durable != null
                        && durable.failsafe().mayBind();
        Duration ttl = on && durable != null ? durable.failsafe().ttl() : null;
        MemberName leader = view == null || view.leader() == null ? null : view.leader().name();
        return new FailsafeState.AcknowledgementTerms(
                ttl, leader, FailsafeCoordinator.known(lastView, record));
    }

    /// Returns the updated record, or null if the record is to stay unchanged. The record of a
    /// cluster is kept while the DCS is stale or no longer shows that cluster.
    private @Nullable ClusterRecord next(
            ClusterView view,
            MemberProfile self,
            ClusterConfig config,
            LeaseTiming timing,
            Monotonic now) {
        if (staleDcs.suspicion().since() != null) {
            return null;
        }
        if (!(view.initialization() instanceof Initialization.Done(SystemIdentifier system))) {
            return record == null || record.system() == null ? seen(view, self, timing) : null;
        }
        ClusterRecord old = record != null && system.equals(record.system()) ? record : null;
        Timeline timeline = view.history().current();
        SortedMap<String, String> members = new TreeMap<>();
        MemberName leader = old == null ? null : old.leader();
        String leaderConnUrl = old == null ? null : old.leaderConnUrl();
        if (view.leader() != null) {
            Member published = view.leaderMember();
            if (published != null) {
                leaderConnUrl = published.connUrl();
            } else if (!view.leader().name().equals(leader)) {
                leaderConnUrl = null;
            }
            leader = view.leader().name();
            for (Member member : view.members()) {
                members.put(member.name().value(), member.apiUrl());
                absentSince.remove(member.name().value());
            }
            if (old != null) {
                old.members()
                        .forEach((name, url) -> {
                            if (members.containsKey(name) || view.hasLeft(name)) {
                                return;
                            }
                            Monotonic at = absentSince.computeIfAbsent(name, _ -> now);
                            if (now.isBefore(at.plus(ABSENT_RETENTION))) {
                                members.put(name, url);
                            }
                        });
            }
        } else if (old != null) {
            // Agents that cannot reach the DCS lose their member keys too, but they are still
            // members.
            members.putAll(old.members());
            view.members().forEach(member -> absentSince.remove(member.name().value()));
        }
        members.put(self.name().value(), self.apiUrl());
        if (old != null && old.timeline().isAfter(timeline)) {
            timeline = old.timeline();
        }
        String configJson =
                view.config() == null
                        ? (old == null ? null : old.configJson())
                        : view.config().json();
        boolean growth = isGrowthDue(old, now);
        return new ClusterRecord(
                system,
                members,
                leader,
                leaderConnUrl,
                timeline,
                old == null || growth ? staleDcs.newestRevision() : old.revision(),
                configJson,
                failsafe(old, config, timing, now),
                leaderState(view, old, config, growth));
    }

    /// Returns the record that is kept before a cluster exists. Any member that was seen may have
    /// bootstrapped a cluster, which the DCS would not show if it has been wiped since.
    private ClusterRecord seen(ClusterView view, MemberProfile self, LeaseTiming timing) {
        SortedMap<String, String> members = new TreeMap<>();
        if (record != null) {
            members.putAll(record.members());
        }
        for (Member member : view.members()) {
            members.put(member.name().value(), member.apiUrl());
        }
        members.put(self.name().value(), self.apiUrl());
        return new ClusterRecord(
                null,
                members,
                null,
                null,
                Timeline.FIRST,
                staleDcs.newestRevision(),
                null,
                new ClusterRecord.RecordedFailsafe(false, timing.ttl()),
                ClusterRecord.LastLeaderState.EMPTY);
    }

    /// Returns the failsafe part of the record. While an acknowledgement is active, the recorded
    /// mode stays on and the recorded `ttl` is not shortened, because the next run of the agent
    /// must honor the acknowledgement.
    private ClusterRecord.RecordedFailsafe failsafe(
            @Nullable ClusterRecord old, ClusterConfig config, LeaseTiming timing, Monotonic now) {
        boolean promised = ports.failsafeState().acknowledgement(now) != null;
        Duration ttl = timing.ttl();
        if (promised && old != null && old.failsafe().ttl().compareTo(ttl) > 0) {
            ttl = old.failsafe().ttl();
        }
        return new ClusterRecord.RecordedFailsafe(config.failsafeMode() || promised, ttl);
    }
}
