package io.tamada.features.imports.check;

import io.tamada.command.ShellWord;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.imports.dump.ImportTools;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ProviderObjects;
import io.tamada.features.imports.model.SourceExtension;
import io.tamada.features.imports.server.ApplicationSettings;
import io.tamada.features.imports.server.ForeignServer;
import io.tamada.features.imports.server.WriteBlock;
import io.tamada.features.logical.CopiedTables;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.CopyScope;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Examines a running source for what both methods need.
///
/// @param source a session of the import's login.
record SourceSurvey(CheckFindings findings, ForeignServer server, SqlSession source) {

    /// Logical replication of `TRUNCATE` needs this version.
    private static final int OLDEST_SOURCE = 11;

    /// A provider's role also owns the schemas of ordinary extensions, and can own one in which
    /// users create tables.
    private static final String PROVIDER_SCHEMAS =
            """
            SELECT nspname FROM pg_namespace AS n WHERE nspname = '%s' OR nspname !~ '^(pg_|information_schema$|public$)' AND pg_get_userbyid(nspowner) ~ '%s'
              AND NOT EXISTS (SELECT FROM pg_extension WHERE extnamespace = n.oid)
              AND NOT EXISTS (SELECT FROM pg_class WHERE relnamespace = n.oid AND pg_get_userbyid(relowner) !~ '%2$s') ORDER BY 1
            """
                    .formatted(ProviderObjects.HEROKU_SCHEMA, ProviderObjects.ROLES);

    /// Returns whether the versions allow an import.
    boolean hasSuitableVersion(int target) throws SqlFailure {
        int major = CopiedTables.major(source);
        if (major < OLDEST_SOURCE) {
            findings.diagnosis()
                    .fail(
                            "version",
                            "the source runs PostgreSQL %d, and an import needs %d or later"
                                    .formatted(major, OLDEST_SOURCE),
                            "run pg_dump -Fc, and import the file");
        } else if (major > target) {
            findings.diagnosis()
                    .fail(
                            "version",
                            "the source runs PostgreSQL %d, which is later than %d in this cluster"
                                    .formatted(major, target),
                            "run tamada upgrade, or import into a cluster from tamada cluster create --version "
                                    + major);
        } else {
            findings.diagnosis()
                    .ok(
                            "version",
                            "the source runs PostgreSQL %d, and this cluster %d%s"
                                    .formatted(
                                            major,
                                            target,
                                            major < target
                                                    ? ", whose exports the source cannot restore"
                                                    : ""));
        }
        return major >= OLDEST_SOURCE && major <= target;
    }

    void encryption() throws SqlFailure {
        if (source.value("SELECT pid FROM pg_stat_ssl WHERE pid = pg_backend_pid() AND ssl")
                == null) {
            findings.diagnosis()
                    .warn(
                            "source",
                            "%s is reached without TLS".formatted(server.login().server()),
                            "add sslmode=verify-full to the URL unless the network is private");
        } else if (!server.login()
                .role()
                .options()
                .getOrDefault("sslmode", "")
                .startsWith("verify-")) {
            findings.diagnosis()
                    .warn(
                            "source",
                            "%s is reached with TLS, but its certificate is not verified"
                                    .formatted(server.login().server()),
                            "add sslmode=verify-full and sslrootcert to the URL");
        } else {
            findings.diagnosis()
                    .ok(
                            "source",
                            "%s is reached with TLS, and its certificate is verified"
                                    .formatted(server.login().server()));
        }
    }

    List<String> omittedSchemas(List<String> excluded, List<String> included) throws SqlFailure {
        List<String> providers =
                source.column(PROVIDER_SCHEMAS).stream()
                        .filter(it -> !included.contains(it))
                        .toList();
        findings.warnFor(
                providers,
                "schemas",
                "these belong to the provider, and are left out with their rows",
                "if your objects depend on one of them, import it with --include-schema");
        for (String schema : Stream.concat(excluded.stream(), included.stream()).toList()) {
            if (source.rows("SELECT FROM pg_namespace WHERE nspname = ?", schema).isEmpty()) {
                findings.diagnosis()
                        .fail(
                                excluded.contains(schema) ? "--exclude-schema" : "--include-schema",
                                "the source has no schema " + schema,
                                "check its spelling");
            }
        }
        return Stream.concat(providers.stream(), excluded.stream()).distinct().toList();
    }

