package io.tamada.config;

import io.tamada.platform.settings.ClusterSettings;
import io.tamada.postgres.hooks.Scripts;
import io.tamada.postgres.hooks.Scripts.CustomBootstrap;
import io.tamada.postgres.hooks.Scripts.ReplicaMethod;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the user's commands from `postgresql` and `bootstrap`.
final class ScriptsReader {

    /// The keys of a method for creating a standby that are not passed to its command.
    private static final List<String> REPLICA_KEYS =
            List.of(
                    ClusterSettings.METHOD_COMMAND.name(),
                    ClusterSettings.METHOD_KEEP_DATA.name(),
                    ClusterSettings.METHOD_NO_PARAMS.name());

    /// The keys of a bootstrap method that are not passed to its command. The agent supplies
    /// `scope` and `datadir` itself.
    private static final List<String> BOOTSTRAP_KEYS =
            List.of(
                    BootstrapSchema.METHOD_COMMAND.name(),
                    BootstrapSchema.METHOD_NO_PARAMS.name(),
                    BootstrapSchema.METHOD_KEEP_RECOVERY_CONF.name(),
                    BootstrapSchema.METHOD_RECOVERY_CONF.name(),
                    "scope",
                    "datadir");

    private ScriptsReader() {}

    static Scripts read(Section section) {
        Section callbacks = section.section(ClusterSettings.CALLBACKS);
        SortedMap<String, String> commands = new TreeMap<>();
        for (var callback : ClusterSettings.CALLBACK_COMMANDS) {
            String command = callbacks.find(callback);
            if (command != null && !command.isBlank()) {
                commands.put(callback.name(), command);
            }
        }
        callbacks.warnAboutTheRest();
        return new Scripts(
                commands,
                section.find(ClusterSettings.BEFORE_STOP),
                section.find(ClusterSettings.PRE_PROMOTE),
                null,
                described(section),
                methods(section));
    }

    /// The older name of the setting is used only if the current one is absent.
    private static List<ReplicaMethod> methods(Section section) {
        List<String> names =
                section.has(ClusterSettings.REPLICA_METHODS)
                        ? section.texts(ClusterSettings.REPLICA_METHODS)
                        : section.texts(ClusterSettings.REPLICA_METHOD);
        List<ReplicaMethod> methods = new ArrayList<>();
        for (String name : names) {
            methods.add(
                    name.equals(ReplicaMethod.BASE_BACKUP)
                            ? ReplicaMethod.of(name)
                            : method(section, name));
        }
        return methods;
    }

    /// Returns every method that has a command, because `standby_cluster` may name any of them.
    private static SortedMap<String, ReplicaMethod> described(Section section) {
        SortedMap<String, ReplicaMethod> methods = new TreeMap<>();
        section.tree()
                .entries()
                .forEach((name, value) -> {
                    if (value instanceof YamlValue.Mapping mapping
                            && mapping.entries()
                                    .containsKey(ClusterSettings.METHOD_COMMAND.name())) {
                        methods.put(name, method(section, name));
                    }
                });
        return methods;
    }

    /// If a method has no section, its name is its command.
    private static ReplicaMethod method(Section section, String name) {
        Section own = section.section(name);
        SequencedMap<String, String> options = options(own, REPLICA_KEYS);
        return new ReplicaMethod(
                name,
                Objects.requireNonNullElse(own.find(ClusterSettings.METHOD_COMMAND), name),
                own.get(ClusterSettings.METHOD_KEEP_DATA),
                own.get(ClusterSettings.METHOD_NO_PARAMS),
                options);
    }

    /// Returns the other keys of a method, which are passed to its command as options.
    private static SequencedMap<String, String> options(Section own, List<String> reserved) {
        SequencedMap<String, String> options = new LinkedHashMap<>();
        for (Map.Entry<String, YamlValue> entry : own.tree().entries().entrySet()) {
            if (!reserved.contains(entry.getKey())
                    && entry.getValue() instanceof YamlValue.Scalar scalar
                    && scalar.value() != null) {
                own.ignore(entry.getKey());
                options.put(entry.getKey(), scalar.text());
            }
        }
        return options;
    }

    /// Returns the custom bootstrap method, or null if initdb is used.
    static @Nullable CustomBootstrap bootstrap(Section section) {
        String method = section.get(BootstrapSchema.METHOD);
        if (method.equals("initdb")) {
            return null;
        }
        Section own = section.section(method);
        String command = own.find(BootstrapSchema.METHOD_COMMAND);
        if (command == null || command.isBlank()) {
            own.missing(
                    BootstrapSchema.METHOD_COMMAND, "the command that creates the data directory");
            return null;
        }
        SortedMap<String, String> recovery = new TreeMap<>();
        own.scalars(BootstrapSchema.METHOD_RECOVERY_CONF)
                .forEach((name, value) -> {
                    if (value.value() != null) {
                        recovery.put(name, ParameterCheck.text(value));
                    }
                });
        CustomBootstrap custom =
                new CustomBootstrap(
                        command,
                        own.get(BootstrapSchema.METHOD_NO_PARAMS),
                        own.get(BootstrapSchema.METHOD_KEEP_RECOVERY_CONF),
                        recovery,
                        options(own, BOOTSTRAP_KEYS));
        own.warnAboutTheRest();
        return custom;
    }
}
