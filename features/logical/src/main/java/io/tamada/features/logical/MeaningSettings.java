package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The settings that change the meaning or the result of a statement.
public final class MeaningSettings {

    /// The names in lowercase.
    public static final List<String> NAMES =
            List.of(
                    "array_nulls",
                    "backslash_quote",
                    "bytea_output",
                    "check_function_bodies",
                    "datestyle",
                    "default_text_search_config",
                    "default_transaction_isolation",
                    "extra_float_digits",
                    "gin_fuzzy_search_limit",
                    "intervalstyle",
                    "lc_monetary",
                    "lc_numeric",
                    "lc_time",
                    "lo_compat_privileges",
                    "quote_all_identifiers",
                    "row_security",
                    "search_path",
                    "session_replication_role",
                    "standard_conforming_strings",
                    "timezone",
                    "timezone_abbreviations",
                    "transform_null_equals",
                    "xmlbinary",
                    "xmloption");

    private MeaningSettings() {}

    /// @param superuser a session of the server's superuser.
    /// @param names in lowercase; those that the server does not know are missing in the result.
    public static Map<String, String> ofServer(SqlSession superuser, List<String> names)
            throws SqlFailure {
        Map<String, String> values = new TreeMap<>();
        superuser.rows(serverQuery(names)).forEach(row -> values.put(row.text(1), row.text(2)));
        return values;
    }

    /// Selects the values that a client gets unless its role or its database has others. The
    /// agent's own sessions override some of them.
    private static String serverQuery(List<String> names) {
        return """
        SELECT lower(name), coalesce(
            (SELECT option_value FROM pg_db_role_setting, pg_options_to_table(setconfig) WHERE (setdatabase, setrole) = (0, 0) AND lower(option_name) = lower(s.name)),
            CASE WHEN source IN ('client', 'session', 'database', 'user', 'database user')
                THEN coalesce((SELECT f.setting FROM pg_file_settings AS f WHERE lower(f.name) = lower(s.name) AND applied), boot_val)
                ELSE current_setting(name) END, '')
        FROM pg_settings AS s WHERE lower(name) = ANY (%s)
        """
                .formatted(CopyScope.array(names));
    }

    /// Whether two values of a setting differ only in their spelling.
    public static boolean isSame(String name, String one, String other) {
        return normalized(name, one).equals(normalized(name, other));
    }

    private static String normalized(String name, String value) {
        String text = value.replace(", ", ",");
        if (name.equals("search_path") || name.contains(".")) {
            return text;
        }
        text = text.toLowerCase(Locale.ROOT);
        return switch (name) {
            case "timezone" ->
                    text.replaceFirst("^etc/", "")
                            .replaceFirst("^(gmt|uct|universal|zulu)$", "utc");
            case "default_text_search_config" -> text.replaceFirst("^pg_catalog[.]", "");
            case "lc_monetary", "lc_numeric", "lc_time" ->
                    text.replace("utf-8", "utf8").replaceFirst("^(c[.]utf8|posix)$", "c");
            default -> text.replaceFirst("^(true|yes)$", "on").replaceFirst("^(false|no)$", "off");
        };
    }

    /// Returns the values of the source that the target lacks.
    public static Map<String, String> differing(
            Map<String, String> source, Map<String, String> target) {
        Map<String, String> values = new TreeMap<>(source);
        values.entrySet()
                .removeIf(it ->
                        isSame(it.getKey(), it.getValue(), target.getOrDefault(it.getKey(), "")));
        return values;
    }

    /// Returns the values of the source's server that the target's server lacks.
    public static Map<String, String> differingServers(SqlSession source, SqlSession target)
            throws SqlFailure {
        return differing(ofServer(source, NAMES), ofServer(target, NAMES));
    }

    /// Compares the servers of two clusters whose roles and databases have the same settings.
    public static List<CopyDifference> compareServers(
            SqlSession source, SqlSession target, AcceptedDifferences accepted) throws SqlFailure {
        return differingServers(source, target).entrySet().stream()
                .map(it ->
                        new CopyDifference(
                                "setting " + it.getKey(),
                                "is '%s' only in the source".formatted(it.getValue())))
                .filter(it -> !accepted.has(it.name()))
                .toList();
    }
}