    /// Returns the extensions, each after those that it requires.
    List<SourceExtension> extensions() throws SqlFailure {
        return source
                .rows(
                        """
                        WITH RECURSIVE chain AS (
                          SELECT oid, 0 AS depth FROM pg_extension
                          UNION SELECT objid, depth + 1 FROM chain JOIN pg_depend ON refobjid = chain.oid
                          WHERE classid = 'pg_extension'::regclass AND refclassid = classid AND depth < 100)
                        SELECT extname, nspname FROM chain JOIN pg_extension AS e ON e.oid = chain.oid JOIN pg_namespace AS n ON n.oid = extnamespace
                        GROUP BY 1, 2 ORDER BY max(depth), 1
                        """)
                .stream()
                .map(row -> new SourceExtension(row.text(1), row.text(2)))
                .toList();
    }

    Map<String, String> settings(ImportPlan plan, ImportTools tools)
            throws IOException, SqlFailure, InterruptedException {
        String application = Objects.requireNonNull(plan.roles().application());
        findings.warnFor(
                source.column(ApplicationSettings.USER_SCHEMAS + " AND rolname <> ?", application),
                "settings",
                "the logins here have other names, so \"$user\" does not put these schemas into their search paths",
                "if one is the application's, name its role in --app-role; otherwise run ALTER ROLE ... SET search_path after the import");
        findings.warnFor(
                source.column(
                        """
                        SELECT DISTINCT format('%s of %s', option_name, setrole::regrole) FROM pg_db_role_setting, pg_options_to_table(setconfig)
                        WHERE setrole <> 0 AND pg_get_userbyid(setrole) <> ? AND (setdatabase = (SELECT oid FROM pg_database WHERE datname = current_database())
                          OR setdatabase = 0 AND setrole IN (SELECT relowner FROM pg_class WHERE oid >= 16384 UNION SELECT (aclexplode(relacl)).grantee FROM pg_class WHERE oid >= 16384 AND cardinality(relacl) > 0)) ORDER BY 1
                        """
                                + CheckFindings.LIMIT,
                        application),
                "settings",
                "all logins here get the settings of the application's role, and not these",
                "if they are needed, set them with ALTER ROLE after the import");
        var settings = new ApplicationSettings(plan, tools);
        for (CopyDifference obstacle : settings.obstacles(server, source)) {
            if (!findings.accepted().has(obstacle.name())) {
                findings.diagnosis()
                        .fail(
                                obstacle.name(),
                                obstacle.text(),
                                "to proceed, use --accept " + ShellWord.of(obstacle.name()));
            }
        }
        return settings.ofSource(server, source);
    }

    ImportPlan measured(ImportPlan plan) throws SqlFailure {
        SqlRow sizes =
                source.row(
                        "SELECT count(*), coalesce(sum(pg_table_size(oid)), 0), coalesce(sum(pg_total_relation_size(oid)), 0) FROM (%s) AS t"
                                .formatted(CopiedTables.in(plan.scope())));
        return plan.withTables((int) sizes.number(1))
                .withTableBytes(sizes.number(2))
                .withSourceBytes(sizes.number(3));
    }

