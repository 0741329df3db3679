package io.tamada.postgres.config;

import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.cluster.SettingsByRole;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Makes the messages of a trial start name the setting that the user has written. The trial sees
/// only the merged settings of one role, and begins its messages with their general keys.
public final class RoleMessages {

    private static final Pattern KEY =
            Pattern.compile("postgresql\\.(pg_hba|pg_ident|parameters)(?:\\.([\\w.$]+))?:");

    private RoleMessages() {}

    public static String renamed(String message, SettingsByRole settings, ConfiguredRole role) {
        Matcher key = KEY.matcher(message);
        if (!key.lookingAt()) {
            return message;
        }
        boolean isOwn =
                switch (Objects.requireNonNull(key.group(1))) {
                    case "pg_hba" -> !settings.hbaOf(role).isEmpty();
                    case "pg_ident" -> !settings.identOf(role).isEmpty();
                    default ->
                            key.group(2) != null
                                    && settings.parametersOf(role).containsKey(key.group(2));
                };
        return isOwn
                ? role.keyOf(message.substring(0, key.end(1))) + message.substring(key.end(1))
                : message;
    }
}
