package io.tamada.postgres.pooler;

import io.tamada.core.postgres.ClientAdmission;
import io.tamada.postgres.config.BlockingHba;
import io.tamada.postgres.server.Sessions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the client authentication rules of one server.
///
/// PostgreSQL reports the file on disk, and not the rules that it has loaded. The reader therefore
/// remembers the lines that were last in effect.
public final class HbaReader {

    /// Returns one row for each database and user of each line. The text of a line is not returned,
    /// because its options may hold a password.
    private static final String LINES =
            """
            WITH rules AS (
                SELECT r.*, coalesce(to_jsonb(r) ->> 'file_name', current_setting('hba_file')) AS file
                FROM pg_hba_file_rules() WITH ORDINALITY AS r),
            files AS MATERIALIZED (
                SELECT file, (pg_stat_file(file)).modification AS changed,
                       string_to_array(encode(pg_read_binary_file(file), 'escape'), chr(10)) AS lines
                FROM (SELECT DISTINCT file FROM rules) AS names)
            SELECT type,
                   CASE WHEN strpos(line, '"' || d || '"') > 0 THEN '"' || d || '"' ELSE d END,
                   CASE WHEN strpos(line, '"' || u || '"') > 0 THEN '"' || u || '"' ELSE u END,
                   address, netmask, CASE WHEN options IS NULL THEN auth_method ELSE 'other' END,
                   current_setting('tamada.client_gate', true),
                   changed > pg_conf_load_time() AND changed <= now()
            FROM rules LEFT JOIN files USING (file)
            CROSS JOIN split_part(lines[line_number], '#', 1) AS line
            LEFT JOIN unnest(database) AS d ON true LEFT JOIN unnest(user_name) AS u ON true
            ORDER BY ordinality, 2, 3\
            """;

    /// Lets the poolers of the other nodes read the rules. Like the login function, it checks its
    /// caller itself.
    static final String FUNCTION =
            """
            CREATE OR REPLACE FUNCTION pg_catalog.tamada_pooler_rules(
                OUT text, OUT text, OUT text, OUT text, OUT text, OUT text, OUT text, OUT boolean) RETURNS SETOF record
            LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
                SELECT * FROM (%s) AS lines WHERE session_user = 'tamada_pooler'
            $$\
            """
                    .formatted(LINES);

    /// `pg_database_owner` has no members while a client logs in.
    private static final String MEMBERS =
            """
            SELECT m.rolname FROM pg_roles AS g JOIN pg_roles AS m ON m.rolcanlogin AND pg_has_role(m.oid, g.oid, 'MEMBER')
            WHERE g.rolname = ? AND g.rolname <> 'pg_database_owner' ORDER BY 1\
            """;

    private @Nullable List<HbaRule> loaded;
    private boolean isBlocked;

    /// Whether the server blocked client connections at the last read, which hid its rules.
    boolean isBlocked() {
        return isBlocked;
    }

    /// Returns null if no usable file has been seen yet.
    @Nullable ClientRules readAsSuperuser(Connection session) throws SQLException {
        return read(session, LINES);
    }

    /// Also returns null if the function is missing, as it is under a leader of an older release.
    @Nullable ClientRules readAsPooler(Connection session) throws SQLException {
        return Sessions.one(session, "SELECT to_regproc('pg_catalog.tamada_pooler_rules')") == null
                ? null
                : read(session, "SELECT * FROM pg_catalog.tamada_pooler_rules()");
    }

    private @Nullable ClientRules read(Connection session, String query) throws SQLException {
        List<HbaRule> onDisk = new ArrayList<>();
        boolean usable = true;
        boolean awaitsReload = false;
        isBlocked = false;
        for (List<String> row : PooledServer.rows(session, query)) {
            onDisk.add(
                    new HbaRule(
                            row.get(0),
                            row.get(1),
                            row.get(2),
                            row.get(3),
                            row.get(4),
                            row.get(5)));
            isBlocked |=
                    BlockingHba.isMarker(row.get(1), row.get(2))
                            || BlockingHba.admissionOf(row.get(6)) == ClientAdmission.SHUT;
            // A line without a type has an error, for which the server refuses the whole file.
            usable &= !row.get(0).isEmpty() && !isBlocked;
            awaitsReload |= row.get(7).equals("t");
        }
        if (usable && (loaded == null || !awaitsReload)) {
            loaded = onDisk;
        }
        if (loaded == null) {
            return null;
        }
        ClientRules rules = withMembers(session, loaded);
        return usable && awaitsReload ? rules.intersect(withMembers(session, onDisk)) : rules;
    }

    private static ClientRules withMembers(Connection session, List<HbaRule> lines)
            throws SQLException {
        Map<String, List<String>> members = new HashMap<>();
        for (HbaRule line : lines) {
            String group = line.group();
            if (group != null && !members.containsKey(group)) {
                members.put(group, members(session, group));
            }
        }
        return ClientRules.of(lines, members);
    }

    private static List<String> members(Connection session, String group) throws SQLException {
        List<String> members = new ArrayList<>();
        try (PreparedStatement statement = session.prepareStatement(MEMBERS)) {
            statement.setString(1, group);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    members.add(rows.getString(1));
                }
            }
        }
        return members;
    }
}
