package io.tamada.features.imports.server;

import io.tamada.features.imports.dump.ImportTools;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ProviderObjects;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.CopyScope;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.MeaningSettings;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the settings that an application gets, and gives them to the new database. All names are
/// in lowercase. A name with a dot is a custom setting, whose value can be a secret, and is
/// therefore neither shown nor kept in the plan.
public record ApplicationSettings(ImportPlan plan, ImportTools tools) {

    /// These settings of extensions change results, and give nobody more rights.
    private static final List<String> OF_EXTENSIONS =
            List.of(
                    "hnsw.ef_search",
                    "hnsw.iterative_scan",
                    "ivfflat.probes",
                    "pg_trgm.similarity_threshold",
                    "pg_trgm.strict_word_similarity_threshold",
                    "pg_trgm.word_similarity_threshold",
                    "plpgsql.check_asserts",
                    "plpgsql.variable_conflict");

    /// These prefixes belong to libraries or providers. A superuser stores the custom settings, and
    /// one of a library could make the server run code.
    private static final Pattern RESERVED =
            Pattern.compile(
                    "pg_.*|pl(pgsql|perl|tcl|python|v8|java|r|lua|rust)|auto_explain|auth_delay|basebackup_to_shell|basic_archive|passwordcheck|sepgsql|cron|pgaudit"
                            + "|tamada|rds|aws|apg.*|cloudsql|alloydb|google.*|azure|aiven|neon|supautils");

    /// These would break the new database, or name objects of the source's cluster.
    private static final Pattern NEVER_COPIED =
            Pattern.compile(
                    ".*(read_only|tablespaces?|_libraries)|tcp_.*|transaction_(isolation|deferrable)|application_name|synchronous_commit|role|session_authorization");

    /// Selects the custom settings that the definitions read. No view lists those of the server.
    private static final String CUSTOM_NAMES =
            """
            SELECT DISTINCT lower(found[1]) FROM (
              SELECT prosrc FROM pg_proc WHERE oid >= 16384 UNION ALL SELECT pg_get_functiondef(oid) FROM pg_proc WHERE oid >= 16384 AND prosrc = ''
              UNION ALL SELECT concat(pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid)) FROM pg_policy
              UNION ALL SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adbin::text ~ ':funcid (2077|3294) '
              UNION ALL SELECT pg_get_ruledef(oid) FROM pg_rewrite WHERE oid >= 16384 AND ev_action::text ~ ':funcid (2077|3294) '
              UNION ALL SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conbin::text ~ ':funcid (2077|3294) '
              UNION ALL SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE tgqual::text ~ ':funcid (2077|3294) '
              UNION ALL SELECT typdefault FROM pg_type WHERE typdefault IS NOT NULL) AS t (text),
              regexp_matches(text COLLATE "C", '(?:current_setting\\s*\\(\\s*''+|\\mshow\\s+)([a-z_][a-z0-9_]*(?:[.][a-z_][a-z0-9_]*)+)''', 'gi') AS found LIMIT 200
            """;

    /// Selects what `ALTER DATABASE` and `ALTER ROLE` have set for a role in this database.
    private static final String STORED =
            """
            SELECT lower(option_name) AS name, option_value AS value, setrole <> 0 AS is_own, setdatabase <> 0 AS is_local
            FROM pg_db_role_setting, pg_options_to_table(setconfig)
            WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database())) AND (setrole = 0 OR pg_get_userbyid(setrole) = %s)\
            """;

    /// Selects the schemas that `"$user"` in a search path can stand for. The logins here have
    /// other names.
    public static final String USER_SCHEMAS =
            "SELECT nspname FROM pg_namespace JOIN pg_roles AS r ON rolname = nspname WHERE rolcanlogin AND nspowner = r.oid AND rolname !~ '%s'"
                    .formatted(ProviderObjects.ROLES);

    public static boolean isCustom(String name) {
        return name.contains(".");
    }

    /// Whether the new database may get this setting at all.
    ///
    /// @param local a session in this cluster.
    public static boolean isCopyable(String name, SqlSession local) throws SqlFailure {
        if (!isCustom(name)) {
            return !NEVER_COPIED.matcher(name).matches();
        }
        String prefix = name.substring(0, name.indexOf('.'));
        return OF_EXTENSIONS.contains(name)
                || (name.matches("[a-z_]\\w*+([.][a-z_]\\w*+){1,10}")
                        && !RESERVED.matcher(prefix).matches()
                        && local.rows(
                                        "SELECT FROM pg_available_extensions WHERE lower(name) = ? UNION ALL SELECT FROM pg_settings WHERE starts_with(lower(name), ?)",
                                        prefix,
                                        prefix + ".")
                                .isEmpty());
    }

    private String application(ForeignServer server) {
        return Objects.requireNonNullElse(plan.roles().application(), server.login().role().name());
    }

    /// Returns what the application gets in the source.
    public Map<String, String> ofSource(ForeignServer server, SqlSession source)
            throws IOException, SqlFailure, InterruptedException {
        return ofRole(server, source, application(server));
    }

