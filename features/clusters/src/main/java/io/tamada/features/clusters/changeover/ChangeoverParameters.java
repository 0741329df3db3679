package io.tamada.features.clusters.changeover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.clusters.host.CopiedConfig;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Derives the changes of the dynamic configuration that prepare both clusters for logical
/// replication.
///
/// @param old the configuration of the old cluster.
/// @param members the number of its members.
record ChangeoverParameters(ClusterConfig old, int members, int databases) {

    /// The number of tables that are copied at the same time.
    private static final int COPY_WORKERS = 3;

    private static final int DEFAULT_SLOTS = 10;
    private static final int DEFAULT_WORKER_PROCESSES = 8;
    private static final int FIRST_WITH_ORIGIN_LIMIT = 18;

    /// The slots for copying single tables have names that PostgreSQL chooses.
    private static final JsonNode IGNORED_SLOTS =
            ApiJson.parse("{\"type\": \"logical\", \"plugin\": \"pgoutput\"}");

    static ChangeoverParameters of(ChangeoverCluster old, int databases) throws IOException {
        return new ChangeoverParameters(
                old.node().config(), old.node().members().size(), databases);
    }

    private int workers() {
        return databases + COPY_WORKERS;
    }

    /// One more slot is for the WAL archive, or one more WAL sender for a base backup.
    private int slots() {
        return members + old.slots().permanent().size() + workers() + 1;
    }

    private int configured(String parameter, int standard) {
        String value = old.postgres().parameters().getOrDefault(parameter, "");
        return value.matches("\\d{1,9}") ? Integer.parseInt(value) : standard;
    }

    private void raiseSlots(ObjectNode parameters) {
        for (String parameter : List.of("max_replication_slots", "max_wal_senders")) {
            if (configured(parameter, DEFAULT_SLOTS) < slots()) {
                parameters.put(parameter, slots());
            }
        }
    }

    /// Returns the patch that reserves the old cluster for the changeover.
    ObjectNode reservation(String target) {
        ObjectNode patch = ChangeoverCluster.patch(null, target, null);
        patch.set("ignore_slots", ignoredSlots(old).add(IGNORED_SLOTS));
        raiseSlots(
                patch.putObject("postgresql").putObject("parameters").put("wal_level", "logical"));
        return patch;
    }

    /// Returns the patch that reverses the reservation. The parameters stay, because a change would
    /// need another restart.
    static ObjectNode release(ClusterConfig old) {
        ArrayNode slots = ignoredSlots(old);
        int index = slots.valueStream().toList().lastIndexOf(IGNORED_SLOTS);
        if (index >= 0) {
            slots.remove(index);
        }
        return ChangeoverCluster.patch(null, null, null)
                .set("ignore_slots", slots.isEmpty() ? null : slots);
    }

    private static ArrayNode ignoredSlots(ClusterConfig config) {
        return ApiJson.parse(config.json()).get("ignore_slots") instanceof ArrayNode slots
                ? slots
                : ApiJson.MAPPER.createArrayNode();
    }

    /// Returns a query that finds a row on a server of the old cluster that has to be restarted.
    String oldServerRestartQuery() {
        return "SELECT WHERE current_setting('wal_level') <> 'logical' OR least(current_setting('max_replication_slots')::int, current_setting('max_wal_senders')::int) < "
                + slots();
    }

    private int workerProcesses() {
        return Math.max(DEFAULT_WORKER_PROCESSES, configured("max_worker_processes", 0))
                + workers();
    }

    /// Returns the patch that gives the new cluster the settings of the old one, and its workers.
    ///
    /// @param keepsMemory whether the plans are the same, so that the memory settings still apply.
    /// @param meaning the settings that change the meaning of statements, and that the old servers
    ///     may have from outside of the dynamic configuration.
    ObjectNode forNewCluster(
            String source,
            DedicatedCluster cluster,
            boolean keepsMemory,
            Map<String, String> meaning) {
        JsonNode original = ApiJson.parse(old.json());
        ObjectNode copied = CopiedConfig.of(old, cluster);
        // The new cluster names itself as the target, so that tamada db changes nothing in it.
        ObjectNode patch = ChangeoverCluster.patch(source, cluster.name(), null);
        patch.set("postgresql", copied.path("postgresql"));
        for (String section : List.of("pooling", "tls_names")) {
            if (original.path("tamada").has(section)) {
                patch.withObjectProperty("tamada")
                        .set(section, original.path("tamada").get(section));
            }
        }
        if (original.at("/tamada/pooling/enabled").asBoolean(false)
                && original.at("/tamada/pooling/reset_sessions").isMissingNode()) {
            // The applications may depend on the state that the old poolers have left in place.
            patch.withObject("/tamada/pooling").put("reset_sessions", false);
        }
        ObjectNode parameters = patch.withObject("/postgresql/parameters");
        // The cluster may have set up its backups already.
        parameters.remove(List.of("archive_mode", "archive_command"));
        for (String parameter : CopiedConfig.MEMORY_PARAMETERS) {
            if (keepsMemory && old.postgres().parameters().containsKey(parameter)) {
                parameters.put(parameter, old.postgres().parameters().get(parameter));
            }
        }
        meaning.forEach((name, value) ->
                parameters.put(
                        parameters
                                .propertyStream()
                                .map(Map.Entry::getKey)
                                .filter(name::equalsIgnoreCase)
                                .findFirst()
                                .orElse(name),
                        value));
        raiseSlots(parameters);
        parameters.put("max_worker_processes", workerProcesses());
        parameters.put(
                "max_logical_replication_workers",
                Math.max(workers(), configured("max_logical_replication_workers", 0)));
        if (cluster.version() >= FIRST_WITH_ORIGIN_LIMIT) {
            parameters.put("max_active_replication_origins", Math.max(slots(), DEFAULT_SLOTS));
        }
        return patch;
    }

    /// Returns a query that finds a row on a server that has not been restarted since the patch of
    /// [#forNewCluster].
    static String newServerRestartQuery() {
        return "SELECT WHERE current_setting('max_worker_processes')::int <= "
                + DEFAULT_WORKER_PROCESSES;
    }
}
