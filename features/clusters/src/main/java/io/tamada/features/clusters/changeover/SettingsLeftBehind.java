package io.tamada.features.clusters.changeover;

import io.tamada.config.AgentSettings;
import io.tamada.config.NewCluster;
import io.tamada.core.cluster.SettingsByRole;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.logical.CopyObstacle;
import io.tamada.features.logical.MeaningSettings;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.document.ClusterMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/// Names what the old cluster has outside its databases, and the new one does not get. Only the
/// names of settings are reported, because values can be secrets.

final class SettingsLeftBehind {

    private static final String ARCHIVE_PARAMETERS = "archive_(command|library)";

    /// These parameters describe a place of the old cluster, so the new one has its own values.
    private static final String OWN_PLACES = "unix_socket_directories|ssl|ssl_(cert|key)_file";

    /// The new cluster gets these sections of the dynamic configuration, or has no use for them.
    private static final String HANDLED =
            "ttl|postgresql\\.(pg_hba|pg_ident|parameters)(_primary|_replica|_standby_leader)?(\\..*)?|synchronous_mode(_strict)?|pause|ignore_slots"
                    + "|tamada\\.(pooling|tuning|tls_names|databases|changeover|clusters|pause_\\w+|prices|backup\\.(repository|credentials|retention_confirmed|automatic_setup))(\\..*)?";

    /// The parameters in the files of a server that neither the agent nor `initdb` has written.
    private static final String IN_FILES =
            """
            SELECT name FROM pg_file_settings WHERE applied AND (sourcefile LIKE '%/postgresql.auto.conf' OR sourcefile <> current_setting('config_file')
                AND lower(name) !~ '^(max_connections|shared_buffers|dynamic_shared_memory_type|m(ax|in)_wal_size|log_timezone|datestyle|timezone|lc_.*|default_text_search_config|autovacuum_worker_slots)$')
            """;

    /// The foreign servers that connect to the given ports of the given hosts.
    private static final String FOREIGN_SERVERS =
            """
            SELECT srvname FROM pg_foreign_server JOIN pg_foreign_data_wrapper AS w ON w.oid = srvfdw,
                LATERAL (SELECT jsonb_object_agg(option_name, option_value) AS o FROM pg_options_to_table(srvoptions)) AS t
            WHERE fdwname IN ('postgres_fdw', 'dblink_fdw')
                AND coalesce(string_to_array(o ->> 'port', ','), '{5432}') && string_to_array(?, ',')
                AND (coalesce(o ->> 'hostaddr', o ->> 'host', '/') ~ '(^|,)(/|localhost|127[.]|::1)'
                    OR string_to_array(coalesce(o ->> 'hostaddr', o ->> 'host'), ',') && string_to_array(?, ',')
                    OR o ->> 'dbname' IN (SELECT datname FROM pg_database))
            ORDER BY 1
            """;

    private SettingsLeftBehind() {}

    /// Whether the cluster archives its WAL with a command or a library of the user.
    static boolean hasOwnArchive(SqlSession primary) throws SqlFailure {
        return !primary.rows(
                        "SELECT FROM pg_settings WHERE name ~ '^%s$' AND current_setting('archive_mode') <> 'off' AND setting NOT IN ('', ?, '/bin/true') AND strpos(setting, ?) = 0"
                                .formatted(ARCHIVE_PARAMETERS),
                        ManagedArchiveCommand.NONE,
                        ManagedArchiveCommand.SCRIPT)
                .isEmpty();
    }

    /// Returns the settings of the dynamic configuration that differ from those of a new cluster.
    static List<String> ofDynamic(JsonNode old) {
        JsonNode fresh =
                ApiJson.MAPPER.valueToTree(
                        new NewCluster(
                                        NewCluster.DEFAULT_TTL,
                                        NewCluster.SyncPreset.OFF,
                                        /* pooling= */ false)
                                .bootstrap()
                                .get("dcs"));
        List<String> names = new ArrayList<>();
        collect("", old, fresh, names);
        int ttl = old.path("ttl").asInt(NewCluster.DEFAULT_TTL);
        var derived = new NewCluster(ttl, NewCluster.SyncPreset.OFF, /* pooling= */ false);
        names.removeIf(name ->
                (name.equals("loop_wait") && old.path(name).asInt(0) == derived.loopWait())
                        || (name.equals("retry_timeout")
                                && old.path(name).asInt(0) == derived.retryTimeout())
                        || name.matches(HANDLED));
        old.at("/postgresql/parameters")
                .forEachEntry((name, _) -> {
                    if (name.matches("restore_command|archive_cleanup_command")) {
                        names.add("postgresql.parameters." + name);
                    }
                });
        return names;
    }

