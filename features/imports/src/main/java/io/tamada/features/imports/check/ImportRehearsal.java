package io.tamada.features.imports.check;

import io.tamada.command.ShellWord;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.imports.dump.DumpEntry;
import io.tamada.features.imports.dump.DumpRestore;
import io.tamada.features.imports.dump.ImportTools;
import io.tamada.features.imports.dump.PlainScript;
import io.tamada.features.imports.model.FunctionPaths;
import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.server.ForeignServer;
import io.tamada.features.imports.server.RoleMapping;
import io.tamada.features.imports.server.TargetSchema;
import io.tamada.features.imports.server.VisibleRows;
import io.tamada.features.logical.CopiedTables;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.CopyRelaxation;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.DefinitionComparison;
import io.tamada.features.logical.ScratchTarget;
import io.tamada.features.logical.StandInRoles;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Restores the definitions in a temporary server, as the import would, and names what does not
/// arrive.
record ImportRehearsal(CheckFindings findings, ImportPlan plan, ImportTools tools) {

    private static final String OWNER = "tamada_rehearsal";
    private static final String READER = "tamada_rehearsal_reader";
    private static final int MAX_FINDINGS = 100;

    private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(10);
    private static final Pattern MISSING_ROLE = Pattern.compile(".*role (\".*\") does not exist.*");
    private static final Pattern NEEDS_INLINING =
            Pattern.compile(".*(must be marked IMMUTABLE|is not immutable).*");

    /// Returns the plan with which the definitions are restored.
    ///
    /// @param local a superuser's session in this cluster.
    /// @param source null for a dump file.
    ImportPlan run(PlainScript definitions, SqlSession local, @Nullable ForeignServer source)
            throws IOException, SqlFailure, InterruptedException {
        Path binaries = Objects.requireNonNull(tools.programs().apply("postgres").getParent());
        try (var scratch =
                ScratchTarget.start(binaries, tools.work().resolve("rehearsal"), local)) {
            createDatabase(scratch, local);
            Map<DumpEntry, String> rejections =
                    new DumpRestore(plan, tools, scratch.toolConnectionOf(OWNER, plan.database()))
                            .ofScript(definitions, /* hasRows= */ false);
            if (plan.functionPaths() != FunctionPaths.ALL
                    || rejections.values().stream().noneMatch(NEEDS_INLINING.asMatchPredicate())) {
                List<CopyDifference> rejected = DumpRestore.differences(plan, rejections);
                report(source == null ? rejected : compare(scratch, source, rejected));
                try (SqlSession owner = scratch.logIn(OWNER, plan.database(), QUERY_TIMEOUT);
                        SqlSession original =
                                source == null
                                        ? null
                                        : source.connect(plan.database(), QUERY_TIMEOUT)) {
                    compareRows(new RoleMapping(plan, OWNER, READER, owner, original));
                }
                return plan;
            }
        }
        return new ImportRehearsal(
                        findings, plan.withFunctionPaths(FunctionPaths.EXCEPT_INLINED), tools)
                .run(definitions, local, source);
    }

    private List<CopyDifference> compare(
            ScratchTarget scratch, ForeignServer source, List<CopyDifference> rejected)
            throws IOException, SqlFailure {
        try (var pair =
                new DatabasePair(
                        source,
                        (database, timeout) -> scratch.logIn(OWNER, database, timeout),
                        plan.database(),
                        findings.accepted(),
                        QUERY_TIMEOUT,
                        plan.scope())) {
            List<CopyDifference> found = DefinitionComparison.ofImport(pair).ofDatabase(pair, "");
            for (CopyDifference it :
                    rejected.stream().limit(found.isEmpty() ? 0 : MAX_FINDINGS).toList()) {
                findings.diagnosis()
                        .warn("definitions", "the %s %s".formatted(it.name(), it.text()), hint(it));
            }
            findings.warnFor(
                    new CopyRelaxation(pair).losingSearchPath(),
                    "functions",
                    "since PostgreSQL 17, ANALYZE, REINDEX and REFRESH MATERIALIZED VIEW call these with only pg_catalog in the search path",
                    "if they need another one, run ALTER FUNCTION ... SET search_path before the import");
            return found;
        }
    }