    private Map<String, String> ofRole(ForeignServer server, SqlSession source, String role)
            throws IOException, SqlFailure, InterruptedException {
        List<String> names = new ArrayList<>(MeaningSettings.NAMES);
        names.addAll(OF_EXTENSIONS);
        names.addAll(source.column(CUSTOM_NAMES));
        Map<String, String> inFiles = new TreeMap<>();
        if (canReadFiles(source)) {
            source.rows(
                            "SELECT lower(name), setting FROM pg_file_settings WHERE applied AND lower(name) = ANY (%s)"
                                    .formatted(CopyScope.array(hidden(source, role))))
                    .forEach(row -> inFiles.put(row.text(1), row.text(2)));
        }
        Map<String, String> settings =
                read(server.toolConnection(""), SqlSession.literal(role), names, inFiles);
        for (String schema :
                source.column(
                        "SELECT quote_ident(nspname) FROM pg_namespace WHERE nspname = ?", role)) {
            settings.computeIfPresent(
                    "search_path", (_, path) -> path.replace("\"$user\"", schema));
        }
        return settings;
    }

    private static boolean canReadFiles(SqlSession source) throws SqlFailure {
        return source.row(
                        "SELECT has_table_privilege('pg_file_settings', 'SELECT') AND has_function_privilege('pg_show_all_file_settings()', 'EXECUTE')")
                .isTrue(1);
    }

    /// Returns the settings that a role gets from the server, and the import's login does not.
    private static List<String> hidden(SqlSession source, String role) throws SqlFailure {
        return source.column(
                "SELECT name FROM (%s) AS t EXCEPT SELECT name FROM (%s) AS t ORDER BY 1"
                        .formatted(
                                STORED.formatted("session_user"),
                                STORED.formatted(SqlSession.literal(role))));
    }

    /// Returns the settings that change the meaning of statements, and that cannot be carried over.
    public List<CopyDifference> obstacles(ForeignServer server, SqlSession source)
            throws IOException, SqlFailure, InterruptedException {
        List<CopyDifference> found = new ArrayList<>();
        List<String> custom = source.column(CUSTOM_NAMES);
        String application = application(server);
        for (String name : canReadFiles(source) ? List.<String>of() : hidden(source, application)) {
            if (MeaningSettings.NAMES.contains(name) || custom.contains(name)) {
                found.add(
                        new CopyDifference(
                                plan.differenceOf("setting " + name),
                                "the login of the import has a value of its own, which hides the one that %s gets from the server; reset it with ALTER ROLE, or use another login"
                                        .formatted(application)));
            }
        }
        String reader = plan.roles().reader();
        if (reader != null && !custom.isEmpty()) {
            Map<String, String> ofApplication = ofSource(server, source);
            Map<String, String> ofReader = ofRole(server, source, reader);
            for (String name : custom) {
                if (!Objects.equals(ofApplication.get(name), ofReader.get(name))) {
                    found.add(
                            new CopyDifference(
                                    plan.differenceOf("setting " + name),
                                    "the definitions read it, and the read-only logins would get the value of %s instead of that of %s; give it to them with ALTER ROLE after the import"
                                            .formatted(application, reader)));
                }
            }
        }
        return found;
    }

    /// @param inFiles the values of the server that the session does not show.
    private Map<String, String> read(
            String connection, String role, List<String> names, Map<String, String> inFiles)
            throws IOException, SqlFailure, InterruptedException {
        // The values can be secrets, which other users could see in an argument.
        Path query = tools.work().resolve("effective.sql");
        Path result = tools.work().resolve("effective.json");
        try {
            // With the search path of the login, the query could call a function of the source.
            var _ =
                    DurableFiles.replace(
                            query,
                            "SET search_path = pg_catalog; SET standard_conforming_strings = on;\n"
                                    + effective(role, names, inFiles));
            tools.require(
                    "psql",
                    List.of(
                            "--no-psqlrc",
                            "--no-password",
                            "--tuples-only",
                            "--no-align",
                            "--output=" + result,
                            "--quiet",
                            "--set=ON_ERROR_STOP=on",
                            "--file=" + query,
                            "--dbname=" + connection + " client_encoding=UTF8"));
            return parse(result);
        } finally {
            Files.deleteIfExists(query);
            Files.deleteIfExists(result);
        }
    }

