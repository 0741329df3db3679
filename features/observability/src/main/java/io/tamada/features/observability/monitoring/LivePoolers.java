package io.tamada.features.observability.monitoring;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.member.Member;
import io.tamada.core.port.TimeSource;
import io.tamada.features.pooler.PoolStatus;
import io.tamada.platform.http.WebQuestions;
import io.tamada.rest.PoolerApi;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/// The poolers of all members, for the dashboard.
final class LivePoolers {

    private final Map<PoolerApi.Access, LiveMembers> live = new EnumMap<>(PoolerApi.Access.class);

    LivePoolers(WebQuestions web, TimeSource clock, Executor executor) {
        for (PoolerApi.Access access : PoolerApi.Access.values()) {
            live.put(access, new LiveMembers(web, access.path(), clock, executor));
        }
    }

    /// Members that run Patroni have no poolers, and are not asked.
    void write(ArrayNode rows, List<Member> members) {
        List<Member> asked = members.stream().filter(Member::isTamada).toList();
        for (var kind : live.entrySet()) {
            for (var answer : new TreeMap<>(kind.getValue().latest(asked)).entrySet()) {
                ObjectNode row = rows.addObject();
                row.put("member", answer.getKey()).put("access", kind.getKey().word());
                describe(row, answer.getValue());
            }
        }
    }

    private static void describe(ObjectNode row, WebQuestions.Outcome answer) {
        PoolStatus status =
                answer instanceof WebQuestions.Outcome.Said(_, String body)
                        ? PoolStatus.parse(body)
                        : null;
        if (status == null) {
            row.put("state", "unknown");
            return;
        }
        row.put("state", status.state().name().toLowerCase(Locale.ROOT))
                .put("target", status.target())
                .put("trouble", status.trouble())
                .put("clients", status.clients())
                .put("waiting", status.sum(PoolStatus.WAITING));
    }
}
