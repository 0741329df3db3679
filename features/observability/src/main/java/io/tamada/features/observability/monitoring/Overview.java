package io.tamada.features.observability.monitoring;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.decision.TermCauses;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.failover.LeaderChangeDetector;
import io.tamada.core.follow.SourceChoice;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.features.observability.monitoring.ClusterOverview.HealthGrade;
import io.tamada.features.observability.monitoring.ClusterOverview.HealthSummary;
import io.tamada.features.observability.monitoring.ClusterOverview.LeaderChangeProgress;
import io.tamada.features.observability.monitoring.ClusterOverview.MemberOverview;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// Assesses the health of each member, of etcd and of the whole cluster. The roles come from one
/// revision of etcd, so there are never two leaders. The members' own responses only add their
/// condition.
final class Overview {

    private final Snapshot snapshot;
    private final ClusterView view;
    private final Map<String, WebRequests.WebResult> live;
    private final LeaderChangeDetector detector;
    private final @Nullable LeaderChange change;
    private final @Nullable EtcdHealth etcd;
    private final boolean primaryIsNew;
    private final boolean polledAfterDisconnect;

    /// @param live answers to `/patroni`, by name.
    /// @param etcd null if the members of etcd have not been checked yet.
    /// @param primaryIsNew whether the primary started so recently that standbys may be
    ///     reconnecting.
    /// @param polledAfterDisconnect whether `live` was requested after all standbys had stopped
    ///     streaming.
    Overview(
            Snapshot snapshot,
            Map<String, WebRequests.WebResult> live,
            LeaderChange.Evidence evidence,
            @Nullable EtcdHealth etcd,
            boolean primaryIsNew,
            boolean polledAfterDisconnect) {
        this.primaryIsNew = primaryIsNew;
        this.polledAfterDisconnect = polledAfterDisconnect;
        this.snapshot = snapshot;
        this.view = Objects.requireNonNull(snapshot.view());
        this.live = live;
        this.detector = new LeaderChangeDetector(view, evidence);
        this.change = snapshot.storeFailure() == null ? detector.detect() : null;
        this.etcd = etcd;
    }

    /// Adds to the evidence what the members' answers to `/patroni` show.
    static LeaderChange.Evidence withAnswers(
            LeaderChange.Evidence evidence,
            ClusterView view,
            Map<String, WebRequests.WebResult> live) {
        boolean shutsDown =
                view.leader() != null
                        && live.get(view.leader().name().value())
                                instanceof WebRequests.WebResult.Responded(_, String body)
                        && TermCauses.isShutdown(ownPart(body).at("/rule/code").asString(""));
        return evidence.withLeaderShutsDown(shutsDown)
                .withUnreachable(
                        live.keySet().stream()
                                .filter(name ->
                                        live.get(name) instanceof WebRequests.WebResult.NoResponse)
                                .collect(Collectors.toSet()));
    }

    /// Returns the members whose answers to `/patroni` show that they leave the leader lock free.
    static Set<String> declining(Map<String, WebRequests.WebResult> live) {
        return live.keySet().stream()
                .filter(name ->
                        live.get(name) instanceof WebRequests.WebResult.Responded(_, String body)
                                && TermCauses.declinesLock(
                                        ownPart(body).at("/rule/code").asString("")))
                .collect(Collectors.toSet());
    }

    private static JsonNode ownPart(String status) {
        return ApiJson.parse(status).path("tamada");
    }

    @Nullable LeaderChangeProgress leaderChange() {
        return change == null
                ? null
                : new LeaderChangeProgress(
                        change.kind().label(), change.phase().label(), change.candidates());
    }

    /// @param listed the members in the document `/cluster`.
    /// @param known the names of all members that the events mention, including absent ones.
    List<MemberOverview> members(JsonNode listed, Set<String> known) {
        Map<String, JsonNode> rows = new TreeMap<>();
        known.forEach(name -> rows.put(name, MissingNode.getInstance()));
        listed.forEach(row -> rows.put(row.path("name").asString(""), row));
        return rows.entrySet().stream().map(row -> describe(row.getKey(), row.getValue())).toList();
    }

