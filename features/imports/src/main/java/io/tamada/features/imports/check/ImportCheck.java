package io.tamada.features.imports.check;

import io.tamada.command.ReadableUnits;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.LocalInstance;
import io.tamada.features.databases.shared.ImportTargets;
import io.tamada.features.imports.dump.ImportTools;
import io.tamada.features.imports.dump.PlainScript;
import io.tamada.features.imports.dump.ScriptContents;
import io.tamada.features.imports.dump.UploadedDump;
import io.tamada.features.imports.model.DatabaseLocale;
import io.tamada.features.imports.model.FunctionPaths;
import io.tamada.features.imports.model.ImportAssessment;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ImportRequest;
import io.tamada.features.imports.model.ImportRoles;
import io.tamada.features.imports.model.ProviderObjects;
import io.tamada.features.imports.model.SourceExtension;
import io.tamada.features.imports.model.SourceLogin;
import io.tamada.features.imports.server.ApplicationSettings;
import io.tamada.features.imports.server.ForeignServer;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Examines an import, and determines its plan.
///
/// @param name that of the import.
public record ImportCheck(
        ImportRequest request,
        String name,
        LocalInstance server,
        ImportTargets targets,
        ImportTools tools) {

    private static final long MIN_DEFAULT_WAL_BYTES = 2L << 30;
    private static final int MAX_DEFAULT_JOBS = 4;

    /// A compressed dump is this many times smaller than its tables, as a cautious estimate.
    private static final int COMPRESSION_RATIO = 2;

    private static final String SERVER_ITSELF =
            "use the address of the server itself, and not that of a pooler";

    /// @param plan null unless the import is possible.
    public record CheckOutcome(ImportAssessment assessment, @Nullable ImportPlan plan) {}

    public CheckOutcome run() throws InterruptedException {
        var findings =
                new CheckFindings(
                        new Diagnosis(),
                        request.name(),
                        new AcceptedDifferences(Set.copyOf(request.accepted())));
        ImportPlan plan = null;
        try (SqlSession local = server.connect("postgres", ForeignServer.TIMEOUT)) {
            var target = new TargetSurvey(findings, local, targets, server.settings());
            target.examine();
            SourceLogin login = request.source();
            plan = login == null ? ofFile(findings, target) : ofServer(findings, target, login);
        } catch (IOException failure) {
            findings.diagnosis()
                    .fail("import", FileFailure.text(failure).replaceFirst("[.]$", ""), "");
        } catch (SqlFailure failure) {
            findings.diagnosis()
                    .fail(
                            "import",
                            "a query of the check has failed: " + ForeignServer.reason(failure),
                            "");
        }
        boolean isPossible = plan != null && !findings.hasFailure();
        return new CheckOutcome(
                new ImportAssessment(
                        true,
                        isPossible,
                        plan == null ? null : plan.method(),
                        plan != null && plan.locksSource(),
                        findings.diagnosis().findings()),
                isPossible ? plan : null);
    }

    private ImportPlan plan(
            ImportMethod method,
            String source,
            List<String> omittedSchemas,
            List<SourceExtension> extensions,
            DatabaseLocale locale) {
        int jobs =
                Objects.requireNonNullElse(
                        request.jobs(),
                        Math.clamp(
                                Runtime.getRuntime().availableProcessors(), 2, MAX_DEFAULT_JOBS));
        return new ImportPlan(
                name,
                request.name(),
                method,
                source,
                false,
                0,
                0,
                0,
                0,
                jobs,
                request.accepted(),
                omittedSchemas,
                extensions,
                locale,
                Map.of(),
                "public",
                "UTC",
                ImportRoles.NONE,
                FunctionPaths.ALL,
                Map.of());
    }

    private @Nullable ImportPlan ofFile(CheckFindings findings, TargetSurvey target)
            throws IOException, SqlFailure, InterruptedException {
        var upload = new UploadedDump(tools.work());
        if (!upload.exists()) {
            throw new IOException(
                    "the leader has no such upload, probably because the leader has changed; repeat the command");
        }
        try {
            upload.unpack(tools, warning -> findings.diagnosis().warn("dump", warning, ""));
            String selected = upload.selectDatabase(request.sourceDatabase(), request.name());
            if (selected != null) {
                findings.diagnosis()
                        .ok(
                                "dump",
                                "the file is the output of pg_dumpall, of which the database %s is imported (--source-database)"
                                        .formatted(selected));
            }
        } catch (IOException failure) {
            findings.diagnosis()
                    .fail("dump", FileFailure.text(failure).replaceFirst("[.]$", ""), "");
            return null;
        }
        Path script = upload.path();
        if (upload.format() != UploadedDump.DumpFormat.PLAIN) {
            script = tools.work().resolve("archive.sql");
            try {
                tools.require(
                        "pg_restore",
                        List.of(
                                "--schema-only",
                                "--create",
                                "--file=" + script,
                                upload.path().toString()));
            } catch (IOException failure) {
                findings.diagnosis()
                        .fail(
                                "dump",
                                String.valueOf(failure.getMessage()),
                                "the dump is damaged, or needs a later version than PostgreSQL "
                                        + target.major());
                return null;
            }
        }
        var definitions = new PlainScript(tools.work().resolve("definitions.sql"));
        ScriptContents contents =
                new PlainScript(script).examine(definitions.file(), request.excluded());
        if (contents.problem() != null) {
            findings.diagnosis().fail("dump", contents.problem(), "");
            return null;
        }
        findings.diagnosis()
                .ok(
                        "dump",
                        "it has the %s format, and its number of tables is %d; owners and privileges are not copied"
                                .formatted(
                                        upload.format().name().toLowerCase(Locale.ROOT),
                                        contents.tables()));
        findings.warnFor(
                contents.leftOut(),
                "objects",
                "these are not copied",
                "if they are needed, create them after the import");
        if (contents.hasWindowsLines() && upload.format() == UploadedDump.DumpFormat.PLAIN) {
            findings.diagnosis()
                    .warn(
                            "dump",
                            "some lines end with CR LF and others do not, so texts of several lines keep their carriage returns",
                            "if those are not part of the values, convert the file with dos2unix");
        }
        List<String> omitted =
                Stream.concat(Stream.of(ProviderObjects.HEROKU_SCHEMA), request.excluded().stream())
                        .toList();
        ImportPlan plan =
                plan(
                        ImportMethod.FILE,
                        "a dump file",
                        omitted,
                        target.extensions(contents.extensions(), omitted),
                        target.locale(contents.locale()));
        ImportRoles roles = new RoleSurvey(findings, request).ofFile(contents);
        Map<String, String> settings =
                new TreeMap<>(
                        contents.settingsOf(Objects.requireNonNullElse(roles.application(), "")));
        new ApplicationSettings(plan, tools).keepOfDump(settings);
        findings.warnFor(
                Stream.of("datestyle", "default_text_search_config", "search_path", "timezone")
                        .filter(it -> !settings.containsKey(it))
                        .toList(),
                "settings",
                "a file lacks the settings of its server, so the database gets this cluster's",
                "if the source had other values, set them with ALTER DATABASE after the import");
        plan =
                plan.withRoles(roles)
                        .withSettings(target.settings(settings))
                        .withFunctionPaths(
                                contents.emptiesSearchPath()
                                        ? FunctionPaths.ALL
                                        : FunctionPaths.NONE)
                        .withSearchPath(
                                searchPath(
                                        contents.emptiesSearchPath()
                                                ? settings.getOrDefault("search_path", "")
                                                : "",
                                        plan))
                        .withTables(contents.tables());
        target.space(DurableFiles.size(upload.path()), 0);
        return findings.hasFailure()
                ? plan
                : new ImportRehearsal(findings, plan, tools).run(definitions, target.local(), null);
    }

    private static String searchPath(String ofLogin, ImportPlan plan) {
        return Stream.concat(
                        Stream.of(ofLogin.isBlank() ? "public" : ofLogin),
                        plan.extensions().stream().map(it -> SqlSession.identifier(it.schema())))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    private @Nullable ImportPlan ofServer(
            CheckFindings findings, TargetSurvey target, SourceLogin login)
            throws IOException, SqlFailure, InterruptedException {
        var foreign = ForeignServer.of(login, name, tools.work());
        SqlSession connected;
        try {
            if (foreign.isPooled()) {
                findings.diagnosis()
                        .fail(
                                "source",
                                "%s is a pooler that shares its sessions or ignores their options, so an import would change the sessions of the applications"
                                        .formatted(login.address()),
                                SERVER_ITSELF);
                return null;
            }
            connected = SqlSession.of(foreign.login(), Duration.ofMinutes(5));
        } catch (SqlFailure failure) {
            findings.diagnosis()
                    .fail(
                            "source",
                            "%s cannot log in to %s: %s"
                                    .formatted(
                                            server.settings().memberName(),
                                            login.address(),
                                            ForeignServer.reason(failure)),
                            loginHint(failure));
            return null;
        }
        try (SqlSession session = connected) {
            var source = new SourceSurvey(findings, foreign, session);
            if (!source.hasSuitableVersion(target.major())) {
                return null;
            }
            source.encryption();
            List<String> omitted = source.omittedSchemas(request.excluded(), request.included());
            ImportPlan plan =
                    plan(
                            ImportMethod.DUMP,
                            login.address().toString(),
                            omitted,
                            target.extensions(source.extensions(), omitted),
                            target.locale(DatabaseLocale.of(session)));
            plan =
                    plan.withRoles(
                            new RoleSurvey(findings, request).ofServer(session, plan.scope()));
            Map<String, String> settings = source.settings(plan, tools);
            Map<String, String> copied = target.settings(settings);
            String zone = settings.getOrDefault("timezone", "UTC");
            plan = source.measured(plan);
            long bytes = plan.sourceBytes();
            plan =
                    plan.withSettings(copied)
                            .withTimeZone(target.isValidZone(zone) ? zone : "UTC")
                            .withSearchPath(
                                    searchPath(settings.getOrDefault("search_path", ""), plan))
                            .withMaxWalBytes(
                                    Objects.requireNonNullElse(
                                            request.maxWalBytes(),
                                            Math.max(MIN_DEFAULT_WAL_BYTES, bytes / 4)));
            target.space(bytes, plan.tableBytes() / COMPRESSION_RATIO);
            source.readability(plan.scope());
            source.leftOut(plan.scope());
            boolean canRehearse = !findings.hasFailure();
            plan = withMethod(plan, source, target);
            if (canRehearse) {
                var definitions = new PlainScript(tools.work().resolve("definitions.sql"));
                tools.require(
                        "pg_dump",
                        Stream.concat(
                                        Stream.of(
                                                "--schema-only",
                                                "--lock-wait-timeout=30s",
                                                "--file=" + definitions.file()),
                                        foreign.dumpArguments(plan).stream())
                                .toList());
                plan =
                        new ImportRehearsal(findings, plan, tools)
                                .run(definitions, target.local(), foreign);
                findings.warnFor(
                        findings.accepted().unmatched().stream()
                                .filter(it ->
                                        !it.matches(
                                                "(rows of|value of|locale|disk space|large objects|setting) .*"))
                                .toList(),
                        "--accept",
                        "the check has found no difference with these names",
                        "check their spelling");
            }
            return plan;
        }
    }

    private static String loginHint(SqlFailure failure) {
        if (String.valueOf(failure.getMessage()).contains("startup parameter")) {
            return SERVER_ITSELF;
        }
        return switch (failure.state()) {
            case "28P01", "08004" -> "check the user, the password and sslmode in the URL";
            case "28000" ->
                    "check the user, and admit all nodes of this cluster in the source's pg_hba.conf";
            case "3D000" -> "check the name of the database in the URL";
            case "42501" -> "run GRANT CONNECT ON DATABASE in the source";
            default ->
                    "check the host, the port and the certificates, and admit all nodes of this cluster in the source's firewall";
        };
    }

    private ImportPlan withMethod(ImportPlan draft, SourceSurvey source, TargetSurvey target)
            throws SqlFailure {
        Diagnosis diagnosis = source.findings().diagnosis();
        var replication =
                new ReplicationSurvey(source.findings(), source.server(), source.source());
        Diagnosis.DoctorFinding ownership = source.ownershipObstacle(draft.scope());
        List<Diagnosis.DoctorFinding> obstacles =
                new ArrayList<>(
                        request.method() == ImportMethod.DUMP
                                ? List.of()
                                : replication.obstacles(target.major()));
        if (ownership != null) {
            obstacles.add(ownership);
        }
        boolean isRequired = request.method() == ImportMethod.LOGICAL;
        obstacles.forEach(it ->
                diagnosis.add(
                        new Diagnosis.DoctorFinding(
                                isRequired ? Diagnosis.Grade.FAIL : it.grade(),
                                it.about(),
                                it.text(),
                                it.hint())));
        ImportPlan plan = draft.withLocksSource(ownership == null);
        if (isRequired || (request.method() == null && obstacles.isEmpty())) {
            plan = plan.withMethod(ImportMethod.LOGICAL);
            if (obstacles.isEmpty()) {
                target.requireWorker();
                plan =
                        replication.examine(
                                plan,
                                target.local(),
                                Boolean.TRUE.equals(request.replicaIdentityFull()));
                diagnosis.ok(
                        "method",
                        "logical replication; the source accepts writes until you finish the import");
            }
        } else {
            diagnosis.warn(
                    "method",
                    "a dump and a restore, so writes must stop for the whole copy of "
                            + ReadableUnits.bytes(plan.sourceBytes()),
                    plan.locksSource()
                            ? "the source rejects writes from the start of the import"
                            : "stop the applications first; the import fails if it finds that rows have changed");
        }
        return plan;
    }
}
