package io.tamada.features.pooler;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.openapi.annotation.OpenAPIExtraSchema;
import io.tamada.platform.json.BoundedJson;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/// The status of a pooler. It is the body of the health checks under `/pooler`.
///
/// @param target the member to whose server the pooler connects; empty if there is none.
/// @param trouble why the pooler is failing; empty if it is not.
/// @param databases the statistics of PgBouncer by database, under the names of their metrics.
@OpenAPIExtraSchema
public record PoolStatus(
        PoolState state,
        int port,
        String target,
        String trouble,
        String version,
        List<String> warnings,
        Map<String, Map<String, Long>> databases) {

    public enum PoolState {
        @JsonProperty("off")
        OFF,
        @JsonProperty("failing")
        FAILING,
        @JsonProperty("paused")
        PAUSED,
        @JsonProperty("serving")
        SERVING
    }

    public static final String ACTIVE = "pools_client_active";
    public static final String WAITING = "pools_client_waiting";

    /// Maps PgBouncer's column names to metric names.
    private static final Map<String, String> STATISTICS =
            Map.of(
                    "cl_active",
                    ACTIVE,
                    "cl_waiting",
                    WAITING,
                    "sv_active",
                    "pools_server_active",
                    "total_query_time",
                    "stats_total_query_time",
                    "avg_query_time",
                    "stats_avg_query_time");

    private static final ObjectMapper JSON =
            BoundedJson.mapper()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                    .build();

    static PoolStatus without(PoolState state, int port, String problem) {
        return new PoolStatus(state, port, "", problem, "", List.of(), Map.of());
    }

    /// Returns null if the text has no known `state`. Any other field may be missing, because the
    /// member that answers may run another release.
    public static @Nullable PoolStatus parse(String json) {
        try {
            JsonNode answer = JSON.readTree(json);
            ObjectNode fields = JSON.valueToTree(without(PoolState.OFF, 0, ""));
            answer.forEachEntry((name, value) -> {
                if (!value.isNull()) {
                    fields.set(name, value);
                }
            });
            return answer.hasNonNull("state") ? JSON.treeToValue(fields, PoolStatus.class) : null;
        } catch (JacksonException other) {
            return null;
        }
    }

    /// PgBouncer lists every database name that a client has tried, so only those that have served
    /// a query are included.
    static Map<String, Map<String, Long>> statistics(
            List<Map<String, String>> stats, List<Map<String, String>> pools) {
        Map<String, Map<String, Long>> databases = new TreeMap<>();
        stats.stream()
                .filter(row -> !"0".equals(row.get("total_query_count")))
                .forEach(row -> databases.put(row.getOrDefault("database", ""), new TreeMap<>()));
        Stream.concat(stats.stream(), pools.stream())
                .forEach(row -> {
                    Map<String, Long> sums = databases.get(row.getOrDefault("database", ""));
                    if (sums != null) {
                        STATISTICS.forEach((column, name) ->
                                sums.merge(
                                        name,
                                        Long.parseLong(row.getOrDefault(column, "0")),
                                        Long::sum));
                    }
                });
        return databases;
    }

    public long sum(String figure) {
        return databases.values().stream().mapToLong(sums -> sums.getOrDefault(figure, 0L)).sum();
    }

    /// Returns the number of active and waiting clients.
    public long clients() {
        return sum(ACTIVE) + sum(WAITING);
    }

    public boolean takesClients() {
        return state == PoolState.SERVING || state == PoolState.PAUSED;
    }

    String json() {
        return JSON.valueToTree(this).toString();
    }
}
