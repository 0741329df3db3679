package io.tamada.features.clusters.host;

import io.tamada.config.NewCluster;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.rest.api.ApiJson;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// Derives the first dynamic configuration of a follower or a fork. It takes from the source only
/// what the data and its clients need. The backups, the slots, the webhooks and the addresses of
/// the source belong to the source alone.
public final class CopiedConfig {

    /// These values of the source suit only its own plan. A copy is tuned for its plan instead.
    public static final List<String> MEMORY_PARAMETERS =
            List.of("shared_buffers", "effective_cache_size", "maintenance_work_mem", "work_mem");

    /// The parameters that a copy takes neither from the dynamic configuration of its source nor
    /// from `ALTER SYSTEM`, because they refer to the source's archive, its standbys or its memory.
    public static final String OWN_PARAMETERS =
            "archive_(mode|command|library|cleanup_command|timeout)|restore_command|recovery_\\w+|primary_\\w+"
                    + "|synchronous_standby_names|synchronized_standby_slots|sync_replication_slots|external_pid_file|"
                    + String.join("|", MEMORY_PARAMETERS);

    private CopiedConfig() {}

    public static ObjectNode of(ClusterConfig source, DedicatedCluster copy) {
        JsonNode original = ApiJson.parse(source.json());
        int ttl = Math.clamp(source.ttl().toSeconds(), NewCluster.MIN_TTL, NewCluster.MAX_TTL);
        ObjectNode config =
                ApiJson.MAPPER.valueToTree(
                        new NewCluster(ttl, copy.synchronous(), /* pooling= */ false)
                                .bootstrap()
                                .get("dcs"));
        ObjectNode postgresql = config.withObjectProperty("postgresql");
        config.withObject("/tamada/tuning").put("memory", copy.plan().memoryMb() + "MB");
        copy(original.path("postgresql"), postgresql, name -> name, copy);
        for (ConfiguredRole role : ConfiguredRole.values()) {
            copy(original.path("postgresql"), postgresql, role::keyOf, copy);
        }
        if (original.at("/tamada/pooling") instanceof ObjectNode pooling) {
            config.withObjectProperty("tamada").set("pooling", pooling);
        }
        return config;
    }

    /// Copies the parameters and the rules for clients.
    ///
    /// @param key returns the key of a setting, which is either the general one or that of a role.
    private static void copy(
            JsonNode original,
            ObjectNode postgresql,
            UnaryOperator<String> key,
            DedicatedCluster copy) {
        String parameters = key.apply("parameters");
        original.path(parameters)
                .forEachEntry((name, value) -> {
                    if (!name.toLowerCase(Locale.ROOT).matches(OWN_PARAMETERS)) {
                        postgresql.withObjectProperty(parameters).set(name, value);
                    }
                });
        for (String file : List.of(key.apply("pg_hba"), key.apply("pg_ident"))) {
            if (original.get(file) instanceof ArrayNode lines) {
                postgresql.set(file, lines);
            }
        }
        if (copy.followed() == null
                && postgresql.get(key.apply("pg_hba")) instanceof ArrayNode rules
                && !rules.isEmpty()) {
            // The superuser of the source may have another name.
            StringNode members =
                    StringNode.valueOf(
                            "hostssl all %s,%s all scram-sha-256"
                                    .formatted(
                                            SourceIdentity.SUPERUSER, SourceIdentity.REPLICATOR));
            if (rules.valueStream().noneMatch(members::equals)) {
                rules.insert(0, members);
            }
        }
    }

    /// Returns the value of `standby_cluster.host`. The primary comes first, because PostgreSQL
    /// waits for minutes before it skips a machine that is turned off. Hosts are only removed while
    /// the addresses of all members are known.
    ///
    /// @param before the present value; empty if there is none.
    public static String hosts(List<ClusterInfo.ClusterMemberInfo> source, String before) {
        Stream<String> known =
                source.stream()
                        .sorted(Comparator.comparing(member -> !member.isPrimary()))
                        .map(ClusterInfo.ClusterMemberInfo::host)
                        .filter(Objects::nonNull);
        boolean isComplete = source.stream().allMatch(member -> member.host() != null);
        return Stream.concat(
                        known,
                        isComplete || before.isEmpty()
                                ? Stream.empty()
                                : Stream.of(before.split(",", -1)))
                .distinct()
                .collect(Collectors.joining(","));
    }
}
