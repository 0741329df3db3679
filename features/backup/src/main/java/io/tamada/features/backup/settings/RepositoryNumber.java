package io.tamada.features.backup.settings;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.backup.repository.Repository;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.rest.api.ApiJson;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One of the two repositories of a cluster.
///
/// The second repository has its own settings, files, records, lock and operations, so neither
/// waits for the other. The code that works with one repository serves the second through
/// [#project], which puts its settings in the place of the first one's.
public enum RepositoryNumber {
    FIRST,
    SECOND;

    private static final String SECTION = "tamada.backup.";
    public static final String SECOND_SECTION = SECTION + "second";

    /// The backups of the two repositories do not load the primary at the same time.
    private static final Map<String, String> SECOND_DEFAULTS =
            Map.of("schedule", "0 4 * * *", "full_schedule", "0 4 * * 0");

    private static final Pattern ADVICE =
            Pattern.compile(
                    "tamada (backup (setup|create|verify|status|list|expire|delete)|restore(?= --in-place))\\b(?! --second)");

    /// Returns the name that an operation, a lock, a record or a secret has for this repository.
    public String named(String name) {
        return this == FIRST ? name : "second-" + name;
    }

    /// Returns the key that a setting of the first repository has for this one.
    public String key(String key) {
        return this == FIRST ? key : SECOND_SECTION + "." + key.substring(SECTION.length());
    }

    /// Returns the path that an endpoint of the first repository has for this one.
    public String path(String path) {
        return this == FIRST ? path : path.replaceFirst("^/v1/backups", "$0/second");
    }

    /// Returns the directory of a member's files for this repository.
    public Path directory(Path stateDirectory) {
        return stateDirectory.resolve(this == FIRST ? "backup" : "backup/second");
    }

    /// Makes the commands that a text suggests act on this repository.
    public String advice(String text) {
        return this == FIRST
                ? text
                : ADVICE.matcher(text)
                        .replaceAll("$0 --second")
                        .replace("has no backup repository", "has no second backup repository");
    }

    /// Returns why this repository cannot be set up at a location, or null if it can.
    ///
    /// @param config not projected.
    public @Nullable String conflict(@Nullable ClusterConfig config, String location) {
        Repository first = BackupSettings.of(config).repository();
        Repository other =
                this == SECOND || config == null
                        ? first
                        : BackupSettings.of(SECOND.project(config)).repository();
        if (this == SECOND && first == null) {
            return "A second repository needs a first one. Set that up without --second.";
        }
        return other != null && other.location().equals(location)
                ? "%s is already the other repository of the cluster.".formatted(location)
                : null;
    }

    public ClusterView project(ClusterView view) {
        ClusterConfig config = view.config();
        return config == null ? view : view.withConfig(project(config));
    }

    /// Returns a configuration in which this repository is the first one. It must not be stored.
    public ClusterConfig project(ClusterConfig config) {
        if (this == FIRST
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
                .<SettingDefinition<?>>map(RepositoryNumber::ofSecond)
                .toList();
    }

    private static List<SettingDefinition<?>> ofEachRepository() {
        return BackupSettings.DEFINITIONS.stream()
                .filter(
                        it ->
                                !it.equals(BackupSettings.TIME_ZONE)
                                        && !it.equals(BackupSettings.PROCESSES))
                .toList();
    }

    private static <T> SettingDefinition<T> ofSecond(SettingDefinition<T> first) {
        String own = SECOND_DEFAULTS.get(first.name());
        return new SettingDefinition<>(
                first.scope(),
                SECOND.key(first.key()),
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
