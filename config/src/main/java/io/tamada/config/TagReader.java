package io.tamada.config;

import io.tamada.core.member.MemberTags;
import io.tamada.platform.settings.SettingDefinition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads `tags`.
final class TagReader {

    private TagReader() {}

    static MemberTags read(Section section) {
        SortedMap<String, Object> tags = new TreeMap<>();
        for (var flag :
                List.of(
                        TagSchema.NOFAILOVER,
                        TagSchema.NOLOADBALANCE,
                        TagSchema.CLONEFROM,
                        TagSchema.NOSYNC,
                        TagSchema.NOSTREAM)) {
            putIfPresent(section, flag, tags);
        }
        for (var priority : List.of(TagSchema.FAILOVER_PRIORITY, TagSchema.SYNC_PRIORITY)) {
            // A priority is only validated here. It is published as written, so it may be a string.
            var _ = section.find(priority);
        }
        putIfPresent(section, TagSchema.REPLICATEFROM, tags);
        for (Map.Entry<String, YamlValue> entry : section.tree().entries().entrySet()) {
            Object plain = YamlValue.plain(entry.getValue());
            if (!(entry.getValue() instanceof YamlValue.Scalar)) {
                section.wrong(entry.getKey(), entry.getValue(), "a single value");
            } else if (plain != null) {
                tags.putIfAbsent(entry.getKey(), plain);
                warnAboutTag(section, entry.getKey());
            }
        }
        conflict(
                section,
                tags,
                TagSchema.NOFAILOVER.name(),
                TagSchema.FAILOVER_PRIORITY.name(),
                new MemberTags(tags).failoverPriority() <= 0);
        conflict(
                section,
                tags,
                TagSchema.NOSYNC.name(),
                TagSchema.SYNC_PRIORITY.name(),
                new MemberTags(tags).syncPriority() <= 0);
        for (var flag : List.of(TagSchema.CLONEFROM, TagSchema.NOLOADBALANCE, TagSchema.NOSTREAM)) {
            // Patroni publishes these tags only if they are true.
            tags.remove(flag.name(), false);
        }
        return new MemberTags(tags);
    }

    /// Users may add their own tags, but a misspelled known tag would silently restrict nothing.
    private static void warnAboutTag(Section section, String name) {
        Set<String> declared = NodeSchema.schema().namesIn("tags");
        for (String known : declared) {
            if (!declared.contains(name) && NearestKey.isAlike(name, known)) {
                section.warn(
                        name,
                        "treated as a custom tag, which Tamada does not act on; nearest known tag: "
                                + section.key(known));
                return;
            }
        }
    }

    /// A priority of zero means the same as the flag. If both are present, the flag takes
    /// precedence and is published even if it is false.
    private static void conflict(
            Section section,
            SortedMap<String, Object> tags,
            String flag,
            String priority,
            boolean neverByPriority) {
        YamlValue value = section.value(priority);
        if (value == null) {
            tags.remove(flag, false);
        } else if (tags.get(flag) instanceof Boolean never && never != neverByPriority) {
            section.warn(
                    priority,
                    "Conflicting configuration between %s: %s and %s: %s. Defaulting to %s: %s"
                            .formatted(
                                    flag,
                                    python(never),
                                    priority,
                                    tags.get(priority),
                                    flag,
                                    python(never)));
        }
    }

    /// Spells the value as Patroni's log does, so that a search for that line finds this one.
    private static String python(boolean flag) {
        return flag ? "True" : "False";
    }

    private static void putIfPresent(
            Section section, SettingDefinition<?> tag, SortedMap<String, Object> tags) {
        Object value = section.find(tag);
        if (value != null) {
            tags.put(tag.name(), value);
        }
    }
}
