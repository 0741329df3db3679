package io.tamada.rest.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingsSchema;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// JSON merge patch (RFC 7396) of the dynamic configuration: null takes a setting away.
public final class ConfigPatch {

    /// What a node runs as a command or loads as code, where it writes files of any name, and who
    /// is let in: whoever is a superuser runs what he likes.
    private static final List<String> COMMANDS =
            List.of(
                    "pg_hba",
                    "pg_ident",
                    "hba_file",
                    "ident_file",
                    "custom_conf",
                    "log_directory",
                    "log_filename",
                    "oauth_validator_libraries",
                    "extension_control_path",
                    "archive_command",
                    "archive_cleanup_command",
                    "archive_library",
                    "restore_command",
                    "recovery_end_command",
                    "ssl_passphrase_command",
                    "shared_preload_libraries",
                    "session_preload_libraries",
                    "local_preload_libraries",
                    "jit_provider",
                    "dynamic_library_path",
                    "callbacks",
                    "pre_promote",
                    "before_stop",
                    "create_replica_methods",
                    "create_replica_method",
                    "basebackup",
                    "command");

    private static final int LONGEST_LIST = 2000;
    private static final String STANDBY_CLUSTER = "standby_cluster";
    private static final String POSTGRESQL = "postgresql";
    private static final String PARAMETERS = "parameters";
    private static final String SLOTS = "slots";
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private ConfigPatch() {}

    /// Merges `patch` into `target`.
    ///
    /// @return whether that changes anything.
    public static boolean apply(ObjectNode target, ObjectNode patch) {
        boolean changed = false;
        for (Map.Entry<String, JsonNode> entry : patch.properties()) {
            String name = entry.getKey();
            JsonNode wanted = entry.getValue();
            JsonNode now = target.get(name);
            if (wanted.isNull()) {
                changed |= target.remove(name) != null;
            } else if (wanted instanceof ObjectNode inner && now instanceof ObjectNode there) {
                changed |= apply(there, inner);
            } else if (wanted instanceof ObjectNode slots && name.equals(SLOTS)) {
                // There, as in Patroni, null is a value: a slot of which no more is said.
                target.set(name, slots);
                changed = true;
            } else if (wanted instanceof ObjectNode inner) {
                ObjectNode fresh = Body.empty();
                apply(fresh, inner);
                target.set(name, fresh);
                changed = true;
            } else if (!isSame(now, wanted)) {
                target.set(name, wanted);
                changed = true;
            }
        }
        return changed;
    }

    /// As in Patroni, 5 and "5" are one value, whichever is written.
    private static boolean isSame(@Nullable JsonNode now, JsonNode wanted) {
        return wanted.equals(now)
                || (now != null
                        && now.isValueNode()
                        && wanted.isValueNode()
                        && now.asText().equals(wanted.asText()));
    }

    /// The names, with their path, of settings that make a node run a command, or let somebody in
    /// who can, and that are others after a change.
    ///
    /// @param before null when there is no configuration, or it is not known.
    static SortedSet<String> changedCommands(@Nullable ObjectNode before, ObjectNode after) {
        SortedMap<String, JsonNode> was = new TreeMap<>();
        SortedMap<String, JsonNode> is = new TreeMap<>();
        if (before != null) {
            collect("", before, was);
        }
        collect("", after, is);
        SortedSet<String> changed = new TreeSet<>(was.keySet());
        changed.addAll(is.keySet());
        changed.removeIf(path -> Objects.equals(was.get(path), is.get(path)));
        if (!(after.path(STANDBY_CLUSTER) instanceof ObjectNode)) {
            // A cluster that is promoted runs none of the commands by which it followed.
            changed.removeIf(path -> path.startsWith(STANDBY_CLUSTER + "."));
        }
        return changed;
    }

    /// The settings that this document names, each with its path; nothing of their values. For the
    /// log, where it is one line of bounded length whatever the names are.
    static String pathsIn(ObjectNode document) {
        SortedSet<String> found = new TreeSet<>();
        name("", document, found);
        String all = String.join(", ", found);
        return all.length() > LONGEST_LIST ? all.substring(0, LONGEST_LIST) + "…" : all;
    }

    private static void name(String path, JsonNode node, SortedSet<String> found) {
        if (node instanceof ObjectNode object && !object.isEmpty()) {
            for (Map.Entry<String, JsonNode> entry : object.properties()) {
                String own = CONTROL.matcher(entry.getKey()).replaceAll("?");
                name(path.isEmpty() ? own : path + "." + own, entry.getValue(), found);
            }
        } else {
            found.add(path);
        }
    }

    private static boolean isProtected(String key) {
        SettingDefinition<?> setting = SettingsSchema.ofFeatures(SettingScope.CLUSTER).setting(key);
        return setting != null && setting.isProtected();
    }

    /// PostgreSQL does not tell upper case from lower. A mapping in `postgresql` is a way to make a
    /// replica, or another set of commands, whatever its name is.
    private static void collect(String path, JsonNode node, SortedMap<String, JsonNode> found) {
        if (node instanceof ObjectNode object) {
            for (Map.Entry<String, JsonNode> entry : object.properties()) {
                String name = entry.getKey().toLowerCase(Locale.ROOT);
                String place = path.isEmpty() ? entry.getKey() : path + "." + entry.getKey();
                boolean isMethod =
                        path.equals(POSTGRESQL)
                                && entry.getValue() instanceof ObjectNode
                                && !name.equals(PARAMETERS);
                if (isMethod || COMMANDS.contains(name) || isProtected(place)) {
                    found.put(place, entry.getValue());
                } else {
                    collect(place, entry.getValue(), found);
                }
            }
        }
    }
}
