package io.tamada.features.observability.events;

import io.tamada.command.LeaderHistory;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.decision.RuleId;
import io.tamada.core.decision.TermCauses;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.failover.LeaderChangeDetector;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.codec.ExportFilter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Derives events from the differences between the [PublishedState] and the current state of the
/// cluster. A problem is reported only if it persists, because every switchover causes problems for
/// a few seconds.
final class ClusterChangeDetector {

    static final Duration LASTING = Duration.ofSeconds(10);
    static final Duration REMOVED_AFTER = Duration.ofMinutes(30);

    /// A former leader that is still running records why it stepped down while its successor is
    /// being promoted.
    private static final Duration REASON_AWAITED = Duration.ofSeconds(2);

    /// This exceeds the size of a WAL segment, so that a segment switch is not reported as lag.
    static final long MIN_LAG_BYTES = 32L << 20;

    /// Reads the causes of changes from etcd. It is called only when something has changed.
    interface StoredCauseLookup {
        /// Returns why the term of this epoch ended, or null if its leader could not record that.
        LeaderTerm.@Nullable Transition endOf(long epoch);

        @Nullable ConfigChange lastConfigChange();
    }

    private final StoredCauseLookup causes;
    private final BinaryOperator<String> whyGone;
    private final Map<String, Monotonic> unhealthySince = new HashMap<>();

    ClusterChangeDetector(StoredCauseLookup causes, BinaryOperator<String> whyGone) {
        this.whyGone = whyGone;
        this.causes = causes;
    }

    /// Returns the log with the new events added, or an equal log if nothing has changed.
    EventLog apply(EventLog log, Snapshot snapshot, Takeover takeover, Instant at) {
        ClusterView view = snapshot.view();
        if (view == null
                || view.revision() < log.told().revision()
                || !(view.initialization() instanceof Initialization.Done)) {
            return log;
        }
        Comparison look = new Comparison(log, snapshot, view);
        if (look.leader(takeover)) {
            look.members();
            look.synchronous();
            look.config();
        }
        unhealthySince.keySet().retainAll(look.troubles);
        return look.published.equals(log.told())
                ? log
                : log.withTold(look.published.withRevision(view.revision())).plus(look.events, at);
    }

    /// Resets the timers of all problems, because this member is not recording changes now.
    void forget() {
        unhealthySince.clear();
    }

    private final class Comparison {
        private final EventLog log;
        private final Snapshot snapshot;
        private final ClusterView view;
        private final List<ClusterEvent> events = new ArrayList<>();
        private final Set<String> troubles = new HashSet<>();
        private PublishedState published;

        Comparison(EventLog log, Snapshot snapshot, ClusterView view) {
            this.log = log;
            this.snapshot = snapshot;
            this.view = view;
            this.published = log.told();
        }

        private boolean lasts(String problem, Duration time) {
            troubles.add(problem);
            return snapshot.at()
                    .isAtOrAfter(
                            unhealthySince.computeIfAbsent(problem, _ -> snapshot.at()).plus(time));
        }

        /// Records a change of leader. Returns false while the change is still in progress.
        boolean leader(Takeover takeover) {
            LeaderKey key = view.leader();
            if (key == null) {
                if (!published.leaderless() && lasts("no leader", LASTING)) {
                    published = published.withLeaderless(true);
                    events.add(leaderLost());
                }
                return published.leaderless();
            }
            String name = key.name().value();
            Member leader = view.leaderMember();
            boolean serves =
                    leader != null
                            && leader.role() == MemberRole.PRIMARY
                            && (takeover.open() != null
                                    || !(snapshot.lease() instanceof LeaderLease.Held));
            if (key.createRevision() != published.epoch()) {
                if (!serves && !lasts("promotion", LASTING)) {
                    return false;
                }
                LeaderTerm.Transition end = causes.endOf(published.epoch());
                if (end == null
                        && view.member(published.leader()) != null
                        && !lasts("reason", REASON_AWAITED)) {
                    return false;
                }
                newLeader(name, takeover, end);
                published =
                        published
                                .with()
                                .leader(name)
                                .epoch(key.createRevision())
                                .leaderless(false)
                                .build();
            }
            int timeline = leader == null || leader.timeline() == null ? 0 : leader.timeline().id();
            if (serves && timeline > published.timeline()) {
                if (published.timeline() != 0) {
                    events.add(
                            ClusterEvent.of(
                                    EventKind.PROMOTED,
                                    name,
                                    name + " is the primary on timeline " + timeline));
                }
                published = published.withTimeline(timeline);
            }
            return true;
        }

