package io.tamada.features.imports.check;

import io.tamada.command.ShellWord;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.imports.dump.DumpEntry;
import io.tamada.features.imports.dump.DumpRestore;
import io.tamada.features.imports.dump.ImportTools;
import io.tamada.features.imports.dump.PlainScript;
import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.server.ForeignServer;
import io.tamada.features.imports.server.TargetSchema;
import io.tamada.features.logical.CopiedTables;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.CopyRelaxation;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.DefinitionComparison;
import io.tamada.features.logical.ScratchTarget;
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
    private static final int MAX_FINDINGS = 100;
    private static final Pattern MISSING_ROLE = Pattern.compile(".*role (\".*\") does not exist.*");

    /// @param local a superuser's session in this cluster.
    /// @param source null for a dump file.
    void run(PlainScript definitions, SqlSession local, @Nullable ForeignServer source)
            throws IOException, SqlFailure, InterruptedException {
        Path binaries = Objects.requireNonNull(tools.programs().apply("postgres").getParent());
        try (var scratch =
                ScratchTarget.start(binaries, tools.work().resolve("rehearsal"), local)) {
            createDatabase(scratch, local);
            Map<DumpEntry, String> rejections =
                    new DumpRestore(plan, tools, scratch.toolConnectionOf(OWNER, plan.database()))
                            .ofScript(definitions, /* hasRows= */ false);
            List<CopyDifference> differences = DumpRestore.differences(plan, rejections);
            if (source != null) {
                try (var pair =
                        new DatabasePair(
                                source,
                                (database, timeout) -> scratch.logIn(OWNER, database, timeout),
                                plan.database(),
                                findings.accepted(),
                                Duration.ofMinutes(10),
                                plan.scope())) {
                    List<CopyDifference> found =
                            DefinitionComparison.ofImport(pair).ofDatabase(pair, "");
                    if (!found.isEmpty()) {
                        differences.stream()
                                .limit(MAX_FINDINGS)
                                .forEach(
                                        it ->
                                                findings.diagnosis()
                                                        .warn(
                                                                "definitions",
                                                                "the %s %s"
                                                                        .formatted(
                                                                                it.name(),
                                                                                it.text()),
                                                                roleHint(it)));
                    }
                    findings.warnFor(
                            new CopyRelaxation(pair).losingSearchPath(),
                            "functions",
                            "since PostgreSQL 17, ANALYZE, REINDEX and REFRESH MATERIALIZED VIEW call these with only pg_catalog in the search path",
                            "if they need another one, run ALTER FUNCTION ... SET search_path before the import");
                    differences = found;
                }
            }
            report(differences);
        }
    }

    private void report(List<CopyDifference> differences) {
        for (CopyDifference difference : differences.stream().limit(MAX_FINDINGS).toList()) {
            String hint = roleHint(difference);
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

    private static String roleHint(CopyDifference difference) {
        Matcher role = MISSING_ROLE.matcher(difference.text());
        return role.matches() ? "run CREATE ROLE %s in this cluster".formatted(role.group(1)) : "";
    }

    /// A policy can name any role of this cluster.
    private void createDatabase(ScratchTarget scratch, SqlSession local)
            throws IOException, SqlFailure, InterruptedException {
        try (SqlSession session = scratch.connect("postgres", ForeignServer.TIMEOUT)) {
            session.execute(
                    "CREATE ROLE %s LOGIN BYPASSRLS;%s"
                            .formatted(
                                    OWNER,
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
        try (SqlSession session = scratch.connect(plan.database(), Duration.ofMinutes(10))) {
            session.execute(
                    "SET session_replication_role = origin; ALTER SCHEMA public OWNER TO " + OWNER);
            new TargetSchema(plan).prepare(session, OWNER);
        }
    }
}
