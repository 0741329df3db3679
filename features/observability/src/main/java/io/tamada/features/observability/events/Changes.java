package io.tamada.features.observability.events;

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
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the events between what was told and what is. A trouble has to last before it is news:
/// every switchover has a few seconds of it.
final class Changes {

    static final Duration LASTING = Duration.ofSeconds(10);
    static final Duration GONE_FOR_GOOD = Duration.ofMinutes(30);

    /// A former leader that lives writes why it has stepped down while its successor is promoted.
    private static final Duration REASON_AWAITED = Duration.ofSeconds(2);

    /// More than a WAL segment, whose switch is no lag.
    private static final long LEAST_LAG_BYTES = 32L << 20;

    /// What etcd knows of the causes; asked only when something has happened.
    interface Causes {
        /// Why the term of this epoch has ended; null when its leader could not say.
        LeaderTerm.@Nullable Turn endOf(long epoch);

        @Nullable ConfigChange lastConfigChange();
    }

    private final Causes causes;
    private final UnaryOperator<String> whyGone;
    private final Map<String, Monotonic> troubledSince = new HashMap<>();

    Changes(Causes causes, UnaryOperator<String> whyGone) {
        this.whyGone = whyGone;
        this.causes = causes;
    }

    /// @return an equal log when nothing has happened.
    EventLog apply(EventLog log, Snapshot turn, Takeover takeover, Instant at) {
        ClusterView view = turn.view();
        if (view == null
                || view.revision() < log.told().revision()
                || !(view.initialization() instanceof Initialization.Done)) {
            return log;
        }
        Comparison look = new Comparison(log, turn, view);
        if (look.leader(takeover)) {
            look.members();
            look.synchronous();
            look.config();
        }
        troubledSince.keySet().retainAll(look.troubles);
        return look.told.equals(log.told())
                ? log
                : log.withTold(look.told.withRevision(view.revision())).plus(look.news, at);
    }

    /// This member does not look for a while.
    void forget() {
        troubledSince.clear();
    }

    private final class Comparison {
        private final EventLog log;
        private final Snapshot turn;
        private final ClusterView view;
        private final List<ClusterEvent> news = new ArrayList<>();
        private final Set<String> troubles = new HashSet<>();
        private Told told;

        Comparison(EventLog log, Snapshot turn, ClusterView view) {
            this.log = log;
            this.turn = turn;
            this.view = view;
            this.told = log.told();
        }

        private boolean lasts(String trouble, Duration time) {
            troubles.add(trouble);
            return turn.at()
                    .isAtOrAfter(troubledSince.computeIfAbsent(trouble, _ -> turn.at()).plus(time));
        }

        /// @return false in the middle of a change of leader.
        boolean leader(Takeover takeover) {
            LeaderKey key = view.leader();
            if (key == null) {
                if (!told.leaderless() && lasts("no leader", LASTING)) {
                    told = told.withLeaderless(true);
                    news.add(leaderLost());
                }
                return told.leaderless();
            }
            String name = key.name().value();
            Member leader = view.leaderMember();
            boolean serves =
                    leader != null
                            && leader.role() == MemberRole.PRIMARY
                            && (takeover.open() != null
                                    || !(turn.lease() instanceof LeaderLease.Held));
            if (key.createRevision() != told.epoch()) {
                if (!serves && !lasts("promotion", LASTING)) {
                    return false;
                }
                LeaderTerm.Turn end = causes.endOf(told.epoch());
                if (end == null
                        && view.member(told.leader()) != null
                        && !lasts("reason", REASON_AWAITED)) {
                    return false;
                }
                newLeader(name, takeover, end);
                told =
                        told.with()
                                .leader(name)
                                .epoch(key.createRevision())
                                .leaderless(false)
                                .build();
            }
            int timeline = leader == null || leader.timeline() == null ? 0 : leader.timeline().id();
            if (serves && timeline > told.timeline()) {
                if (told.timeline() != 0) {
                    news.add(
                            ClusterEvent.of(
                                    EventKind.PROMOTED,
                                    name,
                                    name + " is the primary on timeline " + timeline));
                }
                told = told.withTimeline(timeline);
            }
            return true;
        }

        /// This member's own decision is given only if it is about the election.
        private ClusterEvent leaderLost() {
            ClusterEvent event =
                    ClusterEvent.of(EventKind.LEADER_LOST, told.leader(), "nobody leads");
            RuleId rule = turn.decision().rule();
            var detector = new LeaderChangeDetector(view, LeaderChange.Evidence.none(0));
            List<String> candidates = detector.candidates();
            String reason =
                    candidates.isEmpty()
                            ? "no member is eligible yet (" + detector.obstacles() + ")"
                            : LeaderChangeDetector.oneOf(candidates) + " can take over";
            return event.withRule(TermCauses.declinesLock(rule.code()) ? rule.code() : "")
                    .withReason(turn.config().pause() ? "the cluster is paused" : reason);
        }

