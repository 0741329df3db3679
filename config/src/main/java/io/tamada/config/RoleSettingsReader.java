package io.tamada.config;

import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.cluster.SettingsByRole;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingDefinition;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Reads the settings by role from a section `postgresql`.
final class RoleSettingsReader {

    private RoleSettingsReader() {}

    static SettingsByRole read(Section section) {
        return new SettingsByRole(
                parameters(section),
                lines(section, ClusterSettings.PG_HBA_BY_ROLE),
                lines(section, ClusterSettings.PG_IDENT_BY_ROLE));
    }

    static Map<ConfiguredRole, Map<String, String>> parameters(Section section) {
        Map<ConfiguredRole, Map<String, String>> found = new EnumMap<>(ConfiguredRole.class);
        ClusterSettings.PARAMETERS_BY_ROLE.forEach((role, setting) -> {
            if (section.has(setting)) {
                found.put(role, parameters(section, setting));
            }
        });
        return found;
    }

    private static Map<String, String> parameters(Section section, SettingDefinition<?> setting) {
        Map<String, String> values = new TreeMap<>();
        section.scalars(setting)
                .forEach((written, value) -> {
                    String key = section.key(setting.name() + "." + written);
                    String name = written.toLowerCase(Locale.ROOT);
                    if (PostgresqlSettings.CLUSTER_WIDE.contains(name)) {
                        section.problems()
                                .warning(
                                        value.origin(),
                                        key,
                                        "ignored, because it must be the same in all roles");
                    } else if (ParameterCheck.checkName(section, key, written, value)
                            && value.value() != null) {
                        values.put(name, ParameterCheck.text(value));
                    }
                });
        return values;
    }

    private static Map<ConfiguredRole, List<String>> lines(
            Section section, Map<ConfiguredRole, SettingDefinition<List<String>>> settings) {
        Map<ConfiguredRole, List<String>> found = new EnumMap<>(ConfiguredRole.class);
        settings.forEach((role, setting) -> {
            List<String> lines = section.find(setting);
            if (lines != null) {
                found.put(role, lines);
            }
        });
        return found;
    }
}
