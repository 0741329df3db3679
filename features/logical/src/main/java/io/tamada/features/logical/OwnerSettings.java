package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.util.Map;
import java.util.TreeMap;

/// Finds the settings that a role gets when it logs in to a database, as far as they can influence
/// the result of a query.

final class OwnerSettings {

    /// The driver and the agent override the first four settings in their own sessions. Later rows
    /// take precedence.
    private static final String QUERY =
            """
            SELECT lower(name), value FROM (
                SELECT name, boot_val AS value, 0 AS rank FROM pg_settings WHERE lower(name) IN %1$s
                UNION ALL SELECT name, setting, 1 FROM pg_file_settings WHERE applied AND lower(name) IN %1$s
                UNION ALL SELECT option_name, option_value, 2 + (setdatabase <> 0)::int + 2 * (setrole <> 0)::int
                FROM pg_db_role_setting, pg_options_to_table(setconfig)
                WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
                    AND setrole IN (0, (SELECT oid FROM pg_roles WHERE rolname = ?))) AS t
            WHERE lower(name) !~ '^(role|session_authorization|client_encoding|application_name|synchronous_commit|standard_conforming_strings|.*_timeout|.*transaction_.*)$'
                AND NOT EXISTS (SELECT FROM pg_settings AS s WHERE lower(s.name) = lower(t.name) AND context <> 'user')
            ORDER BY rank
            """
                    .formatted("('timezone', 'datestyle', 'extra_float_digits', 'search_path')");

    private OwnerSettings() {}

    static Map<String, String> of(SqlSession session, String role) throws SqlFailure {
        Map<String, String> settings = new TreeMap<>();
        session.rows(QUERY, role).forEach(row -> settings.put(row.text(1), row.text(2)));
        return settings;
    }

    /// Returns the search path of a role, followed by the schema of one of its objects.
    static String searchPath(SqlSession session, String role, String schema) throws SqlFailure {
        String path = of(session, role).getOrDefault("search_path", "");
        return (path.isBlank() ? "" : path.replace("\"$user\"", SqlSession.identifier(role)) + ", ")
                + schema;
    }
}
