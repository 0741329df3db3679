package io.tamada.features.clusters.shared;

import io.tamada.command.PortBlock;
import io.tamada.command.ServiceRequest;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.text.Quoting;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.RetentionSetting;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The host cluster's settings for its dedicated clusters.
///
/// @param plans the built-in plans and those of the user, by name.
public record DedicatedSettings(
        SequencedMap<String, ResourcePlan> plans, PortBlock firstPorts, Duration backupRetention) {

    public static final SettingDefinition<List<String>> PLANS =
            SettingDefinition.cluster(
                            "tamada.clusters.plans",
                            SettingType.jsonList(
                                    "list of plans",
                                    "a mapping with name, memory (at least 512MB) and optionally cpu_weight (1 to 10000)",
                                    item -> ResourcePlan.parse(item) != null))
                    .protect()
                    .describedAs(
                            "Lists [plans for dedicated clusters](../how-to/dedicated-clusters.md#plans), in addition to `small`, `medium` and `large`. An item has `name`, `memory` and `cpu_weight`. A change does not affect existing clusters.");

    public static final SettingDefinition<Integer> FIRST_PORT =
            SettingDefinition.cluster(
                            "tamada.clusters.first_port",
                            SettingType.integer(PortBlock.LOWEST, PortBlock.HIGHEST))
                    .withDefault(20_000)
                    .protect()
                    .describedAs(
                            "Sets the lowest port for dedicated clusters. Each cluster gets the first ten consecutive ports that are free on all its machines.");

    public static final SettingDefinition<Duration> BACKUP_RETENTION =
            SettingDefinition.cluster(
                            "tamada.clusters.backup_retention", SettingType.POSITIVE_DURATION)
                    .withDefault(Duration.ofDays(30))
                    .protect()
                    .describedAs(
                            "Sets how long the backups of a dedicated cluster are kept after it has been destroyed. A change does not affect clusters that are already destroyed.");

    public static final RetentionSetting RETENTION_RULE = new RetentionSetting(BACKUP_RETENTION);

    private static final int OLDEST_VERSION = 13;
    private static final int NEWEST_VERSION = 99;

    public static DedicatedSettings of(@Nullable ClusterConfig config) {
        SettingValues values =
                ClusterConfigCodec.values(
                        Objects.requireNonNullElse(config, ClusterConfig.DEFAULTS));
        SequencedMap<String, ResourcePlan> plans = new LinkedHashMap<>();
        ResourcePlan.BUILT_IN.forEach(plan -> plans.put(plan.name(), plan));
        List<String> own = values.find(PLANS);
        for (String item : own == null ? List.<String>of() : own) {
            ResourcePlan plan = Objects.requireNonNull(ResourcePlan.parse(item));
            plans.put(plan.name(), plan);
        }
        return new DedicatedSettings(
                plans,
                new PortBlock(values.get(FIRST_PORT)),
                RETENTION_RULE.problem(values) == null
                        ? values.get(BACKUP_RETENTION)
                        : BACKUP_RETENTION.requireDefault());
    }

    /// @param name null for the default plan.
    public @Nullable ResourcePlan plan(@Nullable String name) {
        return plans.get(name == null ? ResourcePlan.DEFAULT : name.toLowerCase(Locale.ROOT));
    }

    /// Returns what is wrong with these choices for a new cluster, or null.
    public @Nullable String problem(
            @Nullable String plan, @Nullable Integer version, @Nullable Integer nodes) {
        if (plan != null && plan(plan) == null) {
            return "plan: found '%.40s', expected one of %s"
                    .formatted(Quoting.printable(plan), String.join(", ", plans.keySet()));
        } else if (version != null && (version < OLDEST_VERSION || version > NEWEST_VERSION)) {
            return "version: found %d, expected a major version of PostgreSQL from %d"
                    .formatted(version, OLDEST_VERSION);
        } else if (nodes != null
                && (nodes < 1 || nodes > ServiceRequest.NodeParameters.MAX_HOSTS)) {
            return "nodes: found %d, expected 1 to %d"
                    .formatted(nodes, ServiceRequest.NodeParameters.MAX_HOSTS);
        }
        return null;
    }
}
