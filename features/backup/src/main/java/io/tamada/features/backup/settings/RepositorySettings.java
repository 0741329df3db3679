package io.tamada.features.backup.settings;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.repository.Repository;
import io.tamada.platform.settings.RetentionSetting;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Reads the settings of either repository. The code that works with one repository serves the
/// second through [#project], which puts its settings in the place of the first one's.
public final class RepositorySettings {

    /// The backups of the two repositories do not load the primary at the same time.
    private static final Map<String, String> SECOND_DEFAULTS =
            Map.of("schedule", "0 4 * * *", "full_schedule", "0 4 * * 0");

    private static final RetentionSetting SECOND_RETENTION =
            new RetentionSetting(ofSecond(BackupSettings.RETENTION));

    private RepositorySettings() {}

    /// Returns null if the cluster does not have that repository.
    ///
    /// @param stored the configuration as etcd has it.
    public static @Nullable Repository repository(
            RepositoryNumber number, @Nullable ClusterConfig stored) {
        return stored == null ? null : BackupSettings.of(project(number, stored)).repository();
    }

    /// Returns why the retention period must not delete anything, or null if it is in effect.
    public static @Nullable String retentionProblem(
            RepositoryNumber number, @Nullable ClusterConfig config) {
        return number == RepositoryNumber.FIRST
                ? BackupSettings.retentionProblem(config)
                : SECOND_RETENTION.problem(BackupSettings.values(config));
    }

    public static ClusterView project(RepositoryNumber number, ClusterView view) {
        ClusterConfig config = view.config();
        return config == null ? view : view.withConfig(project(number, config));
    }

    /// Returns a configuration in which that repository is the first one.
    /// The cluster must not store it.
    public static ClusterConfig project(RepositoryNumber number, ClusterConfig config) {
        if (number == RepositoryNumber.FIRST
                || !(ApiJson.parse(config.json()) instanceof ObjectNode json)
                || !(json.at("/tamada/backup") instanceof ObjectNode backup)) {
            return config;
        }
        JsonNode second = backup.path("second");
        for (SettingDefinition<?> setting : ofEachRepository()) {
            backup.remove(setting.name());
            if (second.hasNonNull(setting.name())) {
                backup.set(setting.name(), second.get(setting.name()));
            } else if (SECOND_DEFAULTS.containsKey(setting.name())) {
                backup.put(setting.name(), SECOND_DEFAULTS.get(setting.name()));
            }
        }
        // A standby has one port for backups, which the first repository may be using.
        backup.remove("from_standby");
        return config.withJson(json.toString());
    }

    /// Returns the settings of the second repository.
    public static List<SettingDefinition<?>> definitions() {
        return ofEachRepository().stream()
                .<SettingDefinition<?>>map(RepositorySettings::ofSecond)
                .toList();
    }

    private static List<SettingDefinition<?>> ofEachRepository() {
        return BackupSettings.DEFINITIONS.stream()
                .filter(it ->
                        !it.equals(BackupSettings.TIME_ZONE)
                                && !it.equals(BackupSettings.PROCESSES))
                .toList();
    }

    private static <T> SettingDefinition<T> ofSecond(SettingDefinition<T> first) {
        String own = SECOND_DEFAULTS.get(first.name());
        return new SettingDefinition<>(
                first.scope(),
                RepositoryNumber.SECOND.key(first.key()),
                first.type(),
                own == null ? first.defaultValue() : null,
                own == null ? first.defaultText() : "`" + own + "`",
                first.effect(),
                List.of(),
                first.isProtected(),
                false,
                "Works like `%s`, for the [second repository](../how-to/backups.md#add-a-second-repository)."
                        .formatted(first.key()));
    }
}
