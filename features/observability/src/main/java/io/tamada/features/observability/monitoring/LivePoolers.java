package io.tamada.features.observability.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.member.Member;
import io.tamada.core.port.TimeSource;
import io.tamada.platform.http.WebQuestions;
import io.tamada.rest.control.Body;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/// Polls the health checks of all members' poolers for the dashboard. A member may run another
/// release, so any field of its response may be missing.
final class LivePoolers {

    private static final Set<String> STATES = Set.of("off", "failing", "paused", "serving");

    private final Map<String, LiveMembers> live = new LinkedHashMap<>();

    LivePoolers(WebQuestions web, TimeSource clock, Executor executor) {
        live.put("read-write", new LiveMembers(web, "/pooler", clock, executor));
        live.put("read-only", new LiveMembers(web, "/pooler/read-only", clock, executor));
    }

    /// Members that run Patroni have no poolers, and are not asked.
    void write(ArrayNode rows, List<Member> members) {
        List<Member> asked = members.stream().filter(Member::isTamada).toList();
        for (var kind : live.entrySet()) {
            for (var answer : new TreeMap<>(kind.getValue().latest(asked)).entrySet()) {
                ObjectNode row = rows.addObject();
                row.put("member", answer.getKey()).put("access", kind.getKey());
                describe(row, answer.getValue());
            }
        }
    }

    private static void describe(ObjectNode row, WebQuestions.Outcome answer) {
        JsonNode status =
                answer instanceof WebQuestions.Outcome.Said(_, String body)
                        ? Body.parse(body)
                        : null;
        if (status == null || !STATES.contains(status.path("state").asText())) {
            row.put("state", "unknown");
            return;
        }
        long waiting = sum(status, "pools_client_waiting");
        row.put("state", status.path("state").asText())
                .put("target", status.path("target").asText(""))
                .put("trouble", status.path("trouble").asText(""))
                .put("clients", sum(status, "pools_client_active") + waiting)
                .put("waiting", waiting);
    }

    private static long sum(JsonNode status, String statistic) {
        return status.path("databases")
                .valueStream()
                .mapToLong(database -> database.path(statistic).asLong())
                .sum();
    }
}
