package io.tamada.postgres;

import io.tamada.platform.json.Json;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Looks at a server that no agent runs yet, to write down how it is configured.
public final class RunningServer {

    /// What an agent writes itself, or what is another server's address.
    private static final String NOT_TAKEN =
            "'primary_conninfo', 'primary_slot_name', 'synchronous_standby_names', 'hot_standby'";

    /// What has to be the same on every member, whether or not somebody has set it.
    private static final String ALWAYS =
            "'hba_file', 'ident_file', 'config_file', 'data_directory', 'listen_addresses', 'port',"
                    + " 'cluster_name', 'wal_level', 'max_connections', 'max_wal_senders',"
                    + " 'max_prepared_transactions', 'max_locks_per_transaction',"
                    + " 'track_commit_timestamp', 'max_replication_slots', 'max_worker_processes',"
                    + " 'wal_log_hints', 'wal_keep_size'";

    private static final String SETTINGS =
            "SELECT name, pg_catalog.current_setting(name) FROM pg_catalog.pg_settings"
                    + " WHERE (context <> 'internal'"
                    + " AND source IN ('configuration file', 'command line',"
                    + " 'environment variable')"
                    + " AND category <> 'Write-Ahead Log / Recovery Target'"
                    + " AND setting <> '(disabled)' AND name NOT IN ("
                    + NOT_TAKEN
                    + ")) OR name IN ("
                    + ALWAYS
                    + ")";

    /// Asks for [ServerFacts] as one JSON object. Objects that users have made have oids from 16384
    /// on.
    public static final String FACTS =
            """
            SELECT json_build_object(
              'settings', (SELECT json_object_agg(name, value) FROM (%s) AS s (name, value)),
              'programs', (SELECT setting FROM pg_config WHERE name = 'BINDIR'),
              'checksums', current_setting('data_checksums') = 'on',
              'replicationRole', (SELECT min(rolname::text) FROM pg_roles
                                  WHERE rolreplication AND rolcanlogin AND NOT rolsuper),
              'hba', pg_read_file(current_setting('hba_file')),
              'ident', pg_read_file(current_setting('ident_file')),
              'slots', ARRAY(SELECT slot_name FROM pg_replication_slots WHERE NOT temporary),
              'standby', pg_is_in_recovery(),
              'used', (SELECT max(oid) >= 16384 FROM (
                         SELECT oid FROM pg_database UNION ALL SELECT oid FROM pg_roles
                         UNION ALL SELECT oid FROM pg_class UNION ALL SELECT oid FROM pg_proc) AS o))
            """
                    .formatted(SETTINGS);

    private RunningServer() {}

    /// What came of a look.
    public sealed interface InspectionResult {
        record Failed(String reason) implements InspectionResult {}
    }

    /// @param settings as the server shows them.
    /// @param programs the directory of its programs.
    /// @param checksums whether its data have checksums.
    /// @param replicationRole a role that may replicate and is no superuser; null when there is
    ///     none.
    /// @param hba the text of `pg_hba.conf`.
    /// @param ident the text of `pg_ident.conf`.
    /// @param slots names of its replication slots.
    /// @param used whether somebody has made a database, a role, a table or a function.
    public record ServerFacts(
            SortedMap<String, String> settings,
            String programs,
            boolean checksums,
            @Nullable String replicationRole,
            String hba,
            String ident,
            List<String> slots,
            boolean standby,
            boolean used)
            implements InspectionResult {}

    /// @param words of a connection string: host (a name, or a socket's directory), port, user,
    ///     password, dbname, and those of TLS.
    public static InspectionResult inspect(Map<String, String> words) {
        try (Connection connection = connect(words)) {
            if (!"on".equals(Sessions.one(connection, "SHOW is_superuser"))) {
                return new InspectionResult.Failed(
                        "The provided user does not have superuser privilege");
            }
            return facts(text(Sessions.one(connection, FACTS)));
        } catch (SQLException | IOException failed) {
            return new InspectionResult.Failed(String.valueOf(failed.getMessage()));
        }
    }

    private static Connection connect(Map<String, String> words) throws SQLException {
        String host = words.getOrDefault("host", "localhost");
        String port = words.getOrDefault("port", "5432");
        Properties properties = new Properties();
        for (String name :
                List.of("user", "password", "sslmode", "sslcert", "sslkey", "sslrootcert")) {
            String value = words.get(name);
            if (value != null) {
                properties.setProperty(name, value);
            }
        }
        properties.setProperty("ApplicationName", "tamada generate-config");
        properties.setProperty("connectTimeout", "5");
        if (host.startsWith("/")) {
            properties.setProperty("sslmode", "disable");
            properties.setProperty("socketFactory", Sessions.UNIX_SOCKET_FACTORY);
            properties.setProperty("socketFactoryArg", host + "/.s.PGSQL." + port);
            host = "localhost";
        }
        return Sessions.open(
                host,
                port,
                words.getOrDefault("dbname", InstanceSettings.LocalAccess.DEFAULT_DATABASE),
                properties);
    }

    /// @param json the answer to [#FACTS].
    public static ServerFacts facts(String json) throws IOException {
        return Json.checked(() -> Json.MAPPER.readValue(json, ServerFacts.class));
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }
}
