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
import io.tamada.core.failover.StaleStoreCheck;
import io.tamada.core.failsafe.FailsafeBoard;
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

/// Keeps this member's own record of its cluster, and with it the terms of its consent to others:
/// consent is given only under a record that is on the disk, so that the next life of this agent
/// knows of it.
final class RecordKeeper {

    private static final Duration GROWTH_KEPT_EVERY = Duration.ofMinutes(1);

    /// So long a member may be away from a cluster that is led before it counts no more: after an
    /// outage of the store the members come back to it one by one, the leader perhaps first.
    private static final Duration ABSENT_KEPT_FOR = Duration.ofMinutes(5);

    private final StoreLossPorts ports;
    private final @Nullable Monotonic barredUntil;
    private @Nullable ClusterRecord record;
    private final StaleStoreWatch doubts;
    private @Nullable Monotonic growthKeptAt;

    /// Since when a member has been away from a cluster that is led.
    private final SortedMap<String, Monotonic> awaySince = new TreeMap<>();
    private @Nullable ClusterConfig lastConfig;
    private final @Nullable ClusterConfig configInData;

    RecordKeeper(StoreLossPorts ports, Monotonic startedAt) {
        this.ports = ports;
        ClusterRecord earlier = ports.records().earlier();
        record = earlier;
        if (earlier != null && earlier.failsafe().released()) {
            // From here on consent can be given again.
            record =
                    earlier.withFailsafe(
                            new ClusterRecord.Failsafe(
                                    earlier.failsafe().on(), earlier.failsafe().ttl()));
            ports.records().keep(record);
        }
        doubts = new StaleStoreWatch(earlier == null ? 0 : earlier.revision());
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
        ports.board().update(terms(null, null));
    }

    /// Before this instant an earlier life of this agent may have a consent in force; null when it
    /// has none.
    @Nullable Monotonic barredUntil() {
        return barredUntil;
    }

    @Nullable ClusterRecord record() {
        return record;
    }

    /// The agent ends in order: no consent is given any more, and when none is in force the next
    /// life is to know that it need not wait.
    void release(Monotonic now) {
        ports.board().update(FailsafeBoard.Terms.OFF);
        boolean bound =
                ports.board().promise(now) != null
                        || (barredUntil != null && now.isBefore(barredUntil));
        if (record != null && record.failsafe().on() && !bound) {
            record =
                    record.withFailsafe(
                            new ClusterRecord.Failsafe(true, record.failsafe().ttl(), true));
            ports.records().keep(record);
        }
    }

    /// Whether a member had been gone for a ttl when there last was a leader. A race need not wait
    /// for its answer, unless the store is doubted.
    boolean isGone(String name, Duration ttl, Monotonic now) {
        Monotonic since = awaySince.get(name);
        return doubt().since() == null && since != null && now.isAtOrAfter(since.plus(ttl));
    }

    /// What the others have told of themselves.
    void heard(List<PeerReport> peers) {
        doubts.heard(peers);
    }

    LocalKnowledge.Doubt doubt() {
        return doubts.doubt();
    }

    /// The configuration of the cluster whose data are here, for a store that has lost it; null
    /// when none is known.
    @Nullable ClusterConfig lostConfig(DataDirectory directory) {
        return record != null
                        && record.system() != null
                        && directory instanceof DataDirectory.Ready data
                        && record.system().equals(data.control().system())
                ? lastConfig
                : null;
    }

    /// What lay in the data directory when this agent began, for those who have no better source.
    @Nullable ClusterConfig configInData() {
        return configInData;
    }

    /// What the store has said, less what is not to be believed.
    ///
    /// @param leads whether this member leads, within its deadline.
    ClusterView trusted(ClusterView fresh, boolean leads, LeaseTiming timing, Monotonic now) {
        if (doubts.look(fresh, record, leads, timing, now) && record != null) {
            record =
                    record.with()
                            .timeline(fresh.history().current())
                            .revision(fresh.revision())
                            .said(record.said().taking(record.timeline()))
                            .build();
            ports.records().keep(record);
        } else if (doubts.doubt().since() != null
                && doubts.doubt().kind() != StaleStoreCheck.REMOVED
                && record != null
                && record.system() != null
                && record.revision() != ClusterRecord.GONE_BACK) {
            // What was written to this store since would count for the next agent, if it could tell
            // that it is the same one: it may have been restored once more by then.
            record = record.withRevision(ClusterRecord.GONE_BACK);
            ports.records().keep(record);
        }
        if (fresh.config() != null && fresh.initialization() instanceof Initialization.Done) {
            lastConfig = fresh.config();
        }
        return doubts.trusted(fresh);
    }

