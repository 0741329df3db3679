package io.tamada.config;

import io.tamada.core.cluster.BooleanSetting;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Finds the [UnsupportedSetting]s. They belong to Patroni's releases after 4.1, and affect who may
/// connect or which commits survive a failover.
public final class UnsupportedCheck {

    private static final String PG_HOSTS = "pg_hosts";

    private UnsupportedCheck() {}

    /// Returns a message for each unsupported setting of a dynamic configuration.
    public static List<String> in(String json) {
        YamlValue.Mapping mapping = JsonValueReader.read(json);
        return mapping == null ? List.of() : in(mapping);
    }

    static List<String> in(YamlValue.Mapping mapping) {
        Problems problems = new Problems();
        dynamic(Section.root(problems, mapping, ClusterSettings.schema()));
        return problems.unsupported().stream().map(UnsupportedSetting::message).toList();
    }

    static void dynamic(Section section) {
        crossSite(section);
        for (SettingDefinition<?> setting : ClusterSettings.MANAGE_STANDBY_SLOTS) {
            YamlValue value = section.value(setting);
            if (value != null && !isOff(value)) {
                report(
                        section,
                        setting.name(),
                        value,
                        "a logical subscriber could receive commits that a failover loses; remove the setting, and set the parameter synchronized_standby_slots yourself");
            }
        }
        postgresql(section.section("postgresql"));
    }

    /// Checks the section `postgresql` of a node's file or of the dynamic configuration.
    static void postgresql(Section section) {
        List<String> names = new ArrayList<>(List.of(PG_HOSTS));
        for (ConfiguredRole role : ConfiguredRole.values()) {
            names.add(role.keyOf(PG_HOSTS));
        }
        for (String name : names) {
            YamlValue value = section.value(name);
            boolean isEmpty = value instanceof YamlValue.Listing list && list.items().isEmpty();
            if (value != null && !isEmpty) {
                // The lines may contain the command for a passphrase, so they are not shown.
                section.problems()
                        .unsupported(
                                value.origin(),
                                section.key(name),
                                value.kind(),
                                "the certificates and the trusted authorities of these host names would not be used; remove the setting, and write pg_hosts.conf yourself");
            }
        }
    }

    private static void crossSite(Section section) {
        YamlValue value = section.value(ClusterSettings.SYNCHRONOUS_CROSS_SITE);
        if (value == null || isOff(value)) {
            return;
        }
        String mode =
                value instanceof YamlValue.Scalar scalar
                        ? scalar.text().toLowerCase(Locale.ROOT)
                        : "";
        if (!mode.equals("any") && !(mode.equals("prefer_remote") && prefersRemote(section))) {
            report(
                    section,
                    ClusterSettings.SYNCHRONOUS_CROSS_SITE.name(),
                    value,
                    "commits could wait for other standbys than this value allows; remove the setting, and use tamada.sites.synchronous or the tag nosync");
        }
    }

    /// Tamada prefers another site for one synchronous standby, but not for further ones.
    private static boolean prefersRemote(Section section) {
        YamlValue count = section.value(ClusterSettings.SYNCHRONOUS_NODE_COUNT);
        YamlValue automatic = at(section, ClusterSettings.AUTOMATIC_NODE_COUNT);
        boolean isOne =
                count == null
                        ? automatic == null || isOff(automatic)
                        : Long.valueOf(1).equals(Section.asNumber(count));
        return isOne && !isOff(at(section, ClusterSettings.SITES_SYNCHRONOUS));
    }

    private static @Nullable YamlValue at(Section root, SettingDefinition<?> setting) {
        YamlValue value = root.tree();
        for (String name : setting.key().split("\\.", -1)) {
            value = value instanceof YamlValue.Mapping mapping ? mapping.entries().get(name) : null;
        }
        return value;
    }

    private static boolean isOff(@Nullable YamlValue value) {
        return value instanceof YamlValue.Scalar scalar
                && (Boolean.FALSE.equals(scalar.value())
                        || Boolean.FALSE.equals(BooleanSetting.of(scalar.text())));
    }

    private static void report(Section section, String name, YamlValue value, String why) {
        String key = section.key(name);
        section.problems().unsupported(value.origin(), key, SafeText.of(key, value), why);
    }
}
