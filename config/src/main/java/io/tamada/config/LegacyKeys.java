package io.tamada.config;

import java.util.LinkedHashMap;
import java.util.Map;

/// Converts the legacy keys under `postgresql` that Patroni still accepts: the member's `name`, and
/// roles that are not nested in `authentication`.
final class LegacyKeys {

    private static final String POSTGRESQL = "postgresql";
    private static final String AUTHENTICATION = "authentication";

    private LegacyKeys() {}

    /// Moves legacy keys to their current locations. Each value keeps its original line number.
    static YamlValue.Mapping moved(YamlValue.Mapping tree) {
        if (!(tree.entries().get(POSTGRESQL) instanceof YamlValue.Mapping given)) {
            return tree;
        }
        Map<String, YamlValue> all = new LinkedHashMap<>(tree.entries());
        Map<String, YamlValue> server = new LinkedHashMap<>(given.entries());
        YamlValue name = server.remove("name");
        if (name != null) {
            all.putIfAbsent("name", name);
        }
        Map<String, YamlValue> users = new LinkedHashMap<>();
        if (server.get(AUTHENTICATION) instanceof YamlValue.Mapping current) {
            users.putAll(current.entries());
        } else if (!server.containsKey(AUTHENTICATION)) {
            move(server, "replication", users, "replication");
            move(server, "superuser", users, "superuser");
        }
        // In the legacy format, the presence of this section enabled pg_rewind.
        if (server.get("pg_rewind") instanceof YamlValue.Mapping login) {
            server.putIfAbsent("use_pg_rewind", new YamlValue.Scalar(login.origin(), true, "true"));
            move(server, "pg_rewind", users, "superuser");
        }
        if (!users.isEmpty()) {
            server.put(AUTHENTICATION, new YamlValue.Mapping(given.origin(), users));
        }
        all.put(POSTGRESQL, new YamlValue.Mapping(given.origin(), server));
        return new YamlValue.Mapping(tree.origin(), all);
    }

    private static void move(
            Map<String, YamlValue> server, String old, Map<String, YamlValue> users, String user) {
        if (server.get(old) instanceof YamlValue.Mapping login) {
            server.remove(old);
            Map<String, YamlValue> entries = new LinkedHashMap<>(login.entries());
            // `network` used to specify the standbys' addresses, which pg_hba does today.
            entries.remove("network");
            users.putIfAbsent(user, new YamlValue.Mapping(login.origin(), entries));
        }
    }
}
