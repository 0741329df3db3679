package io.tamada.features.upgrade;

import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What the catalogs of a server say about the sessions that begin when it starts.
///
/// @param logins the settings of databases and roles.
/// @param subscriptions the names of the enabled subscriptions.
record SessionFacts(List<LoginSettings> logins, List<String> subscriptions) {

    static final SessionFacts NONE = new SessionFacts(List.of(), List.of());

    /// Returns one row for each setting of each entry, preceded by the settings that it inherits.
    private static final String SETTINGS =
            """
            SELECT pg_catalog.concat_ws(' in ', 'the role ' || r.rolname, 'the database ' || d.datname), setting
            FROM pg_catalog.pg_db_role_setting s
            LEFT JOIN pg_catalog.pg_roles r ON r.oid = s.setrole
            LEFT JOIN pg_catalog.pg_database d ON d.oid = s.setdatabase
            JOIN pg_catalog.pg_db_role_setting o ON o.setdatabase IN (0, s.setdatabase) AND o.setrole IN (0, s.setrole)
            CROSS JOIN pg_catalog.unnest(o.setconfig) AS setting
            WHERE r.rolcanlogin IS NOT FALSE AND d.datallowconn IS NOT FALSE
            ORDER BY s.setrole, s.setdatabase, o.setrole, o.setdatabase
            """;

    /// @param of the role, the database or both; empty for the settings of all roles.
    /// @param settings in the form `name=value`. A later one overrides an earlier one.
    record LoginSettings(String of, List<String> settings) {}

    static SessionFacts read(SqlSession session) throws SqlFailure {
        Map<String, List<String>> settings = new LinkedHashMap<>();
        for (SqlRow row : session.rows(SETTINGS)) {
            settings.computeIfAbsent(row.text(1), _ -> new ArrayList<>()).add(row.text(2));
        }
        return new SessionFacts(
                settings.entrySet().stream()
                        .map(it -> new LoginSettings(it.getKey(), it.getValue()))
                        .toList(),
                session.column(
                        "SELECT subname FROM pg_catalog.pg_subscription WHERE subenabled ORDER BY 1"));
    }

    /// Records the facts for a rollback, because the kept data cannot be queried. Only settings
    /// that name libraries are recorded: the others stay valid in their version, and may be secret.
    void record(Path state, int major) throws IOException {
        List<LoginSettings> libraries =
                logins.stream()
                        .map(login ->
                                new LoginSettings(
                                        login.of(),
                                        login.settings().stream()
                                                .filter(SessionFacts::namesLibraries)
                                                .toList()))
                        .filter(login -> !login.settings().isEmpty())
                        .toList();
        DurableFiles.replace(
                file(state, major), ApiJson.text(new SessionFacts(libraries, subscriptions)));
    }

    private static boolean namesLibraries(String setting) {
        return setting.matches("(?s)(\\w+_preload_libraries|dynamic_library_path)=.*");
    }

    /// Returns [#NONE] if an earlier release has run the upgrade.
    static SessionFacts recorded(Path state, int major) throws IOException {
        String json = DurableFiles.readOrNull(file(state, major));
        return json == null ? NONE : ApiJson.convert(ApiJson.parse(json), SessionFacts.class);
    }

    private static Path file(Path state, int major) {
        return state.resolve("upgrade-sessions-%d.json".formatted(major));
    }
}
