package io.tamada.features.pooler;

import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.platform.runtime.Deadline;
import io.tamada.rest.control.JsonBody;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Runs the steps of a pause that the [PlannedPause] of a member requests with `POST /pooler`.
final class PoolerRequests {

    private static final Logger LOG = LoggerFactory.getLogger(PoolerRequests.class);

    private final NodePoolers poolers;
    private final List<Pool> pools;
    private final PlannedPause planned;
    private final PoolerPeers peers;
    private final Supplier<@Nullable Snapshot> snapshots;

    PoolerRequests(
            NodePoolers poolers,
            List<Pool> pools,
            PlannedPause planned,
            PoolerPeers peers,
            Supplier<@Nullable Snapshot> snapshots) {
        this.poolers = poolers;
        this.pools = pools;
        this.planned = planned;
        this.peers = peers;
        this.snapshots = snapshots;
    }

    /// Returns null if the request names no known step. A step may wait.
    @Nullable ObjectNode step(ObjectNode request) {
        String member = request.path("member").asString("");
        ObjectNode done =
                switch (request.path("step").asString("")) {
                    case "check" -> PooledBackends.report(poolers, member);
                    case "requirements" ->
                            JsonBody.empty().put("missing", poolers.missingRequirement());
                    case "pause" -> JsonBody.empty().put("drained", pause(member));
                    case "resume" -> {
                        pools.forEach(pool -> pool.cancelPause(member));
                        yield JsonBody.empty();
                    }
                    case "await" -> awaitResume();
                    case "story" ->
                            JsonBody.empty()
                                    .put(
                                            "story",
                                            planned.summary(
                                                    Duration.ofMillis(
                                                            request.path("within_ms").asInt(0))));
                    default -> null;
                };
        poolers.wake();
        return done;
    }

    private ClusterPoolingSettings settings() {
        Snapshot now = snapshots.get();
        return now == null ? ClusterPoolingSettings.OFF : now.config().pooling();
    }

    private boolean pause(String member) {
        Duration budget = settings().pauseBudget();
        Deadline deadline = Deadline.after(budget);
        boolean drained = true;
        for (Pool pool : pools) {
            try {
                if (drained && pool.pauseFor(member, budget)) {
                    drained = pool.bouncer().drainsWithin(deadline.remaining());
                }
            } catch (IOException failure) {
                // A broken pooler must not block a switchover.
                LOG.warn("a pooler cannot be paused: {}", failure.getMessage());
            }
        }
        return drained;
    }

    private ObjectNode awaitResume() {
        long clients = 0;
        long millis = 0;
        try {
            for (Pool pool : pools) {
                Pool.Waited waited = pool.awaitResume(Pool.OUTAGE);
                if (waited == null) {
                    return JsonBody.empty();
                }
                clients += waited.clients();
                millis = Math.max(millis, waited.time().toMillis());
            }
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
        return JsonBody.empty().put("clients", clients).put("waited_ms", millis);
    }

    /// Asks the stopped member for the summary of its pause, as lines to append to a response.
    String summary(Member stopped, Duration timeout) {
        if (!settings().pauses()) {
            return "";
        }
        // Under load, a request to this agent itself could arrive too late to find the pause.
        String story =
                planned.isOwn(stopped) ? planned.summary(timeout) : askForSummary(stopped, timeout);
        // Patroni-compatible responses are declared as HTML, and the text contains names that
        // clients choose, so markup characters are replaced.
        return ("\n" + story.replaceAll("[<>&\\p{Cntrl}]", "?")).stripTrailing();
    }

    private String askForSummary(Member stopped, Duration timeout) {
        JsonNode reported =
                peers.send(
                                List.of(stopped),
                                JsonBody.empty()
                                        .put("step", "story")
                                        .put("within_ms", timeout.toMillis()),
                                Pool.OUTAGE.plusSeconds(2))
                        .get(stopped);
        return reported == null ? "" : reported.path("story").asString("");
    }
}
