package io.tamada.features.observability.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.decision.TermCauses;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.failover.LeaderChangeDetector;
import io.tamada.core.follow.SourceChoice;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.features.observability.events.EventLog;
import io.tamada.platform.http.WebQuestions;
import io.tamada.rest.control.Body;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Adds to `/cluster` what the dashboard and `tamada watch` show. Roles come from one revision of
/// etcd, so there are never two leaders; the members' own answers add only how they are.
final class Overview {

    private record State(String health, String sentence) {}

    private final Snapshot turn;
    private final ClusterView view;
    private final EventLog log;
    private final Map<String, WebQuestions.Outcome> live;
    private final LeaderChangeDetector detector;
    private final @Nullable LeaderChange change;
    private final @Nullable EtcdHealth etcd;
    private final boolean primaryIsNew;

    /// @param live answers to `/patroni`, by name.
    /// @param etcd null if the members of etcd have not been checked yet.
    /// @param primaryIsNew whether the primary started so recently that standbys may be
    ///     reconnecting.
    Overview(
            Snapshot turn,
            EventLog log,
            Map<String, WebQuestions.Outcome> live,
            LeaderChange.Evidence evidence,
            @Nullable EtcdHealth etcd,
            boolean primaryIsNew) {
        this.primaryIsNew = primaryIsNew;
        this.turn = turn;
        this.view = Objects.requireNonNull(turn.view());
        this.log = log;
        this.live = live;
        this.detector = new LeaderChangeDetector(view, evidence);
        this.change = turn.storeFailure() == null ? detector.detect() : null;
        this.etcd = etcd;
    }

    /// Adds to the evidence what the members' answers to `/patroni` show.
    static LeaderChange.Evidence withAnswers(
            LeaderChange.Evidence evidence,
            ClusterView view,
            Map<String, WebQuestions.Outcome> live) {
        boolean shutsDown =
                view.leader() != null
                        && live.get(view.leader().name().value())
                                instanceof WebQuestions.Outcome.Said(_, String body)
                        && TermCauses.isShutdown(ownPart(body).at("/rule/code").asText());
        return evidence.withLeaderShutsDown(shutsDown)
                .withUnreachable(
                        live.keySet().stream()
                                .filter(
                                        name ->
                                                live.get(name)
                                                        instanceof WebQuestions.Outcome.Nothing)
                                .collect(Collectors.toSet()));
    }

    private static JsonNode ownPart(String status) {
        return Objects.requireNonNullElseGet(Body.parse(status), Body::empty).path("tamada");
    }

    void addTo(ObjectNode cluster) {
        Map<String, ObjectNode> rows = new TreeMap<>();
        cluster.path("members")
                .forEach(row -> rows.put(row.path("name").asText(), (ObjectNode) row));
        log.told()
                .members()
                .keySet()
                .forEach(
                        name ->
                                rows.putIfAbsent(
                                        name,
                                        Body.empty()
                                                .put("name", name)
                                                .put("role", "absent")
                                                .put("state", "gone")));
        rows.forEach(this::describe);
        cluster.putArray("members").addAll(rows.values());
        cluster.put("revision", view.revision())
                .put("ttl", turn.timing().ttl().toSeconds())
                .put("last_event", log.last());
        LeaderKey leader = view.leader();
        if (leader != null) {
            cluster.put("leader", leader.name().value());
        }
        if (change != null) {
            ObjectNode json = cluster.putObject("leader_change");
            json.put("kind", change.kind().label()).put("phase", change.phase().label());
            change.candidates().forEach(json.putArray("candidates")::add);
        }
        State store = etcdState(cluster);
        cluster.putObject("etcd_state")
                .put("health", store.health())
                .put("sentence", store.sentence());
        State state = state(rows);
        if (state.health().equals("good") && store.health().equals("warning")) {
            state = new State("warning", state.sentence() + " " + store.sentence());
        }
        cluster.put("health", state.health()).put("sentence", state.sentence());
    }

    private void describe(String name, ObjectNode row) {
        Member member = view.member(name);
        String waiting = member == null ? null : whyWaiting(member);
        String trouble = waiting == null ? MemberHealth.trouble(view, member) : null;
        switch (member == null ? null : live.get(name)) {
            case WebQuestions.Outcome.Nothing(String reason) -> {
                trouble = "its agent does not answer (" + reason + ")";
                row.put("state", "no answer");
            }
            case WebQuestions.Outcome.Said(_, String body) -> {
                JsonNode own = ownPart(body);
                row.put("guard", own.at("/guard/state").asText())
                        .put("watchdog", own.at("/watchdog/state").asText())
                        .put("doing", own.at("/rule/sentence").asText());
            }
            case null -> {}
        }
        Member leader = view.leaderMember();
        boolean standby = member != null && !member.equals(leader);
        String whyNot = member != null && standby ? detector.whyIneligible(member) : null;
        row.put("candidate", standby && trouble == null && whyNot == null);
        if (trouble != null) {
            row.put("trouble", trouble);
        } else if (waiting != null) {
            row.put("waiting", waiting);
        }
        if (trouble == null && whyNot != null && !row.has("why_not")) {
            row.put("why_not", whyNot);
        }
        if (member != null && leader != null && standby) {
            row.put(
                    "upstream",
                    SourceChoice.ofReplication(
                                    member.name(), member.tags().replicateFrom(), view, leader)
                            .name()
                            .value());
            row.put("lag_bytes", MemberHealth.lagBytes(view, member));
        }
    }

