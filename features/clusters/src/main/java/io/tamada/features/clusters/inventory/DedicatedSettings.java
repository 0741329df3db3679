package io.tamada.features.clusters.inventory;

import io.tamada.command.PortBlock;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.RetentionSetting;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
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
}