    private MemberOverview describe(String name, JsonNode row) {
        Member member = view.member(name);
        String waiting = member == null ? null : whyWaiting(member);
        String problem = waiting == null ? MemberHealth.problem(view, member) : null;
        String state = row.path("state").asString("gone");
        WebRequests.WebResult answer = member == null ? null : live.get(name);
        if (answer instanceof WebRequests.WebResult.NoResponse(String reason)) {
            problem = "its agent is not responding (" + reason + ")";
            state = "no answer";
        }
        JsonNode own =
                answer instanceof WebRequests.WebResult.Responded(_, String body)
                        ? ownPart(body)
                        : null;
        Member leader = view.leaderMember();
        Member standby = member == null || member.equals(leader) ? null : member;
        String whyNot = standby == null || problem != null ? null : detector.whyIneligible(standby);
        return new MemberOverview(
                name,
                row.path("role").asString("absent"),
                state,
                own == null ? null : own.at("/guard/state").asString(""),
                own == null ? null : own.at("/watchdog/state").asString(""),
                own == null ? null : own.at("/rule/sentence").asString(""),
                standby != null && problem == null && whyNot == null,
                problem,
                problem == null ? waiting : null,
                member == null || member.whyNot() == null ? whyNot : member.whyNot(),
                standby == null || leader == null ? null : upstream(standby, leader),
                standby == null || leader == null ? null : MemberHealth.lagBytes(view, standby),
                fieldsExcept(row, "name", "role", "state", "why_not"));
    }

    static Map<String, JsonNode> fieldsExcept(JsonNode object, String... names) {
        Map<String, JsonNode> fields = new LinkedHashMap<>();
        object.forEachEntry(fields::put);
        fields.keySet().removeAll(Set.of(names));
        return fields;
    }

    private String upstream(Member standby, Member leader) {
        return SourceChoice.ofReplication(
                        standby.name(), standby.tags().replicateFrom(), view, leader)
                .name()
                .value();
    }

    /// Explains a member that is stopped or not streaming through no fault of its own; else null.
    private @Nullable String whyWaiting(Member member) {
        if (change != null && change.inTransition().contains(member.name().value())) {
            return change.phase() == LeaderChange.LeaderChangePhase.RECONNECTION
                    ? "it is connecting to the new leader"
                    : "it is waiting for the " + change.kind().label() + " to finish";
        }
        if (!MemberHealth.isDisconnected(view, member)) {
            return null;
        }
        if (!MemberHealth.leaderServes(view)
                || leaderAnswer() instanceof WebRequests.WebResult.NoResponse
                || isLeaderSuspect()) {
            return "it is waiting for a primary to stream from";
        }
        return primaryIsNew ? "it is connecting to the primary" : null;
    }

    private WebRequests.@Nullable WebResult leaderAnswer() {
        return view.leader() == null ? null : live.get(view.leader().name().value());
    }

    /// The leader may have failed, and no request to its API has completed since the first sign.
    private boolean isLeaderSuspect() {
        return detector.suspectsLeader()
                && (leaderAnswer() == null
                        || (detector.noStandbyStreams() && !polledAfterDisconnect));
    }

    /// @param nodeNames the names of nodes, by the names of their etcd members.
    HealthSummary etcdHealth(Map<String, String> nodeNames) {
        if (snapshot.storeFailure() != null) {
            return new HealthSummary(HealthGrade.CRITICAL, snapshot.storeFailure());
        }
        if (etcd == null) {
            return new HealthSummary(
                    HealthGrade.INFO, "etcd is reachable. Its members are being checked.");
        }
        return new HealthSummary(
                etcd.isDegraded() ? HealthGrade.WARNING : HealthGrade.GOOD,
                etcd.message(id -> nodeNames.getOrDefault(id, id)));
    }