    /// The driver overrides some settings, so `psql` runs this query. The session has the values of
    /// its own role, which are replaced with those of the application's role.
    private static String effective(String role, List<String> names, Map<String, String> inFiles) {
        return """
        WITH stored AS (
          SELECT DISTINCT ON (name) * FROM (%4$s UNION ALL SELECT key, value, false, NULL FROM json_each_text(%3$s)) AS t ORDER BY name, is_own DESC, is_local DESC NULLS LAST),
        hidden AS (SELECT DISTINCT name FROM (%5$s) AS t WHERE is_own AND session_user <> %1$s),
        names AS (SELECT name FROM stored UNION SELECT unnest(%2$s)
          UNION SELECT name FROM pg_settings WHERE name ~ '^(statement|lock|transaction|idle_.*)_timeout$' AND setting <> '0')
        SELECT coalesce(json_object_agg(n.name, CASE
          WHEN n.name = 'client_encoding' OR s.name IS NULL THEN coalesce(t.value, CASE WHEN h.name IS NULL THEN current_setting(n.name, true) END)
          WHEN source = 'client' OR %1$s = session_user OR t.is_own IS NOT TRUE AND h.name IS NULL THEN CASE n.name WHEN 'search_path' THEN reset_val ELSE current_setting(n.name) END
          WHEN context = 'user' AND n.name !~ 'search_path|tablespace|^transaction_[ird]' THEN set_config(n.name, coalesce(t.value, boot_val), true)
          ELSE coalesce(t.value, boot_val) END), '{}')
        FROM names AS n LEFT JOIN stored AS t USING (name) LEFT JOIN hidden AS h USING (name) LEFT JOIN pg_settings AS s ON lower(s.name) = n.name
        """
                .formatted(
                        role,
                        CopyScope.array(names),
                        SqlSession.literal(ApiJson.text(inFiles)),
                        STORED.formatted(role),
                        STORED.formatted("session_user"));
    }

    private static Map<String, String> parse(Path file) throws IOException {
        Map<String, String> settings = new TreeMap<>();
        ApiJson.parse(Files.readString(file)).properties().stream()
                .filter(it -> !it.getValue().isNull())
                .forEach(it -> settings.put(it.getKey(), it.getValue().asString("")));
        return settings;
    }

    private Path fileOfDump() {
        return tools.work().resolve("settings.json");
    }

    /// Keeps the settings that the check has found in an uploaded dump, beside that dump.
    public void keepOfDump(Map<String, String> settings) throws IOException {
        var _ = DurableFiles.replace(fileOfDump(), ApiJson.text(settings));
    }

    public Map<String, String> ofDump() throws IOException {
        return Files.exists(fileOfDump()) ? parse(fileOfDump()) : Map.of();
    }

    /// Gives the database the settings of the plan, and the custom ones of its source.
    ///
    /// `FROM CURRENT` keeps a list as it is. Each value is in effect only within one request,
    /// because the driver refuses some.
    public void apply(Map<String, String> ofSource, SqlSession owner, SqlSession superuser)
            throws SqlFailure {
        String alter = "ALTER DATABASE " + SqlSession.identifier(plan.database());
        if (plan.method() != ImportMethod.FILE) {
            // The script of an extension may have set it.
            owner.execute(alter + " RESET search_path");
        }
        for (Map.Entry<String, String> setting : plan.settings().entrySet()) {
            owner.execute(
                    "SELECT pg_catalog.set_config(%s, %s, true); %s SET %s FROM CURRENT"
                            .formatted(
                                    SqlSession.literal(setting.getKey()),
                                    SqlSession.literal(setting.getValue()),
                                    alter,
                                    SqlSession.identifier(setting.getKey())));
        }
        for (Map.Entry<String, String> setting : ofSource.entrySet()) {
            if (isCustom(setting.getKey()) && isCopyable(setting.getKey(), superuser)) {
                superuser.execute(
                        "%s SET %s = %s"
                                .formatted(
                                        alter,
                                        SqlSession.identifier(setting.getKey()),
                                        SqlSession.literal(setting.getValue())));
            }
        }
    }

    /// Logs in to both sides, and returns the differences that change the meaning of statements.
    public List<CopyDifference> compare(ForeignServer server, LocalTarget target, DatabasePair pair)
            throws IOException, SqlFailure, InterruptedException {
        Map<String, String> expected = ofSource(server, pair.source());
        for (String name : List.copyOf(expected.keySet())) {
            if (isCustom(name)
                    ? !isCopyable(name, pair.target())
                    : !MeaningSettings.NAMES.contains(name)) {
                expected.remove(name);
            }
        }
        Map<String, String> found =
                read(
                        target.applicationConnection(tools.work()),
                        "session_user",
                        List.copyOf(expected.keySet()),
                        Map.of());
        Stream<CopyDifference> differences =
                MeaningSettings.differing(expected, found).entrySet().stream()
                        .filter(it ->
                                !isTolerated(
                                        it.getKey(),
                                        it.getValue(),
                                        pair.accepted().has(pair.nameOf("locale"))))
                        .map(it ->
                                new CopyDifference(
                                        pair.nameOf("setting " + it.getKey()),
                                        isCustom(it.getKey())
                                                ? "has another value here"
                                                : "is '%s' in the source, and '%s' here"
                                                        .formatted(
                                                                it.getValue(),
                                                                found.getOrDefault(
                                                                        it.getKey(), ""))));
        return Stream.concat(obstacles(server, pair.source()).stream(), differences)
                .filter(it -> !pair.accepted().has(it.name()))
                .toList();
    }

    /// Whether the import proceeds without this value. American English has the numbers and the
    /// names of the locale C.
    public static boolean isTolerated(String name, String value, boolean acceptsLocale) {
        return name.startsWith("lc_")
                && (acceptsLocale || value.matches("(?i)(en_US|English_United States)([.].*)?"));
    }
}