    /// Fails unless the login can read every row.
    void readability(CopyScope scope) throws SqlFailure {
        if (!findings.accepts("large objects")) {
            findings.failFor(
                    source.rows(ForeignServer.UNREADABLE_LARGE_OBJECTS + CheckFindings.LIMIT),
                    "privileges",
                    "the login cannot read these large objects",
                    "leave all out with "
                            + findings.option("large objects")
                            + ", or run in the source: %s");
        }
        String relations =
                "FROM pg_class AS c WHERE relkind IN ('r', 'p', 'm', 'S') AND " + scope.relations();
        findings.failFor(
                source.rows(
                        "SELECT c.oid::regclass::text, format('GRANT %s TO %I;', relowner::regrole, session_user) "
                                + relations
                                + " AND NOT (has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')) ORDER BY 1"
                                + CheckFindings.LIMIT),
                "privileges",
                "the login cannot read",
                "leave their schemas out with --exclude-schema, or run in the source: %s");
        findings.failFor(
                source.rows(
                        "SELECT c.oid::regclass::text, format('ALTER ROLE %I BYPASSRLS;', session_user) "
                                + relations
                                + " AND relrowsecurity AND row_security_active(c.oid) ORDER BY 1"
                                + CheckFindings.LIMIT),
                "privileges",
                "row-level security would hide rows from the login in",
                "run ALTER TABLE ... NO FORCE ROW LEVEL SECURITY and log in as the owner, or run in the source: %s");
    }

    /// Returns why the login can create neither a publication nor triggers, or null if it can.
    Diagnosis.@Nullable DoctorFinding ownershipObstacle(CopyScope scope) throws SqlFailure {
        if (source.row("SELECT pg_is_in_recovery()").isTrue(1)) {
            return new Diagnosis.DoctorFinding(
                    Diagnosis.Grade.WARN,
                    "source",
                    "it is a standby",
                    "use the URL of the primary");
        }
        List<String> grants =
                source.column(
                        """
                        SELECT format('GRANT %%s TO %%I;', relowner::regrole, session_user) FROM (%s) AS t WHERE NOT pg_has_role(relowner, 'USAGE')
                        UNION SELECT format('GRANT CREATE ON DATABASE %%I TO %%I;', current_database(), session_user) WHERE NOT has_database_privilege(current_database(), 'CREATE') ORDER BY 1
                        """
                                .formatted(WriteBlock.tables(scope)));
        return grants.isEmpty()
                ? null
                : new Diagnosis.DoctorFinding(
                        Diagnosis.Grade.WARN,
                        "privileges",
                        "the login does not own all tables, or cannot create a schema, so it can neither publish the tables nor stop writes",
                        "run in the source: " + String.join(" ", grants));
    }

    /// Names what no import copies.
    void leftOut(CopyScope scope) throws SqlFailure {
        findings.warnFor(
                source.column(
                        """
                        SELECT 'event trigger ' || evtname FROM pg_event_trigger AS t JOIN pg_proc AS p ON p.oid = evtfoid
                        WHERE pronamespace IN (SELECT oid FROM pg_namespace WHERE %s) AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = t.tableoid AND objid = t.oid AND deptype = 'e')
                        UNION ALL SELECT 'publication ' || pubname FROM pg_publication WHERE pubname !~ '^%s'
                        UNION ALL SELECT 'subscription ' || subname FROM pg_subscription WHERE subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())
                        UNION ALL SELECT 'invalid index ' || c.oid::regclass FROM pg_class AS c JOIN pg_index ON indexrelid = c.oid WHERE relkind = 'i' AND NOT indisvalid
                                UNION ALL SELECT DISTINCT 'security labels of ' || provider FROM pg_seclabel ORDER BY 1
                        """
                                .formatted(scope.schemas(), CopyScope.IMPORT_PREFIX)),
                "objects",
                "these are not copied",
                "if they are needed, create them after the import");
        findings.warnFor(
                source.column(
                        "SELECT nspname FROM pg_namespace WHERE nspname ~ '^%s' ORDER BY 1"
                                .formatted(CopyScope.IMPORT_PREFIX)),
                "source",
                "it has objects of other imports, which may reject writes",
                "if tamada db import status shows that those have ended, drop the schemas with CASCADE, and the slots and publications of the same names");
    }
}
