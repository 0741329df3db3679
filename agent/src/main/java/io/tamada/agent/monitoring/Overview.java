package io.tamada.agent.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.agent.events.EventLog;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.follow.SourceChoice;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.rest.control.Body;
import io.tamada.rest.peer.WebQuestions;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Adds to `/cluster` what the dashboard and `tamada watch` show. Roles come from one revision of
/// etcd, so there are never two leaders; the members' own answers add only how they are.
///
/// @param live answers to `/patroni`, by name.
record Overview(
        Snapshot turn, ClusterView view, EventLog log, Map<String, WebQuestions.Outcome> live) {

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
        State state = state(rows);
        cluster.put("health", state.health()).put("sentence", state.sentence());
    }

    private void describe(String name, ObjectNode row) {
        Member member = view.member(name);
        String trouble = MemberHealth.trouble(view, member);
        switch (member == null ? null : live.get(name)) {
            case WebQuestions.Outcome.Nothing(String reason) -> {
                trouble = "its agent does not answer (" + reason + ")";
                row.put("state", "no answer");
            }
            case WebQuestions.Outcome.Said(_, String body) -> {
                JsonNode own =
                        Objects.requireNonNullElseGet(Body.parse(body), Body::empty).path("tamada");
                row.put("guard", own.at("/guard/state").asText())
                        .put("watchdog", own.at("/watchdog/state").asText())
                        .put("doing", own.at("/rule/sentence").asText());
            }
            case null -> {}
        }
        row.put(
                "candidate",
                trouble == null && member != null && MemberHealth.couldTakeOver(view, member));
        if (trouble != null) {
            row.put("trouble", trouble);
        }
        Member leader = view.leaderMember();
        if (member != null && leader != null && !member.equals(leader)) {
            row.put(
                    "upstream",
                    SourceChoice.ofReplication(
                                    member.name(), member.tags().replicateFrom(), view, leader)
                            .name()
                            .value());
            row.put("lag_bytes", MemberHealth.lagBytes(view, member));
        }
    }

    private record State(String health, String sentence) {}

    private State state(Map<String, ObjectNode> rows) {
        if (turn.storeFailure() != null) {
            return new State(
                    "critical",
                    "etcd does not answer this agent, so this view may be old."
                            + (turn.failsafeActive()
                                    ? " The leader goes on in failsafe mode."
                                    : ""));
        }
        if (view.leader() == null) {
            return new State(
                    "critical",
                    turn.config().pause()
                            ? "Nobody leads, and the cluster is paused."
                            : "Nobody leads.");
        }
        String leader = view.leader().name().value();
        JsonNode trouble = rows.getOrDefault(leader, Body.empty()).path("trouble");
        if (trouble.isTextual()) {
            return new State(
                    "critical", "%s holds the lease, but %s.".formatted(leader, trouble.asText()));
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

    private static String names(Map<String, ObjectNode> rows, Predicate<ObjectNode> which) {
        return rows.values().stream()
                .filter(which)
                .map(row -> row.path("name").asText())
                .collect(Collectors.joining(", "));
    }
}