        /// This member's own decision is given only if it is about the election.
        private ClusterEvent leaderLost() {
            ClusterEvent event =
                    ClusterEvent.of(
                            EventKind.LEADER_LOST, published.leader(), "the cluster has no leader");
            RuleId rule = snapshot.decision().rule();
            var detector = new LeaderChangeDetector(view, LeaderChange.Evidence.none(0));
            Member self = snapshot.self();
            List<String> candidates = detector.candidates();
            // etcd does not show that the only candidate lacks WAL or votes, but that member knows
            // it.
            String reason =
                    self != null
                                    && snapshot.whyNot() != null
                                    && candidates.equals(List.of(self.name().value()))
                            ? "no member is eligible yet (%s: %s)"
                                    .formatted(self.name(), snapshot.whyNot())
                            : candidates.isEmpty()
                                    ? "no member is eligible yet (" + detector.obstacles() + ")"
                                    : LeaderChangeDetector.oneOf(candidates) + " can take over";
            return event.withRule(TermCauses.declinesLock(rule.code()) ? rule.code() : "")
                    .withReason(snapshot.config().pause() ? "the cluster is paused" : reason);
        }

        private void newLeader(
                String name, Takeover takeover, LeaderTerm.@Nullable Transition end) {
            String rule = takeover.wonBy() == null ? "" : takeover.wonBy().code();
            String before = published.leader();
            if (!before.isEmpty() && !before.equals(name)) {
                boolean asked = before.equals(takeover.askedOf());
                boolean deposed = takeover.wonBy() == RuleId.TAKEOVER_DEPOSES;
                boolean planned = end == null ? asked : TermCauses.isPlanned(end);
                // A member's key is on the same lease as the leader key.
                boolean ranOut = !deposed && end == null && !asked && view.member(before) == null;
                String reason =
                        ranOut
                                ? whyGone.apply(before, "the lease of " + before + " expired")
                                : before + " did not record why it lost the leader lock";
                if (deposed) {
                    reason =
                            whyGone.apply(
                                    before,
                                    before
                                            + " stopped answering heartbeats, and did not veto the takeover");
                } else if (end != null) {
                    reason = LeaderHistory.reason(end);
                }
                events.add(
                        ClusterEvent.of(
                                        planned ? EventKind.SWITCHOVER : EventKind.FAILOVER,
                                        name,
                                        "%s took over from %s".formatted(name, before))
                                .with()
                                .rule(rule)
                                .reason(reason)
                                .actor(
                                        asked || takeover.wonBy() == RuleId.REQUESTED_TAKES_OVER
                                                ? requester()
                                                : "")
                                .phases(
                                        takeover.phases(
                                                snapshot.timing().ttl(),
                                                ranOut
                                                        || (end != null
                                                                && end.message()
                                                                        .equals(
                                                                                TermCauses
                                                                                        .LEASE_EXPIRED))))
                                .build());
            }
            events.add(
                    ClusterEvent.of(
                                    EventKind.LEADER_CHANGED,
                                    name,
                                    name
                                            + (before.equals(name)
                                                    ? " is the leader again"
                                                    : " is the leader"))
                            .withRule(rule));
        }

        private String requester() {
            return log.events().reversed().stream()
                    .filter(event ->
                            event.episode() == published.epoch()
                                    && event.text().matches("POST /(switchover|failover) .*"))
                    .map(ClusterEvent::actor)
                    .findFirst()
                    .orElse("");
        }

