package io.tamada.features.observability.monitoring;

import io.tamada.core.member.Member;
import io.tamada.core.port.TimeSource;
import io.tamada.features.observability.monitoring.ClusterOverview.PoolerOverview;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import tools.jackson.databind.JsonNode;

/// Polls the health checks of all members' poolers for the dashboard. A member may run another
/// release, so any field of its response may be missing.
final class LivePoolers {

    private static final Set<String> STATES = Set.of("off", "failing", "paused", "serving");

    private final Map<String, LiveMembers> live = new LinkedHashMap<>();

    LivePoolers(WebRequests web, TimeSource clock, Executor executor) {
        live.put("read-write", new LiveMembers(web, "/pooler", clock, executor));
        live.put("read-only", new LiveMembers(web, "/pooler/read-only", clock, executor));
    }

    /// Members that run Patroni have no poolers, and are not asked.
    List<PoolerOverview> list(List<Member> members) {
        List<Member> asked = members.stream().filter(Member::isTamada).toList();
        List<PoolerOverview> poolers = new ArrayList<>();
        for (var kind : live.entrySet()) {
            new TreeMap<>(kind.getValue().latest(asked).byName())
                    .forEach((name, answer) -> poolers.add(describe(name, kind.getKey(), answer)));
        }
        return poolers;
    }

    private static PoolerOverview describe(
            String member, String access, WebRequests.WebResult answer) {
        JsonNode status =
                answer instanceof WebRequests.WebResult.Responded(_, String body)
                        ? ApiJson.parse(body)
                        : null;
        if (status == null || !STATES.contains(status.path("state").asString(""))) {
            return new PoolerOverview(member, access, "unknown", null, null, null, null);
        }
        long waiting = sum(status, "pools_client_waiting");
        return new PoolerOverview(
                member,
                access,
                status.path("state").asString(""),
                status.path("target").asString(""),
                status.path("trouble").asString(""),
                sum(status, "pools_client_active") + waiting,
                waiting);
    }

    private static long sum(JsonNode status, String statistic) {
        return status.path("databases")
                .valueStream()
                .mapToLong(database -> database.path(statistic).asLong(0))
                .sum();
    }
}
