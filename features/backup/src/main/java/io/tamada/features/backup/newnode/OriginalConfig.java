package io.tamada.features.backup.newnode;

import io.tamada.config.SettingTrees;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.features.api.SetupExtension.ProvidedData;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.setup.SetupRules;
import io.tamada.platform.json.Json;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonPointer;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Derives the dynamic configuration of a restored cluster from that of its original.
///
/// @param original the contents of `patroni.dynamic.json` without the omitted settings; null if
///     the backup has no usable file.
/// @param omitted the settings that were not restored and that the operator may miss.
/// @param hbaFile the contents of `pg_hba.conf` in the backup; empty if it has none.
record OriginalConfig(
        @Nullable Map<String, Object> original, List<String> omitted, String hbaFile) {

    /// These settings describe the situation of the original. A permanent slot would be created at
    /// the new position, where it retains WAL for a consumer that cannot continue from there.
    private static final List<String> OF_THE_ORIGINAL =
            List.of(
                    "pause",
                    "tamada.pause_reason",
                    "tamada.pause_until",
                    "tamada.virtual_ip",
                    "tamada.virtual_ip_node",
                    "standby_cluster",
                    RegionLink.SECTION,
                    RepositoryNumber.SECOND_SECTION,
                    "slots",
                    "postgresql.recovery_conf",
                    "postgresql.parameters.archive_library");

    /// @param json null if the backup has no such file.
    static OriginalConfig of(@Nullable String json, String hbaFile) {
        ObjectNode config = json == null ? null : parse(json);
        if (config == null) {
            return new OriginalConfig(null, List.of(), hbaFile);
        }
        List<String> omitted = new ArrayList<>();
        for (String key : OF_THE_ORIGINAL) {
            if (remove(config, key)) {
                omitted.add(key);
            }
        }
        for (ConfiguredRole role : ConfiguredRole.values()) {
            // These would override the managed parameters, and write to the original's archive.
            String key = role.keyOf("postgresql.parameters");
            for (Map.Entry<String, JsonNode> parameter :
                    List.copyOf(config.at("/" + key.replace('.', '/')).properties())) {
                String name = parameter.getKey();
                if (name.matches("(?i)archive_(mode|command|library)")
                        && remove(config, key + "." + name)) {
                    omitted.add(key + "." + name);
                }
            }
        }
        // The new cluster has another secret store, and may get another repository.
        SetupRules.repositorySettings(null).forEachEntry((key, _) -> remove(config, key));
        return new OriginalConfig(
                Json.MAPPER.convertValue(config, new TypeReference<Map<String, Object>>() {}),
                omitted,
                hbaFile);
    }

    private static @Nullable ObjectNode parse(String json) {
        try {
            return Json.MAPPER.readTree(json) instanceof ObjectNode config ? config : null;
        } catch (JacksonException _) {
            return null;
        }
    }

    private static boolean remove(ObjectNode config, String key) {
        JsonPointer path = JsonPointer.compile("/" + key.replace('.', '/'));
        return config.at(path.head()) instanceof ObjectNode section
                && section.remove(path.last().getMatchingProperty()) != null;
    }

    /// Returns the parameters of the primary by their names in lower case.
    Map<String, String> parameters() {
        Map<String, String> values = new HashMap<>();
        var postgresql = SettingTrees.section(original == null ? Map.of() : original, "postgresql");
        SettingTrees.overlaid(
                        SettingTrees.section(postgresql, "parameters"),
                        SettingTrees.section(
                                postgresql, ConfiguredRole.PRIMARY.keyOf("parameters")))
                .forEach((name, value) -> {
                    if (value != null) {
                        values.put(String.valueOf(name).toLowerCase(Locale.ROOT), value.toString());
                    }
                });
        return values;
    }

    /// @param changed the new value of each parameter of PostgreSQL, or null to remove it.
    OriginalConfig withParameters(Map<String, @Nullable String> changed) {
        if (original == null || changed.isEmpty()) {
            return this;
        }
        Map<Object, Object> postgresql =
                new LinkedHashMap<>(SettingTrees.section(original, "postgresql"));
        Map<Object, Object> parameters =
                new LinkedHashMap<>(SettingTrees.section(postgresql, "parameters"));
        parameters
                .keySet()
                .removeIf(name -> changed.containsKey(name.toString().toLowerCase(Locale.ROOT)));
        changed.forEach((name, value) -> parameters.computeIfAbsent(name, _ -> value));
        postgresql.put("parameters", parameters);
        for (ConfiguredRole role : ConfiguredRole.values()) {
            String key = role.keyOf("parameters");
            Map<Object, Object> own = new LinkedHashMap<>(SettingTrees.section(postgresql, key));
            if (own.keySet()
                    .removeIf(name ->
                            changed.containsKey(name.toString().toLowerCase(Locale.ROOT)))) {
                postgresql.put(key, own);
            }
        }
        Map<String, Object> config = new LinkedHashMap<>(original);
        config.put("postgresql", postgresql);
        return new OriginalConfig(config, omitted, hbaFile);
    }

    /// Warns about the settings that are missing, and returns the others for `tamada setup`.
    ///
    /// @param keepsWal whether WAL is kept until backups are set up, so that the history file and
    ///     the first segments of the new timeline reach the repository.
    /// @param saved the file that keeps the configuration of the original.
    ProvidedData provided(boolean keepsWal, Path saved, Consumer<String> warnings) {
        if (original == null) {
            warnings.accept(
                    "the backup has no dynamic configuration, so the cluster gets the initial settings of a new one");
        } else if (!omitted.isEmpty()) {
            warnings.accept(
                    "these settings of the original were not restored: %s; see %s"
                            .formatted(String.join(", ", omitted), saved));
        }
        String command = keepsWal ? ManagedArchiveCommand.ARCHIVE : ManagedArchiveCommand.NONE;
        return new ProvidedData(
                original, saved, hbaFile, Map.of("archive_mode", "on", "archive_command", command));
    }
}
