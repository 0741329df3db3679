package io.tamada.rest.control;

import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingsSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/// JSON merge patch (RFC 7396) of the dynamic configuration: null takes a setting away.
public final class ConfigPatch {

    /// The protected settings that Patroni also has. They are recognized by their names at any
    /// depth, because a parameter such as `restore_command` can be set in several sections.
    private static final Set<String> PROTECTED_NAMES =
            ClusterSettings.schema().settings().stream()
                    .filter(SettingDefinition::isProtected)
                    .filter(setting -> !setting.key().startsWith(SettingsSchema.OWN_PREFIX))
                    .map(SettingDefinition::name)
                    .collect(Collectors.toUnmodifiableSet());

    private static final int MAX_LIST_LENGTH = 2000;
    private static final int MAX_CHANGED_KEYS = 30;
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
                ObjectNode fresh = JsonBody.empty();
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

    /// Returns the patch that turns one document into the other.
    ///
    /// @param keptSections the mappings that lose their entries instead of being removed.
    public static ObjectNode between(JsonNode before, JsonNode after, Set<String> keptSections) {
        ObjectNode patch = JsonBody.empty();
        Stream.concat(before.propertyStream(), after.propertyStream())
                .map(Map.Entry::getKey)
                .distinct()
                .filter(name -> !before.path(name).equals(after.path(name)))
                .forEach(name ->
                        patch.set(
                                name,
                                change(name, before.path(name), after.path(name), keptSections)));
        return patch;
    }

    private static JsonNode change(
            String name, JsonNode before, JsonNode after, Set<String> keptSections) {
        if (before.isObject()
                && (after.isObject() || (after.isMissingNode() && keptSections.contains(name)))) {
            return between(before, after, keptSections);
        }
        return after.isMissingNode() ? NullNode.getInstance() : after;
    }

    /// As in Patroni, 5 and "5" are one value, whichever is written.
    private static boolean isSame(@Nullable JsonNode now, JsonNode wanted) {
        return wanted.equals(now)
                || (now != null
                        && now.isValueNode()
                        && now.isNull() == wanted.isNull()
                        && wanted.isValueNode()
                        && now.asString("").equals(wanted.asString("")));
    }

    /// Returns the keys of all settings that differ, separated by spaces.
    static String changedKeys(@Nullable JsonNode before, JsonNode after) {
        JsonNode old = before == null ? MissingNode.getInstance() : before;
        return Stream.concat(old.propertyStream(), after.propertyStream())
                .map(Map.Entry::getKey)
                .distinct()
                .filter(key -> !old.path(key).equals(after.path(key)))
                .flatMap(key ->
                        Stream.of(changedKeys(old.path(key), after.path(key)).split(" ", -1))
                                .map(inner ->
                                        inner.isEmpty()
                                                ? withFlag(key, after.path(key))
                                                : key + "." + inner))
                .limit(MAX_CHANGED_KEYS)
                .collect(Collectors.joining(" "));
    }

    /// Of all values, only a boolean is certain not to be a secret.
    private static String withFlag(String key, JsonNode value) {
        return value.isBoolean() ? key + "=" + value : key;
    }

    /// Returns the keys of the protected settings that differ between two configurations.
    ///
    /// @param before null if there is no configuration, or if it is not known.
    static SortedSet<String> changedCommands(@Nullable ObjectNode before, ObjectNode after) {
        Map<List<String>, JsonNode> was = new HashMap<>();
        Map<List<String>, JsonNode> is = new HashMap<>();
        if (before != null) {
            collect(List.of(), before, was);
        }
        collect(List.of(), after, is);
        SortedSet<String> changed = new TreeSet<>();
        Stream.concat(was.keySet().stream(), is.keySet().stream())
                .filter(path -> !Objects.equals(was.get(path), is.get(path)))
                .forEach(path -> changed.add(String.join(".", path)));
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
        return all.length() > MAX_LIST_LENGTH ? all.substring(0, MAX_LIST_LENGTH) + "…" : all;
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

    private static boolean isProtected(List<String> path) {
        SettingDefinition<?> setting = ClusterSettings.schema().setting(String.join(".", path));
        return setting != null && setting.isProtected();
    }

    /// Collects the values of the protected settings. A path is kept as a list, so that a key with
    /// dots in its name cannot hide a change of the nested setting that is spelled the same.
    ///
    /// Names are compared in lowercase, because PostgreSQL ignores case. Every mapping under
    /// `postgresql` other than `parameters` may hold commands, whatever its name is.
    private static void collect(
            List<String> path, JsonNode node, Map<List<String>, JsonNode> found) {
        for (Map.Entry<String, JsonNode> entry : node.properties()) {
            String name = entry.getKey().toLowerCase(Locale.ROOT);
            List<String> place = new ArrayList<>(path);
            place.add(entry.getKey());
            boolean isMethod =
                    path.equals(List.of(POSTGRESQL))
                            && entry.getValue().isObject()
                            && !name.equals(PARAMETERS);
            if (isMethod || PROTECTED_NAMES.contains(name) || isProtected(place)) {
                found.put(place, entry.getValue());
            } else {
                collect(place, entry.getValue(), found);
            }
        }
    }
}