    HealthSummary clusterHealth(List<MemberOverview> members, HealthSummary etcdHealth) {
        HealthSummary health = memberHealth(members);
        return health.health() == HealthGrade.GOOD && etcdHealth.health() == HealthGrade.WARNING
                ? new HealthSummary(
                        HealthGrade.WARNING, health.sentence() + " " + etcdHealth.sentence())
                : health;
    }

    private HealthSummary memberHealth(List<MemberOverview> rows) {
        if (snapshot.storeFailure() != null) {
            return new HealthSummary(
                    HealthGrade.CRITICAL,
                    "This agent cannot reach etcd, so this view may be out of date."
                            + (snapshot.failsafeActive()
                                    ? " The leader keeps running in failsafe mode."
                                    : ""));
        }
        if (change != null) {
            return new HealthSummary(
                    change.isOutage() ? HealthGrade.CRITICAL : HealthGrade.WARNING,
                    change.message());
        }
        if (view.leader() == null) {
            return new HealthSummary(HealthGrade.CRITICAL, withoutLeader());
        }
        String leader = view.leader().name().value();
        String problem =
                rows.stream()
                        .filter(row -> row.name().equals(leader))
                        .findFirst()
                        .map(MemberOverview::trouble)
                        .orElse(null);
        if (problem != null) {
            return new HealthSummary(
                    HealthGrade.CRITICAL,
                    "%s holds the leader lock, but %s. %s".formatted(leader, problem, outlook()));
        }
        if (isLeaderSuspect()) {
            return new HealthSummary(
                    HealthGrade.WARNING,
                    "%s holds the leader lock, but may have failed. %s"
                            .formatted(leader, outlook()));
        }
        if (snapshot.config().pause()) {
            return new HealthSummary(
                    HealthGrade.WARNING,
                    leader
                            + " is the leader. The cluster is paused, so there is no automatic failover.");
        }
        String ready = names(rows, MemberOverview::candidate);
        String unhealthy = names(rows, row -> row.trouble() != null);
        return new HealthSummary(
                ready.isEmpty() || !unhealthy.isEmpty() ? HealthGrade.WARNING : HealthGrade.GOOD,
                "%s is the leader. %s%s"
                        .formatted(
                                leader,
                                candidates(ready),
                                unhealthy.isEmpty() ? "" : " Unhealthy: " + unhealthy + "."));
    }

    private String candidates(String names) {
        if (names.isEmpty()) {
            return "There is no failover candidate.";
        }
        return snapshot.config().automaticFailover()
                ? "Failover candidates: " + names + "."
                : "Automatic failover is off. Candidates for a switchover: " + names + ".";
    }

    private String withoutLeader() {
        if (snapshot.config().pause()) {
            return "The cluster has no leader, and it is paused.";
        }
        return detector.candidates().isEmpty()
                ? "The cluster has no leader, and no member is eligible yet ("
                        + detector.obstacles()
                        + ")."
                : "The cluster has no leader.";
    }

    /// Describes the consequence if a leader that has a problem does not recover.
    private String outlook() {
        List<String> candidates = detector.candidates();
        if (snapshot.config().pause()) {
            return "The cluster is paused, so there is no automatic failover.";
        }
        if (!snapshot.config().automaticFailover()) {
            return "Automatic failover is off, so a standby takes over only on request.";
        }
        return candidates.isEmpty()
                ? "No standby is eligible (" + detector.obstacles() + ")."
                : "If it does not recover, a failover follows and %s takes over."
                        .formatted(LeaderChangeDetector.oneOf(candidates));
    }

    private static String names(List<MemberOverview> rows, Predicate<MemberOverview> which) {
        return rows.stream()
                .filter(which)
                .map(MemberOverview::name)
                .collect(Collectors.joining(", "));
    }
}