    /// Explains a member that is stopped or not streaming through no fault of its own; else null.
    private @Nullable String whyWaiting(Member member) {
        if (change != null && change.inTransition().contains(member.name().value())) {
            return change.phase() == LeaderChange.Phase.RECONNECTION
                    ? "it is connecting to the new leader"
                    : "it is waiting for the " + change.kind().label() + " to finish";
        }
        if (!MemberHealth.isDisconnected(view, member)) {
            return null;
        }
        if (!MemberHealth.leaderServes(view)
                || leaderAnswer() instanceof WebQuestions.Outcome.Nothing
                || leaderIsInDoubt()) {
            return "it is waiting for a primary to stream from";
        }
        return primaryIsNew ? "it is connecting to the primary" : null;
    }

    private WebQuestions.@Nullable Outcome leaderAnswer() {
        return view.leader() == null ? null : live.get(view.leader().name().value());
    }

    /// The leader may have failed, and the first request to its API is still under way.
    private boolean leaderIsInDoubt() {
        return leaderAnswer() == null && detector.suspectsLeader();
    }

    private State etcdState(JsonNode cluster) {
        if (turn.storeFailure() != null) {
            return new State("critical", turn.storeFailure());
        }
        if (etcd == null) {
            return new State("info", "etcd answers; its members are being checked.");
        }
        Map<String, String> names = new TreeMap<>();
        cluster.at("/membership/nodes")
                .forEach(node -> names.put(node.path("id").asText(), node.path("name").asText()));
        return new State(
                etcd.isDegraded() ? "warning" : "good",
                etcd.sentence(id -> names.getOrDefault(id, id)));
    }

    private State state(Map<String, ObjectNode> rows) {
        if (turn.storeFailure() != null) {
            return new State(
                    "critical",
                    "etcd does not answer this agent, so this view may be old."
                            + (turn.failsafeActive()
                                    ? " The leader goes on in failsafe mode."
                                    : ""));
        }
        if (change != null) {
            return new State(change.isOutage() ? "critical" : "warning", change.sentence());
        }
        if (view.leader() == null) {
            return new State("critical", withoutLeader());
        }
        String leader = view.leader().name().value();
        JsonNode trouble = rows.getOrDefault(leader, Body.empty()).path("trouble");
        if (trouble.isTextual()) {
            return new State(
                    "critical",
                    "%s holds the lease, but %s. %s"
                            .formatted(leader, trouble.asText(), outlook()));
        }
        if (leaderIsInDoubt()) {
            return new State(
                    "warning",
                    "%s holds the lease, but may have failed. %s".formatted(leader, outlook()));
        }
        if (turn.config().pause()) {
            return new State(
                    "warning",
                    leader + " leads; the cluster is paused, so nobody would take over.");
        }
        String ready = names(rows, row -> row.path("candidate").asBoolean());
        String unwell = names(rows, row -> row.has("trouble"));
        return new State(
                ready.isEmpty() || !unwell.isEmpty() ? "warning" : "good",
                "%s leads; %s could take over.%s"
                        .formatted(
                                leader,
                                ready.isEmpty() ? "nobody" : ready,
                                unwell.isEmpty() ? "" : " Unhealthy: " + unwell + "."));
    }

    private String withoutLeader() {
        if (turn.config().pause()) {
            return "Nobody leads, and the cluster is paused.";
        }
        return detector.candidates().isEmpty()
                ? "Nobody leads, and no member is eligible yet (" + detector.obstacles() + ")."
                : "Nobody leads.";
    }

    /// What follows if a leader that has a problem does not recover.
    private String outlook() {
        List<String> candidates = detector.candidates();
        if (turn.config().pause()) {
            return "The cluster is paused, so there is no automatic failover.";
        }
        return candidates.isEmpty()
                ? "No standby is eligible (" + detector.obstacles() + ")."
                : "If it does not recover, a failover follows and %s takes over."
                        .formatted(LeaderChangeDetector.oneOf(candidates));
    }

    private static String names(Map<String, ObjectNode> rows, Predicate<ObjectNode> which) {
        return rows.values().stream()
                .filter(which)
                .map(row -> row.path("name").asText())
                .collect(Collectors.joining(", "));
    }
}
