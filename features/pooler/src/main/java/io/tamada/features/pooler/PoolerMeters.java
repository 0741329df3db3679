package io.tamada.features.pooler;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Exports the metrics of this node's poolers. There are none while pooling is off.
final class PoolerMeters {

    private static final Map<String, String> HELP =
            Map.of(
                    "tamada_pooler_up", "1 if the pooler accepts clients, 0 otherwise.",
                    "tamada_pooler_paused",
                            "1 if the pooler is paused, so that new transactions wait, 0"
                                    + " otherwise.",
                    "pgbouncer_pools_client_active",
                            "Number of clients that have a server connection or are idle.",
                    "pgbouncer_pools_client_waiting",
                            "Number of clients that are waiting for a server connection.",
                    "pgbouncer_pools_server_active",
                            "Number of server connections that are in use by a client.",
                    "pgbouncer_stats_total_query_time",
                            "Total time spent in queries, in microseconds.",
                    "pgbouncer_stats_avg_query_time",
                            "Average query duration in PgBouncer's last statistics period, in"
                                    + " microseconds.");

    private final Function<PoolerAccess, PoolStatus> poolers;
    private final Map<String, MultiGauge> gauges = new HashMap<>();

    PoolerMeters(MeterRegistry registry, Function<PoolerAccess, PoolStatus> poolers) {
        this.poolers = poolers;
        HELP.forEach((name, help) ->
                gauges.put(name, MultiGauge.builder(name).description(help).register(registry)));
    }

    void refresh() {
        Map<String, List<MultiGauge.Row<?>>> rows = new HashMap<>();
        for (PoolerAccess access : PoolerAccess.values()) {
            PoolStatus status = poolers.apply(access);
            Tags pooler = Tags.of("pooler", access.label());
            if (status.state() != PoolStatus.PoolState.OFF) {
                add(rows, "tamada_pooler_up", pooler, status.takesClients() ? 1 : 0);
                add(
                        rows,
                        "tamada_pooler_paused",
                        pooler,
                        status.state() == PoolStatus.PoolState.PAUSED ? 1 : 0);
            }
            status.databases()
                    .forEach((database, figures) ->
                            figures.forEach((name, value) ->
                                    add(
                                            rows,
                                            "pgbouncer_" + name,
                                            pooler.and("database", database),
                                            value)));
        }
        gauges.forEach((name, gauge) -> gauge.register(rows.getOrDefault(name, List.of()), true));
    }

    private static void add(
            Map<String, List<MultiGauge.Row<?>>> rows, String name, Tags tags, long value) {
        rows.computeIfAbsent(name, _ -> new ArrayList<>()).add(MultiGauge.Row.of(tags, value));
    }
}
