package io.tamada.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Checks what the dynamic configuration says about replication slots.
final class SlotCheck {

    private static final Set<String> FALSE = Set.of("", "0", "false", "no", "off", "null", "~");

    private SlotCheck() {}

    static void check(Section section) {
        for (String name : List.of("permanent_replication_slots", "permanent_slots", "slots")) {
            permanent(section, section.section(name));
        }
        matchers(section);
    }

    private static void permanent(Section section, Section slots) {
        for (Map.Entry<String, YamlValue> slot : slots.tree().entries().entrySet()) {
            slots.ignore(slot.getKey());
            if (!slot.getKey().matches("[a-z0-9_]{1,63}")) {
                section.problems()
                        .warning(
                                slot.getValue().origin(),
                                slots.key(slot.getKey()),
                                "there will be no such slot: a name has up to 63 lower case letters,"
                                        + " digits and underscores");
            } else if (slot.getValue() instanceof YamlValue.Mapping) {
                slot(slots.section(slot.getKey()));
            } else if (!isFalse(slot.getValue())) {
                slots.wrong(slot.getKey(), slot.getValue(), "a mapping, such as {type: physical}");
            }
        }
    }

    /// A physical slot of which no more is said, as in Patroni.
    private static boolean isFalse(YamlValue value) {
        return value instanceof YamlValue.Scalar scalar
                && FALSE.contains(scalar.text().strip().toLowerCase(Locale.ROOT));
    }

    private static void slot(Section slot) {
        String database = slot.text("database");
        String plugin = slot.text("plugin");
        boolean complete = database != null && plugin != null;
        String type = slot.choice("type", complete ? "logical" : "physical", "physical", "logical");
        slot.choice("cluster_type", "", "primary", "standby");
        if (type.equals("logical") && !complete) {
            slot.missing(database == null ? "database" : "plugin", "text, for a logical slot");
        }
        slot.warnAboutTheRest();
    }

    private static void matchers(Section section) {
        YamlValue value = section.value("ignore_slots");
        if (value == null) {
            return;
        }
        if (!(value instanceof YamlValue.Listing list)) {
            section.wrong("ignore_slots", value, "a list of mappings");
            return;
        }
        for (YamlValue item : list.items()) {
            if (!(item instanceof YamlValue.Mapping fields)) {
                section.wrong("ignore_slots", item, "a list of mappings");
                continue;
            }
            Section matcher = new Section(section.problems(), section.key("ignore_slots"), fields);
            matcher.text("name");
            matcher.text("database");
            matcher.text("plugin");
            matcher.choice("type", "", "physical", "logical");
            matcher.warnAboutTheRest();
        }
    }
}