        private void newLeader(String name, Takeover takeover, LeaderTerm.@Nullable Turn end) {
            String rule = takeover.wonBy() == null ? "" : takeover.wonBy().code();
            String before = told.leader();
            if (!before.isEmpty() && !before.equals(name)) {
                boolean asked = before.equals(takeover.askedOf());
                boolean planned = end == null ? asked : TermCauses.isPlanned(end);
                // A member's key is on the same lease as the leader key.
                boolean ranOut = end == null && !asked && view.member(before) == null;
                String reason = ranOut ? whyGone.apply(before) : before + " has left no reason";
                if (end != null) {
                    reason =
                            end.sentence()
                                    + (end.because().isEmpty() ? "" : " (" + end.because() + ")");
                }
                news.add(
                        ClusterEvent.of(
                                        planned ? EventKind.SWITCHOVER : EventKind.FAILOVER,
                                        name,
                                        "%s took over from %s".formatted(name, before))
                                .with()
                                .rule(rule)
                                .reason(reason)
                                .actor(
                                        asked || takeover.wonBy() == RuleId.REQUESTED_TAKES_OVER
                                                ? whoAsked()
                                                : "")
                                .phases(
                                        takeover.phases(
                                                turn.timing().ttl(),
                                                ranOut
                                                        || (end != null
                                                                && end.sentence()
                                                                        .equals(
                                                                                TermCauses
                                                                                        .LEASE_EXPIRED))))
                                .build());
            }
            news.add(
                    ClusterEvent.of(
                                    EventKind.LEADER_CHANGED,
                                    name,
                                    name + (before.equals(name) ? " leads again" : " leads"))
                            .withRule(rule));
        }

        private String whoAsked() {
            return log.events().reversed().stream()
                    .filter(
                            event ->
                                    event.episode() == told.epoch()
                                            && event.text()
                                                    .matches("POST /(switchover|failover) .*"))
                    .map(ClusterEvent::actor)
                    .findFirst()
                    .orElse("");
        }

        void members() {
            Map<String, Told.Health> all = new TreeMap<>(told.members());
            for (Member member : view.members()) {
                String name = member.name().value();
                if (!all.containsKey(name) && MemberHealth.trouble(view, member) == null) {
                    all.put(name, Told.Health.GOOD);
                    if (!name.equals(told.leader())) {
                        news.add(
                                ClusterEvent.of(
                                        EventKind.REPLICA_ADDED, name, name + " has joined"));
                    }
                }
            }
            for (String name : told.members().keySet()) {
                all.computeIfPresent(name, this::health);
            }
            told = told.withMembers(all);
        }

        /// Null for a member that is gone for good.
        private Told.@Nullable Health health(String name, Told.Health before) {
            Member member = view.member(name);
            if (view.hasLeft(name)) {
                news.add(
                        ClusterEvent.of(
                                EventKind.REPLICA_REMOVED, name, name + " has left the cluster"));
                return null;
            }
            if (member == null && lasts("gone " + name, GONE_FOR_GOOD)) {
                news.add(
                        ClusterEvent.of(
                                        EventKind.REPLICA_REMOVED,
                                        name,
                                        name + " no longer counts as a member")
                                .withReason(
                                        "it has been away for %d minutes"
                                                .formatted(GONE_FOR_GOOD.toMinutes())));
                return null;
            }
            if (member != null && MemberHealth.awaitsLeader(view, member)) {
                return before;
            }
            String trouble = MemberHealth.trouble(view, member);
            if (trouble != null) {
                if (before == Told.Health.UNHEALTHY
                        || (member != null && !lasts("unhealthy " + name, LASTING))) {
                    return before;
                }
                news.add(
                        ClusterEvent.of(EventKind.NODE_UNHEALTHY, name, name + " is unhealthy")
                                .withReason(trouble));
                return Told.Health.UNHEALTHY;
            }
            if (before == Told.Health.UNHEALTHY) {
                news.add(ClusterEvent.of(EventKind.NODE_RECOVERED, name, name + " is back"));
            }
            return lag(name, MemberHealth.lagBytes(view, member), before == Told.Health.LAGS);
        }

        private Told.Health lag(String name, long bytes, boolean wasTold) {
            boolean lags =
                    bytes > Math.max(LEAST_LAG_BYTES, turn.config().maximumLagOnFailoverBytes())
                            && (wasTold || lasts("lag " + name, LASTING));
            if (lags != wasTold) {
                news.add(
                        lags
                                ? ClusterEvent.of(
                                        EventKind.LAG_DETECTED,
                                        name,
                                        "%s is %d MiB behind".formatted(name, bytes >> 20))
                                : ClusterEvent.of(
                                        EventKind.LAG_RECOVERED, name, name + " has caught up"));
            }
            return lags ? Told.Health.LAGS : Told.Health.GOOD;
        }

        void synchronous() {
            List<String> now = view.sync() == null ? List.of() : view.sync().standbys();
            if (now.equals(told.synchronous()) || (now.isEmpty() && !lasts("no sync", LASTING))) {
                return;
            }
            news.add(
                    now.isEmpty()
                            ? ClusterEvent.of(
                                    EventKind.SYNC_LOST, told.leader(), "no standby is synchronous")
                            : ClusterEvent.of(
                                    EventKind.SYNC_ESTABLISHED,
                                    told.leader(),
                                    "commits wait for " + String.join(", ", now)));
            told = told.withSynchronous(now);
        }

        void config() {
            int now = view.config() == null ? told.config() : view.config().json().hashCode();
            if (now != told.config() && told.config() != 0) {
                ClusterEvent event =
                        ClusterEvent.of(
                                EventKind.CONFIG_CHANGED, "", "the configuration has changed");
                ConfigChange change = causes.lastConfigChange();
                news.add(
                        change == null
                                ? event
                                : event.withActor(change.by())
                                        .withReason(
                                                change.settings().stream()
                                                        .map(ExportFilter::change)
                                                        .collect(Collectors.joining("; "))));
            }
            told = told.withConfig(now);
        }
    }
}
