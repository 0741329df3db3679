package io.tamada.config;

import io.tamada.postgres.hooks.Scripts.CustomBootstrap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads `bootstrap`.
final class BootstrapReader {

    /// Options of initdb that the agent sets itself, or that would leave the directory unsafe.
    private static final Set<String> RESERVED_FOR_INITDB =
            Set.of("pgdata", "nosync", "no-sync", "pwfile", "sync-only", "version", "username");

    private BootstrapReader() {}

    /// The section `postgresql` must have been read, because its settings can prevent a bootstrap.
    static BootstrapSettings read(Section root) {
        Section section = root.section("bootstrap");
        CustomBootstrap custom = ScriptsReader.bootstrap(section);
        Section dynamic = section.section(BootstrapSchema.DCS);
        DynamicCheck.check(dynamic);
        String post = section.find(BootstrapSchema.POST_BOOTSTRAP);
        String postInit = section.find(BootstrapSchema.POST_INIT);
        BootstrapSettings settings =
                new BootstrapSettings(
                        root.tree().entries().containsKey("bootstrap"),
                        YamlValue.plainMap(dynamic.tree()),
                        ToolOptions.read(
                                section, BootstrapSchema.INITDB.name(), RESERVED_FOR_INITDB),
                        section.texts(BootstrapSchema.PG_HBA),
                        users(section.section(BootstrapSchema.USERS)),
                        post == null ? postInit : post,
                        custom,
                        root.problems().unsupported());
        for (String name : section.names()) {
            if (section.tree().entries().get(name) instanceof YamlValue.Mapping other
                    && other.entries().containsKey(BootstrapSchema.METHOD_COMMAND.name())) {
                // This mapping defines a method, which need not be the chosen one.
                section.ignore(name);
            }
        }
        section.warnAboutTheRest();
        return settings;
    }

    private static List<BootstrapSettings.User> users(Section section) {
        List<BootstrapSettings.User> users = new ArrayList<>();
        for (Map.Entry<String, YamlValue> entry : section.tree().entries().entrySet()) {
            BootstrapSettings.User user = user(section, entry.getKey());
            if (user != null) {
                users.add(user);
            }
        }
        return users;
    }

    private static BootstrapSettings.@Nullable User user(Section section, String name) {
        Section user = section.section(name);
        Secret password = user.secret(BootstrapSchema.USER_PASSWORD);
        List<String> options = new ArrayList<>();
        for (String option : user.texts(BootstrapSchema.USER_OPTIONS)) {
            if (option.matches("[A-Za-z0-9 '_:.+-]+")) {
                options.add(option);
            } else {
                YamlValue value = user.value(BootstrapSchema.USER_OPTIONS);
                user.problems()
                        .error(
                                value == null ? user.origin() : value.origin(),
                                user.key(BootstrapSchema.USER_OPTIONS.name()),
                                SafeText.text(option),
                                "options of CREATE ROLE such as createdb or connection limit 5");
            }
        }
        user.warnAboutTheRest();
        return new BootstrapSettings.User(name, password, options);
    }
}
