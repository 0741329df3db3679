package io.tamada.core.cluster;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The settings `parameters_ROLE`, `pg_hba_ROLE` and `pg_ident_ROLE`. A map has no entry for a role
/// whose setting is absent.
///
/// @param standbyRole the role that this member has while its server is in recovery.
public record SettingsByRole(
        Map<ConfiguredRole, Map<String, String>> parameters,
        Map<ConfiguredRole, List<String>> hba,
        Map<ConfiguredRole, List<String>> ident,
        ConfiguredRole standbyRole) {

    private static final String ARCHIVE_MODE = "archive_mode";

    public static final SettingsByRole NONE =
            new SettingsByRole(
                    Collections.emptyMap(), Collections.emptyMap(), Collections.emptyMap());

    public SettingsByRole {
        parameters = Collections.unmodifiableMap(new TreeMap<>(parameters));
        hba = Collections.unmodifiableMap(new TreeMap<>(hba));
        ident = Collections.unmodifiableMap(new TreeMap<>(ident));
    }

    public SettingsByRole(
            Map<ConfiguredRole, Map<String, String>> parameters,
            Map<ConfiguredRole, List<String>> hba,
            Map<ConfiguredRole, List<String>> ident) {
        this(parameters, hba, ident, ConfiguredRole.REPLICA);
    }

    /// Whether any role has settings of its own.
    public boolean isUsed() {
        return hasHba()
                || ident.values().stream().anyMatch(lines -> !lines.isEmpty())
                || parameters.values().stream().anyMatch(values -> !values.isEmpty());
    }

    /// Whether any role has `pg_hba` lines of its own.
    public boolean hasHba() {
        return hba.values().stream().anyMatch(lines -> !lines.isEmpty());
    }

    public Map<String, String> parametersOf(ConfiguredRole role) {
        return parameters.getOrDefault(role, Collections.emptyMap());
    }

    public List<String> hbaOf(ConfiguredRole role) {
        return hba.getOrDefault(role, List.of());
    }

    public List<String> identOf(ConfiguredRole role) {
        return ident.getOrDefault(role, List.of());
    }

    /// Returns these settings of a node's file together with the dynamic ones. As in Patroni, a
    /// setting in the file replaces the dynamic one as a whole, even if it is a mapping.
    public SettingsByRole over(SettingsByRole dynamic) {
        return new SettingsByRole(
                overlaid(dynamic.parameters, parameters),
                overlaid(dynamic.hba, hba),
                overlaid(dynamic.ident, ident));
    }

    private static <T> Map<ConfiguredRole, T> overlaid(
            Map<ConfiguredRole, T> lower, Map<ConfiguredRole, T> upper) {
        Map<ConfiguredRole, T> both = new TreeMap<>(lower);
        both.putAll(upper);
        return both;
    }

    public SettingsByRole asStandbyLeader() {
        return new SettingsByRole(parameters, hba, ident, ConfiguredRole.STANDBY_LEADER);
    }

    private static boolean isOff(String value) {
        return value.matches("(?i)off|false|no|0");
    }

    /// The parameters of a role are merged with the general ones, and its lists replace them.
    PostgresSection applyTo(PostgresSection general, ConfiguredRole role) {
        SortedMap<String, String> merged = new TreeMap<>(general.parameters());
        // This parameter needs a restart, so a promoted standby would archive nothing without it.
        // The value `on` has no effect during recovery.
        String archives = parametersOf(ConfiguredRole.PRIMARY).getOrDefault(ARCHIVE_MODE, "off");
        if (!isOff(archives) && isOff(merged.getOrDefault(ARCHIVE_MODE, "off"))) {
            merged.put(ARCHIVE_MODE, "on");
        }
        merged.putAll(parametersOf(role));
        return general.with()
                .parameters(merged)
                .hba(hbaOf(role).isEmpty() ? general.hba() : hbaOf(role))
                .ident(identOf(role).isEmpty() ? general.ident() : identOf(role))
                .byRole(NONE)
                .build();
    }
}
