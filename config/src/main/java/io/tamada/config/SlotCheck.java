package io.tamada.config;

import io.tamada.platform.settings.ClusterSettings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Validates the settings of replication slots in the dynamic configuration.
final class SlotCheck {

    private static final Set<String> FALSE = Set.of("", "0", "false", "no", "off", "null", "~");

    private SlotCheck() {}

    static void check(Section section) {
        for (var key : ClusterSettings.SLOT_KEYS) {
            permanent(section, section.section(key));
        }
        matchers(section);
    }

    private static void permanent(Section section, Section slots) {
        for (Map.Entry<String, YamlValue> slot : slots.tree().entries().entrySet()) {
            if (!slot.getKey().matches("[a-z0-9_]{1,63}")) {
                section.problems()
                        .warning(
                                slot.getValue().origin(),
                                slots.key(slot.getKey()),
                                "this slot will not be created: a slot name consists of up to 63"
                                        + " lowercase letters, digits and underscores");
            } else if (slot.getValue() instanceof YamlValue.Mapping) {
                slot(slots.section(slot.getKey()));
            } else if (!isFalse(slot.getValue())) {
                slots.wrong(slot.getKey(), slot.getValue(), "a mapping, such as {type: physical}");
            }
        }
    }

    /// As in Patroni, such a value defines a physical slot without further properties.
    private static boolean isFalse(YamlValue value) {
        return value instanceof YamlValue.Scalar scalar
                && FALSE.contains(scalar.text().strip().toLowerCase(Locale.ROOT));
    }

    private static void slot(Section slot) {
        String database = slot.find(ClusterSettings.SLOT_DATABASE);
        String plugin = slot.find(ClusterSettings.SLOT_PLUGIN);
        boolean complete = database != null && plugin != null;
        String type = slot.find(ClusterSettings.SLOT_TYPE);
        var _ = slot.find(ClusterSettings.SLOT_CLUSTER_TYPE);
        if ("logical".equals(type) && !complete) {
            slot.missing(
                    database == null ? ClusterSettings.SLOT_DATABASE : ClusterSettings.SLOT_PLUGIN,
                    "text, for a logical slot");
        }
        slot.warnAboutTheRest();
    }

    private static void matchers(Section section) {
        YamlValue value = section.value(ClusterSettings.IGNORE_SLOTS);
        if (value == null) {
            return;
        }
        if (!(value instanceof YamlValue.Listing list)) {
            section.wrong(ClusterSettings.IGNORE_SLOTS.name(), value, "a list of mappings");
            return;
        }
        for (YamlValue item : list.items()) {
            if (!(item instanceof YamlValue.Mapping fields)) {
                section.wrong(ClusterSettings.IGNORE_SLOTS.name(), item, "a list of mappings");
                continue;
            }
            Section matcher = section.item(ClusterSettings.IGNORE_SLOTS, fields);
            for (var property :
                    List.of(
                            ClusterSettings.IGNORED_NAME,
                            ClusterSettings.IGNORED_DATABASE,
                            ClusterSettings.IGNORED_PLUGIN,
                            ClusterSettings.IGNORED_TYPE)) {
                var _ = matcher.find(property);
            }
            matcher.warnAboutTheRest();
        }
    }
}
