package io.tamada.features.clusters.changeover;

import io.tamada.command.MemberApi;
import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.document.ClusterMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Pauses the poolers of the old cluster for the handover.

record HandoverPause(ChangeoverCluster old) {

    /// Returns a process whose transaction would keep the poolers from pausing, or null.
    @Nullable String longTransaction(SqlSession oldPrimary) throws IOException, SqlFailure {
        return oldPrimary.value(
                "SELECT min(pid) FROM pg_stat_activity WHERE usename NOT IN %s AND xact_start < clock_timestamp() - interval '%d ms'"
                        .formatted(
                                old.ownRoles(),
                                Math.max(
                                        old.node().config().pooling().pauseBudget().toMillis(),
                                        1000)));
    }

    /// Returns false if the poolers have resumed, because their transactions did not end in time.
    boolean pause() throws IOException, InterruptedException {
        ClusterPoolingSettings pooling = old.node().config().pooling();
        if (!pooling.pauses()) {
            return true;
        }
        String primary = old.node().leader().name();
        MemberApi api = old.node().api().withTimeout(pooling.pauseBudget().plusSeconds(1));
        // A member that does not respond now must not prolong the pause.
        List<ClusterMember> members =
                List.copyOf(send(api, old.node().members(), "check", primary).keySet());
        if (send(api, members, "pause", primary).values().stream()
                .allMatch(it -> it.path("drained").asBoolean(false))) {
            return true;
        }
        var _ = send(api, members, "resume", primary);
        return false;
    }

    /// Sends a step of a pause to all members at once, and returns the responses.
    private static Map<ClusterMember, JsonNode> send(
            MemberApi api, List<ClusterMember> members, String step, String primary)
            throws InterruptedException {
        String body = ApiJson.text(Map.of("step", step, "member", primary));
        Map<ClusterMember, JsonNode> responses = new ConcurrentHashMap<>();
        List<Thread> requests = new ArrayList<>();
        for (ClusterMember member : members) {
            Runnable request =
                    () -> {
                        MemberApi.MemberApiResponse response =
                                api.send(NodeAccess.addressOf(member), "POST", "/pooler", body);
                        if (response.isSuccess()) {
                            responses.put(member, ApiJson.parse(response.text()));
                        }
                    };
            requests.add(Thread.ofPlatform().daemon().name("pause-poolers").start(request));
        }
        for (Thread request : requests) {
            request.join();
        }
        return responses;
    }
}