    private static void collect(String path, JsonNode old, JsonNode fresh, List<String> names) {
        if (old.isObject()) {
            old.forEachEntry((name, value) ->
                    collect(
                            path.isEmpty() ? name : path + "." + name,
                            value,
                            fresh.path(name),
                            names));
        } else if (!old.equals(fresh) && !old.isNull()) {
            names.add(path);
        }
    }

    /// Returns the settings in the file of the node on this machine.
    private static List<String> ofNode(AgentSettings agent) {
        List<String> names = new ArrayList<>();
        agent.postgresql().parameters().keySet().stream()
                .filter(name -> !name.matches(OWN_PLACES))
                .forEach(name -> names.add("postgresql.parameters." + name));
        if (agent.postgresql().hba() != null) {
            names.add("postgresql.pg_hba");
        }
        SettingsByRole byRole = agent.postgresql().byRole();
        byRole.parameters().keySet().forEach(it -> names.add(it.keyOf("postgresql.parameters")));
        byRole.hba().keySet().forEach(it -> names.add(it.keyOf("postgresql.pg_hba")));
        byRole.ident().keySet().forEach(it -> names.add(it.keyOf("postgresql.pg_ident")));
        for (String section : List.of("tamada.webhooks", "tamada.email")) {
            agent.values()
                    .entries(section)
                    .keySet()
                    .forEach(name -> names.add(section + "." + name));
        }
        return names;
    }

    static void addTo(Diagnosis diagnosis, ChangeoverCluster old) throws IOException, SqlFailure {
        NodeAccess node = old.node();
        SortedSet<String> inFiles = new TreeSet<>();
        Set<String> hosts = new TreeSet<>();
        for (ClusterMember member : node.members()) {
            Collections.addAll(hosts, NodeAccess.serverOf(member).host(), member.name());
            try (SqlSession server = node.connect(member)) {
                inFiles.addAll(server.column(IN_FILES));
            }
        }
        inFiles.removeIf(name -> MeaningSettings.NAMES.contains(name.toLowerCase(Locale.ROOT)));
        List<String> databases;
        try (SqlSession primary = old.connect()) {
            databases = ChangeoverCluster.databases(primary);
            if (hasOwnArchive(primary)) {
                diagnosis.warn(
                        "archive",
                        "the new cluster does not get your archive_command, archive_library and archive_timeout, because its WAL files would have the same names as the old ones",
                        "give it an archive of its own, and take a base backup, before tamada upgrade confirm");
            }
        }
        warn(
                diagnosis,
                "parameters",
                "the new cluster does not get those of ALTER SYSTEM and of included files",
                inFiles,
                "move them to the dynamic configuration");
        warn(
                diagnosis,
                "dynamic configuration",
                "the new cluster has its own defaults for",
                ofDynamic(ApiJson.parse(node.config().json())),
                "set them again with tamada config edit");
        warn(
                diagnosis,
                "file of " + node.agent().name(),
                "the nodes of the new cluster do not get",
                ofNode(node.agent()),
                "add them to the files of the new nodes");
        int pooler = node.agent().tamada().pooler().port();
        String ports =
                "%d,%d,%d".formatted(NodeAccess.serverOf(node.leader()).port(), pooler, pooler + 1);
        for (String database : databases) {
            try (SqlSession session = old.connect(database)) {
                warn(
                        diagnosis,
                        "database " + database,
                        "these foreign servers point to the old cluster, which will refuse their logins",
                        session.column(FOREIGN_SERVERS, ports, String.join(",", hosts)),
                        "give them the new port with ALTER SERVER after the changeover");
            }
        }
    }

    private static void warn(
            Diagnosis diagnosis, String about, String text, Collection<String> names, String hint) {
        if (!names.isEmpty()) {
            diagnosis.warn(about, text + ": " + CopyObstacle.abbreviated(names), hint);
        }
    }
}
