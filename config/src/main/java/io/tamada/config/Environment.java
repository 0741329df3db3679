package io.tamada.config;

import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingsSchema;
import io.tamada.platform.settings.ValueShape;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts the environment variables of the schema into a tree that overrides the file. An empty
/// variable is treated as absent.
final class Environment {

    private static final String PREFIX = "PATRONI_";

    /// The name that a variable gives to an entry whose name the user otherwise chooses.
    private static final String DEFAULT_ENTRY = "default";

    private record Variable(String path, ValueShape shape) {}

    private static final SortedMap<String, Variable> VARIABLES = variables();

    /// Variables that begin with these texts after the prefix are ignored without a warning.
    private static final List<String> OTHERS =
            List.of("CTL_", "CITUS_", "CONFIGURATION", "CONFIG_FILE", "API_PORT");

    private final Problems problems;

    Environment(Problems problems) {
        this.problems = problems;
    }

    YamlValue.Mapping read(Map<String, String> environment) {
        YamlValue.Mapping tree = new YamlValue.Mapping(new Origin("environment", 0), Map.of());
        for (Map.Entry<String, String> entry : new TreeMap<>(environment).entrySet()) {
            String name = entry.getKey();
            String text = entry.getValue();
            Variable variable = VARIABLES.get(name);
            if (text.isEmpty() || (variable == null && !name.startsWith(PREFIX))) {
                continue;
            }
            Origin origin = Origin.environment(name);
            YamlValue.Mapping one =
                    variable != null
                            ? at(variable.path(), value(variable.shape(), text, origin), origin)
                            : other(name.substring(PREFIX.length()), text, origin, environment);
            if (one != null) {
                tree = tree.overlaidWith(one);
            }
        }
        return tree;
    }

    private @Nullable YamlValue value(ValueShape shape, String text, Origin origin) {
        YamlReader reader = new YamlReader(problems);
        String trimmed = text.strip();
        return switch (shape) {
            case TEXT -> new YamlValue.Scalar(origin, text, text);
            case SCALAR -> new YamlValue.Scalar(origin, Yaml11.resolve(trimmed), trimmed);
            case LIST -> {
                boolean bare = !trimmed.startsWith("-") && trimmed.indexOf('[') < 0;
                boolean pattern = trimmed.contains("%(");
                yield pattern
                        ? new YamlValue.Scalar(origin, text, text)
                        : reader.value(bare ? "[" + text + "]" : text, "", origin);
            }
            case MAPPING ->
                    reader.value(trimmed.startsWith("{") ? text : "{" + text + "}", "", origin);
        };
    }

    private static YamlValue.@Nullable Mapping at(
            String path, @Nullable YamlValue value, Origin origin) {
        return value == null ? null : tree(path, value, origin);
    }

    /// Returns a tree that contains only one value, at the given path.
    static YamlValue.Mapping tree(String path, YamlValue value, Origin origin) {
        YamlValue tree = value;
        String[] keys = path.split("\\.", -1);
        for (int i = keys.length - 1; i >= 0; i--) {
            tree = new YamlValue.Mapping(origin, Map.of(keys[i], tree));
        }
        return (YamlValue.Mapping) tree;
    }

    /// Handles a variable that the schema does not have. It may configure another store, define a
    /// role to create (`PATRONI_<name>_PASSWORD` and `_OPTIONS`), or be misspelled.
    private YamlValue.@Nullable Mapping other(
            String name, String text, Origin origin, Map<String, String> environment) {
        for (String store : EtcdSchema.OTHER_STORES) {
            if (name.startsWith(upper(store) + "_")) {
                YamlValue variable = new YamlValue.Scalar(origin, name, name);
                return at(store + ".variable", variable, origin);
            }
        }
        for (String prefix : OTHERS) {
            if (name.startsWith(prefix)) {
                return null;
            }
        }
        int last = name.lastIndexOf('_');
        String user = last > 0 ? name.substring(0, last) : "";
        String suffix = last > 0 ? name.substring(last + 1) : "";
        boolean isUser = environment.containsKey(PREFIX + user + "_PASSWORD");
        if (!user.isEmpty() && suffix.equals("PASSWORD")) {
            return user(user, "password", new YamlValue.Scalar(origin, text, text), origin);
        }
        if (isUser && suffix.equals("OPTIONS")) {
            YamlValue options = value(ValueShape.LIST, text, origin);
            return options == null ? null : user(user, "options", options, origin);
        }
        List<String> known =
                VARIABLES.keySet().stream()
                        .filter(variable -> variable.startsWith(PREFIX))
                        .map(variable -> variable.substring(PREFIX.length()))
                        .toList();
        String nearest = NearestKey.to(name, known);
        problems.warning(
                origin,
                "",
                "unknown variable, ignored"
                        + (nearest == null ? "" : "; nearest known variable: " + PREFIX + nearest));
        return null;
    }

    private static YamlValue.Mapping user(String user, String key, YamlValue value, Origin origin) {
        YamlValue tree = new YamlValue.Mapping(origin, Map.of(key, value));
        for (String level : List.of(user, "users", "bootstrap")) {
            tree = new YamlValue.Mapping(origin, Map.of(level, tree));
        }
        return (YamlValue.Mapping) tree;
    }

    private static SortedMap<String, Variable> variables() {
        SortedMap<String, Variable> all = new TreeMap<>();
        for (SettingDefinition<?> setting : NodeSchema.schema().settings()) {
            String path = setting.key().replace(SettingsSchema.ANY_NAME, DEFAULT_ENTRY);
            ValueShape shape = shape(setting.type());
            for (String name : setting.variables()) {
                boolean isOlderName = !name.equals(setting.variables().getFirst());
                all.put(name, new Variable(path, isOlderName ? ValueShape.TEXT : shape));
                if (setting.section().equals(EtcdSchema.SECTION)) {
                    String older = EtcdSchema.OLDER_SECTION.key() + "." + setting.name();
                    all.put(PREFIX + upper(older.replace('.', '_')), new Variable(older, shape));
                }
            }
        }
        return all;
    }

    private static ValueShape shape(SettingType<?> type) {
        return switch (type) {
            case SettingType.TextType _, SettingType.NameType _, SettingType.CheckedTextType _ ->
                    ValueShape.TEXT;
            case SettingType.TextListType _,
                    SettingType.CheckedNamesType _,
                    SettingType.JsonListType _ ->
                    ValueShape.LIST;
            case SettingType.BooleanType _,
                    SettingType.IntegerType _,
                    SettingType.DurationType _,
                    SettingType.SizeType _ ->
                    ValueShape.SCALAR;
            // A choice that has the word `off` also accepts `false` and `no`, as it does in a file.
            case SettingType.ChoiceType<?> choice ->
                    choice.words().containsKey("off") ? ValueShape.SCALAR : ValueShape.TEXT;
            case SettingType.CustomType<?> custom -> custom.shape();
        };
    }

    private static String upper(String text) {
        return text.toUpperCase(Locale.ROOT);
    }
}
