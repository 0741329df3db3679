package io.tamada.config;

import java.util.LinkedHashMap;
import java.util.Map;

/// What older Patronis have below `postgresql`, and Patroni still reads there: the member's `name`,
/// and the users without `authentication` around them.
final class OlderForms {

    private static final String POSTGRESQL = "postgresql";
    private static final String AUTHENTICATION = "authentication";

    private OlderForms() {}

    /// The same settings in their places of today, each with the line that it was written on.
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
        // Its being there was the wish to use it.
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
            // It was once where standbys come from, which pg_hba says today.
            entries.remove("network");
            users.putIfAbsent(user, new YamlValue.Mapping(login.origin(), entries));
        }
    }
}
