package io.tamada.postgres.config;

import io.tamada.postgres.settings.InstanceSettings;
import java.util.Map;

/// The text of a libpq passfile.
public final class Passfile {

    private Passfile() {}

    /// Every role of ours, for our own tools.
    public static String ofAllRoles(InstanceSettings settings) {
        StringBuilder text = new StringBuilder();
        for (Map.Entry<String, String> entry : settings.passwords().entrySet()) {
            text.append(line(entry.getKey(), entry.getValue()));
        }
        return text.toString();
    }

    /// The replication role alone: the server itself reads this, to follow another one.
    static String ofReplication(InstanceSettings settings) {
        InstanceSettings.DatabaseRole role = settings.roles().replication();
        return role.password() == null ? "" : line(role.name(), role.password());
    }

    public static String line(String user, String password) {
        return "*:*:*:" + field(user) + ":" + field(password) + "\n";
    }

    private static String field(String text) {
        return text.replace("\\", "\\\\").replace(":", "\\:");
    }
}