        void members() {
            Map<String, PublishedState.RecordedHealth> all = new TreeMap<>(published.members());
            for (Member member : view.members()) {
                String name = member.name().value();
                if (!all.containsKey(name) && MemberHealth.problem(view, member) == null) {
                    all.put(name, PublishedState.RecordedHealth.GOOD);
                    if (!name.equals(published.leader())) {
                        events.add(
                                ClusterEvent.of(
                                        EventKind.REPLICA_ADDED, name, name + " has joined"));
                    }
                }
            }
            for (String name : published.members().keySet()) {
                all.computeIfPresent(name, this::health);
            }
            published = published.withMembers(all);
        }

        /// Returns the member's health, or null if the member has been removed permanently.
        private PublishedState.@Nullable RecordedHealth health(
                String name, PublishedState.RecordedHealth before) {
            Member member = view.member(name);
            if (view.hasLeft(name)) {
                events.add(
                        ClusterEvent.of(
                                EventKind.REPLICA_REMOVED, name, name + " has left the cluster"));
                return null;
            }
            if (member == null && lasts("gone " + name, REMOVED_AFTER)) {
                events.add(
                        ClusterEvent.of(
                                        EventKind.REPLICA_REMOVED,
                                        name,
                                        name + " was removed from the list of members")
                                .withReason(
                                        "it has been absent for %d minutes"
                                                .formatted(REMOVED_AFTER.toMinutes())));
                return null;
            }
            if (member != null && MemberHealth.awaitsLeader(view, member)) {
                return before;
            }
            String problem = MemberHealth.problem(view, member);
            if (problem != null) {
                if (before == PublishedState.RecordedHealth.UNHEALTHY
                        || (member != null && !lasts("unhealthy " + name, LASTING))) {
                    return before;
                }
                events.add(
                        ClusterEvent.of(EventKind.NODE_UNHEALTHY, name, name + " is unhealthy")
                                .withReason(problem));
                return PublishedState.RecordedHealth.UNHEALTHY;
            }
            if (before == PublishedState.RecordedHealth.UNHEALTHY) {
                events.add(
                        ClusterEvent.of(
                                EventKind.NODE_RECOVERED, name, name + " is healthy again"));
            }
            return lag(
                    name,
                    MemberHealth.lagBytes(view, member),
                    before == PublishedState.RecordedHealth.LAGS);
        }

        private PublishedState.RecordedHealth lag(String name, long bytes, boolean wasTold) {
            boolean lags =
                    bytes > Math.max(MIN_LAG_BYTES, snapshot.config().maximumLagOnFailoverBytes())
                            && (wasTold || lasts("lag " + name, LASTING));
            if (lags != wasTold) {
                events.add(
                        lags
                                ? ClusterEvent.of(
                                        EventKind.LAG_DETECTED,
                                        name,
                                        "%s is %d MiB behind".formatted(name, bytes >> 20))
                                : ClusterEvent.of(
                                        EventKind.LAG_RECOVERED, name, name + " has caught up"));
            }
            return lags ? PublishedState.RecordedHealth.LAGS : PublishedState.RecordedHealth.GOOD;
        }

        void synchronous() {
            List<String> now = view.sync() == null ? List.of() : view.sync().standbys();
            if (now.equals(published.synchronous())
                    || (now.isEmpty() && !lasts("no sync", LASTING))) {
                return;
            }
            events.add(
                    now.isEmpty()
                            ? ClusterEvent.of(
                                    EventKind.SYNC_LOST,
                                    published.leader(),
                                    "no standby is synchronous")
                            : ClusterEvent.of(
                                    EventKind.SYNC_ESTABLISHED,
                                    published.leader(),
                                    "commits wait for " + String.join(", ", now)));
            published = published.withSynchronous(now);
        }

        void config() {
            int now = view.config() == null ? published.config() : view.config().json().hashCode();
            if (now != published.config() && published.config() != 0) {
                ClusterEvent event =
                        ClusterEvent.of(
                                EventKind.CONFIG_CHANGED, "", "the configuration has changed");
                ConfigChange change = causes.lastConfigChange();
                events.add(
                        change == null
                                ? event
                                : event.withActor(change.by())
                                        .withReason(
                                                change.settings().stream()
                                                        .map(ExportFilter::change)
                                                        .collect(Collectors.joining("; "))));
            }
            published = published.withConfig(now);
        }
    }
}