    /// What grows all the time is recorded now and then: each record is a synchronous write.
    private boolean isGrowthDue(@Nullable ClusterRecord old, Monotonic now) {
        if (old != null
                && growthKeptAt != null
                && now.isBefore(growthKeptAt.plus(GROWTH_KEPT_EVERY))) {
            return false;
        }
        growthKeptAt = now;
        return true;
    }

    /// The position that a leader tells is kept now and then while it leads, and at once when it is
    /// gone: from then on somebody may need it.
    private static ClusterRecord.Said said(
            ClusterView view, @Nullable ClusterRecord old, ClusterConfig config, boolean growth) {
        ClusterRecord.Said before = old == null ? ClusterRecord.Said.NOTHING : old.said();
        LeaderKey leader = view.leader();
        boolean goesOn =
                old != null
                        && leader != null
                        && leader.name().equals(old.leader())
                        && !view.history().current().isAfter(old.timeline());
        boolean known = !before.optime().equals(Lsn.ZERO);
        Lsn optime = view.status().optime();
        SyncState sync = view.sync() == null ? before.sync() : view.sync();
        return new ClusterRecord.Said(
                        optime.equals(Lsn.ZERO) || (known && goesOn && !growth)
                                ? before.optime()
                                : optime,
                        config.synchronous().isOn() ? sync : null,
                        before.taken())
                .taking(mayBeTaken(view));
    }

    /// A Tamada claims the number of a timeline before it begins it. A Patroni that is promoted may
    /// die before it tells.
    private static Timeline mayBeTaken(ClusterView view) {
        Timeline current = view.history().current();
        Member leader = view.leaderMember();
        return leader == null || leader.isTamada() ? current : new Timeline(current.id() + 1);
    }

    /// @param view what the store has just said; null when it does not answer.
    void observed(
            @Nullable ClusterView view,
            @Nullable ClusterView lastView,
            MemberProfile self,
            ClusterConfig config,
            LeaseTiming timing,
            Monotonic now) {
        if (view != null) {
            ClusterRecord next = next(view, self, config, timing, now);
            if (next != null && !next.equals(record)) {
                record = next;
                ports.records().keep(next);
            }
        }
        ports.board().update(terms(view, lastView));
    }

    private FailsafeBoard.Terms terms(@Nullable ClusterView view, @Nullable ClusterView lastView) {
        ClusterRecord durable = ports.records().durable();
        boolean on =
                record != null
                        && record.failsafe().mayBind()
                        && durable != null
                        && durable.failsafe().mayBind();
        Duration ttl = on && durable != null ? durable.failsafe().ttl() : null;
        MemberName leader = view == null || view.leader() == null ? null : view.leader().name();
        return new FailsafeBoard.Terms(ttl, leader, Failsafe.known(lastView, record));
    }

    /// Null when there is nothing to record: a cluster that does not exist (any more) leaves what
    /// is recorded of it.
    private @Nullable ClusterRecord next(
            ClusterView view,
            MemberProfile self,
            ClusterConfig config,
            LeaseTiming timing,
            Monotonic now) {
        if (doubts.doubt().since() != null) {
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
                awaySince.remove(member.name().value());
            }
            if (old != null) {
                old.members()
                        .forEach(
                                (name, url) -> {
                                    if (members.containsKey(name) || view.hasLeft(name)) {
                                        return;
                                    }
                                    Monotonic at = awaySince.computeIfAbsent(name, _ -> now);
                                    if (now.isBefore(at.plus(ABSENT_KEPT_FOR))) {
                                        members.put(name, url);
                                    }
                                });
            }
        } else if (old != null) {
            // Agents that lose the store lose their keys as well; they are members all the same.
            members.putAll(old.members());
            view.members().forEach(member -> awaySince.remove(member.name().value()));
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
                old == null || growth ? doubts.newestRevision() : old.revision(),
                configJson,
                failsafe(old, config, timing, now),
                said(view, old, config, growth));
    }

    /// Before there is a cluster: whoever has been seen may have begun one, which a store that has
    /// been emptied since would not show.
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
                doubts.newestRevision(),
                null,
                new ClusterRecord.Failsafe(false, timing.ttl()),
                ClusterRecord.Said.NOTHING);
    }

    /// While a consent is in force, what the next life must know of it is not taken back.
    private ClusterRecord.Failsafe failsafe(
            @Nullable ClusterRecord old, ClusterConfig config, LeaseTiming timing, Monotonic now) {
        boolean promised = ports.board().promise(now) != null;
        Duration ttl = timing.ttl();
        if (promised && old != null && old.failsafe().ttl().compareTo(ttl) > 0) {
            ttl = old.failsafe().ttl();
        }
        return new ClusterRecord.Failsafe(config.failsafeMode() || promised, ttl);
    }
}