    private void compareRows(RoleMapping mapping) throws SqlFailure {
        List<String> forced = mapping.tablesToForce();
        mapping.apply();
        findings.warnFor(
                forced,
                "row-level security",
                "the policies restrict %s, whose successor is the owner, so these tables get FORCE ROW LEVEL SECURITY"
                        .formatted(plan.roles().application()),
                "migrations then see only the application's rows, and pg_dump refuses the new logins, so use tamada db export on a node; if the application has another role, name it in --app-role");
        findings.warnFor(
                mapping.target()
                        .column(
                                "SELECT oid::regclass::text FROM pg_class WHERE relrowsecurity AND NOT relforcerowsecurity ORDER BY 1"
                                        + CheckFindings.LIMIT),
                "row-level security",
                "the logins that write here act as the owner, whom the policies of these tables do not restrict",
                "if an application relies on the policies, name its role in --app-role");
        for (CopyDifference difference :
                new VisibleRows(mapping, findings.accepted())
                        .differences(forced).stream().limit(MAX_FINDINGS).toList()) {
            findings.diagnosis()
                    .fail(
                            difference.name(),
                            difference.text().replace(OWNER, "the new owner"),
                            "change the policies or the object in the source; to correct it after the import instead, use --accept "
                                    + ShellWord.of(difference.name()));
        }
    }

    private void report(List<CopyDifference> differences) {
        for (CopyDifference difference : differences.stream().limit(MAX_FINDINGS).toList()) {
            String hint = hint(difference);
            findings.diagnosis()
                    .add(
                            hint.isEmpty()
                                    ? difference.finding()
                                    : new Diagnosis.DoctorFinding(
                                            Diagnosis.Grade.FAIL,
                                            difference.name(),
                                            difference.text(),
                                            hint
                                                    + ", or use --accept "
                                                    + ShellWord.of(difference.name())));
        }
        if (differences.size() > MAX_FINDINGS) {
            findings.diagnosis()
                    .fail(
                            "definitions",
                            "more objects do not arrive than are listed here",
                            "leave whole schemas out with --exclude-schema");
        } else if (differences.isEmpty()) {
            findings.diagnosis()
                    .ok("definitions", "a rehearsal has restored them as an ordinary role");
        }
    }

    private String hint(CopyDifference difference) {
        String text = difference.text();
        for (String schema : plan.omittedSchemas()) {
            if (text.contains("schema \"%s\" does not exist".formatted(schema))
                    && plan.method() != ImportMethod.FILE) {
                return "import that schema with --include-schema " + ShellWord.of(schema);
            }
        }
        Matcher role = MISSING_ROLE.matcher(text);
        if (role.matches()) {
            return "run CREATE ROLE %s in this cluster".formatted(role.group(1));
        } else if (text.matches(
                ".*(permission denied|must be (superuser|owner|member)|must have).*")) {
            return "an ordinary role restores the source, so that it cannot take over this cluster; let a superuser create the object after the import";
        }
        return plan.method() == ImportMethod.FILE
                        && text.matches(
                                ".*(type|function|operator|operator class|access method|dictionary|schema) .*does not exist.*")
                ? "if that belongs to an extension or to another schema, which pg_dump --schema omits, add --extension or --schema to pg_dump, or add CREATE EXTENSION to the file"
                : "";
    }

    /// A script can name any role of this cluster.
    private void createDatabase(ScratchTarget scratch, SqlSession local)
            throws IOException, SqlFailure, InterruptedException {
        try (SqlSession session = scratch.connect("postgres", ForeignServer.TIMEOUT)) {
            session.execute(
                    "CREATE ROLE %s LOGIN BYPASSRLS; CREATE ROLE %s;%s"
                            .formatted(
                                    OWNER,
                                    READER,
                                    local.row(
                                                    "SELECT coalesce(string_agg(format('CREATE ROLE %I', rolname), ';'), '') FROM pg_roles WHERE oid >= 16384 AND rolname NOT IN (session_user, ?)",
                                                    OWNER)
                                            .text(1)));
            try {
                session.execute(
                        "CREATE DATABASE %s OWNER %s %s"
                                .formatted(
                                        SqlSession.identifier(plan.database()),
                                        OWNER,
                                        plan.locale().creationOptions(CopiedTables.major(local))));
            } catch (SqlFailure failure) {
                throw new ImportFailure(
                        "No database can be created here with %s: %s."
                                .formatted(
                                        plan.locale().describe(), ForeignServer.reason(failure)));
            }
        }
        try (SqlSession session = scratch.connectForExtensions(plan.database(), QUERY_TIMEOUT)) {
            session.execute(
                    "SET search_path = pg_catalog; ALTER SCHEMA public OWNER TO %s; CREATE SCHEMA %s"
                            .formatted(OWNER, plan.name()));
            StandInRoles.create(session, plan.roles().named(), plan.name());
            new TargetSchema(plan).prepare(session, OWNER);
        }
    }
}
