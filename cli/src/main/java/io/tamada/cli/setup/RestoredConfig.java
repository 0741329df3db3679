package io.tamada.cli.setup;

import io.tamada.config.NewCluster;
import io.tamada.config.SettingTrees;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.features.api.SetupExtension.ProvidedData;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Combines the dynamic configuration of restored data with the settings of a new cluster.
final class RestoredConfig {

    private RestoredConfig() {}

    /// Returns the configuration file with the restored settings in `bootstrap.dcs`. Options that
    /// were given to `setup` override them.
    static Map<String, Object> appliedTo(
            Map<String, Object> file, NodePlan plan, ProvidedData data) {
        Map<String, Object> original = data.config();
        Map<?, ?> initial =
                NewCluster.untuned(
                        SettingTrees.section(SettingTrees.section(file, "bootstrap"), "dcs"));
        Map<String, Object> dynamic =
                SettingTrees.overlaid(original == null ? initial : original, Map.of());
        List<String> chosen = new ArrayList<>();
        if (plan.options().ttl != null) {
            chosen.addAll(List.of("ttl", "loop_wait", "retry_timeout"));
        }
        if (plan.options().synchronous != null) {
            chosen.addAll(List.of("synchronous_mode", "synchronous_mode_strict"));
        }
        chosen.forEach(key -> dynamic.compute(key, (_, _) -> initial.get(key)));
        Map<String, Object> own = new LinkedHashMap<>();
        if (initial.containsKey("tamada")) {
            Map<Object, Object> tamada =
                    new LinkedHashMap<>(SettingTrees.section(initial, "tamada"));
            if (SettingTrees.section(dynamic, "tamada").containsKey("pooling")) {
                // The poolers treat the sessions as they did in the original.
                Map<Object, Object> pooling =
                        new LinkedHashMap<>(SettingTrees.section(tamada, "pooling"));
                pooling.remove("reset_sessions");
                tamada.put("pooling", pooling);
            }
            own.put("tamada", tamada);
        }
        Map<String, Object> postgresql = new LinkedHashMap<>();
        postgresql.put("pg_hba", hba(plan, initial, data));
        postgresql.put("parameters", data.parameters());
        for (ConfiguredRole role : ConfiguredRole.values()) {
            List<String> rules = linesOf(dynamic, role.keyOf("pg_hba"));
            if (!rules.isEmpty()) {
                postgresql.put(
                        role.keyOf("pg_hba"),
                        NodeConfig.hba(plan, rules).stream().distinct().toList());
            }
        }
        own.put("postgresql", postgresql);
        Map<String, Object> result = new LinkedHashMap<>(file);
        result.put("bootstrap", Map.of("dcs", SettingTrees.overlaid(dynamic, own)));
        return result;
    }

    /// Returns the original's rules for clients, after those that the members need.
    private static List<String> hba(NodePlan plan, Map<?, ?> initial, ProvidedData data) {
        List<String> rules = hbaOf(data.config() == null ? Map.of() : data.config());
        if (rules.isEmpty()) {
            rules = GeneratedConfig.lines(data.hbaFile(), GeneratedConfig.HBA_TYPES);
        }
        return NodeConfig.hba(plan, rules.isEmpty() ? hbaOf(initial) : rules).stream()
                .distinct()
                .toList();
    }

    private static List<String> hbaOf(Map<?, ?> dynamic) {
        return linesOf(dynamic, "pg_hba");
    }

    private static List<String> linesOf(Map<?, ?> dynamic, String name) {
        return SettingTrees.section(dynamic, "postgresql").get(name) instanceof List<?> rules
                ? rules.stream().map(String::valueOf).toList()
                : List.of();
    }
}
