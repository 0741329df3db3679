package io.tamada.features.upgrade;

import io.tamada.features.api.Diagnosis;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.config.ParameterFiles;
import io.tamada.postgres.config.RehearsalConfiguration;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// Starts another major version with the configuration of this member, and logs in with the
/// settings of every database and role. The member's own server keeps running.
record Rehearsal(UpgradeSite site, int major, RehearsalPurpose purpose) {

    private static final int MAX_REPORTED_LOGINS = 5;

    /// What the member would be in the other version.
    enum RehearsalPurpose {
        UPGRADED_PRIMARY,
        STANDBY,
        STANDBY_WITHOUT_CLONED_FILES,
        ROLLED_BACK_PRIMARY
    }

    private String subject() {
        return purpose == RehearsalPurpose.UPGRADED_PRIMARY
                ? "configuration"
                : "configuration of " + site.name();
    }

    /// @param sources the data directories whose configuration files the server would have. A file
    ///     in a later one takes precedence.
    void run(List<Path> sources, SessionFacts sessions, Diagnosis diagnosis)
            throws IOException, SqlFailure, InterruptedException {
        InstanceSettings member = site.settings();
        Path binaries = site.binariesOf(major);
        Path root = RehearsalServer.rootIn(site.context().stateDirectory());
        int failures = diagnosis.count(Diagnosis.Grade.FAIL);
        try (var server = new RehearsalServer(root, binaries)) {
            server.initialize();
            var configuration =
                    RehearsalConfiguration.write(
                            member,
                            member.withDataDirectory(server.data())
                                    .withStateDirectory(root)
                                    .withBinaries(InstanceSettings.PostgresBinaries.in(binaries)),
                            site.effectiveConfiguration(),
                            sources,
                            purpose == RehearsalPurpose.STANDBY_WITHOUT_CLONED_FILES);
            reportIgnored(configuration.ignored(), diagnosis);
            String obstacle =
                    configuration.obstacles().isEmpty()
                            ? server.start(major, configuration.arguments())
                            : String.join("; ", configuration.obstacles());
            if (obstacle != null) {
                diagnosis.fail(
                        subject(),
                        UpgradeFindings.shortened(
                                "PostgreSQL %d does not start: %s"
                                        .formatted(major, withRealPaths(obstacle, server.data()))),
                        "correct that on %s with tamada config edit, with ALTER SYSTEM RESET, or in the file"
                                .formatted(site.name()));
                return;
            }
            if (purpose == RehearsalPurpose.ROLLED_BACK_PRIMARY) {
                checkAccessRules(server.data(), diagnosis);
            }
            try (SqlSession session = server.connect()) {
                checkArchiveLibrary(session, diagnosis);
                checkLogins(server, session, sessions, diagnosis);
            }
        }
        if (diagnosis.count(Diagnosis.Grade.FAIL) == failures) {
            diagnosis.ok(
                    subject(),
                    "PostgreSQL %d starts with it, and accepts logins with the settings of all databases and roles"
                            .formatted(major));
        }
    }

    /// Replaces the paths of the rehearsal's copies with those of the files that the operator
    /// edits.
    private String withRealPaths(String message, Path copies) {
        String automatic = "postgresql.auto.conf";
        return message.replace(
                        copies.resolve(automatic).toString(),
                        site.settings().dataDirectory().resolve(automatic).toString())
                .replace(copies.toString(), site.settings().configFiles().toString());
    }

    /// The agent omits such a parameter. An upgrade must not do that unnoticed, whereas a rollback
    /// returns to a version that never had it.
    private void reportIgnored(SortedMap<String, String> ignored, Diagnosis diagnosis)
            throws IOException {
        for (Map.Entry<String, String> parameter : ignored.entrySet()) {
            String name = parameter.getKey();
            String text =
                    UpgradeFindings.shortened(
                            "PostgreSQL %d rejects the parameter %s: %s"
                                    .formatted(major, name, parameter.getValue()));
            if (purpose == RehearsalPurpose.UPGRADED_PRIMARY && isInEffect(name)) {
                diagnosis.fail(subject(), text, "remove or correct the parameter");
            } else {
                diagnosis.warn(
                        subject(), text, "the agent omits it until you remove or correct it");
            }
        }
    }

    /// The agent already omits a parameter that the present version rejects too.
    private boolean isInEffect(String name) throws IOException {
        return ParameterFiles.read(site.settings().configFiles().resolve("postgresql.conf"))
                .containsKey(name);
    }

    private void checkAccessRules(Path copies, Diagnosis diagnosis) throws IOException {
        SortedMap<String, String> files = ParameterFiles.read(copies.resolve("postgresql.conf"));
        files.putAll(ParameterFiles.read(copies.resolve("postgresql.auto.conf")));
        for (String parameter : List.of("hba_file", "ident_file")) {
            Path file = copies.resolve(Objects.requireNonNull(files.get(parameter)));
            String text = Objects.requireNonNullElse(DurableFiles.readOrNull(file), "");
            List<Integer> lines =
                    AccessSyntax.misreadLines(text, parameter.equals("hba_file"), major);
            if (!lines.isEmpty()) {
                diagnosis.fail(
                        subject(),
                        "PostgreSQL %d would misread these lines of %s: %s"
                                .formatted(
                                        major,
                                        withRealPaths(file.toString(), copies),
                                        lines.stream()
                                                .map(String::valueOf)
                                                .collect(Collectors.joining(", "))),
                        "name the databases and roles there, without regular expressions or included files");
            }
        }
    }

    /// Only the archiver loads this library, and the rehearsal has none.
    private void checkArchiveLibrary(SqlSession session, Diagnosis diagnosis) throws SqlFailure {
        String library =
                session.value("SELECT pg_catalog.current_setting('archive_library', true)");
        try {
            if (library != null && !library.isEmpty()) {
                session.execute("LOAD " + SqlSession.literal(library));
            }
        } catch (SqlFailure failure) {
            diagnosis.fail(
                    subject(),
                    "PostgreSQL %d cannot load the archive_library %s".formatted(major, library),
                    "install it for that version on %s".formatted(site.name()));
        }
    }

    private void checkLogins(
            RehearsalServer server, SqlSession session, SessionFacts sessions, Diagnosis diagnosis)
            throws IOException, SqlFailure, InterruptedException {
        String hint =
                "install the library for that version on %s, or remove the setting"
                        .formatted(site.name());
        String ofAll = server.logIn(session, List.of());
        if (ofAll != null) {
            diagnosis.fail(
                    subject(),
                    UpgradeFindings.shortened(
                            "logins to PostgreSQL %d fail: %s".formatted(major, ofAll)),
                    hint);
            return;
        }
        Set<List<String>> tried = new HashSet<>();
        int reported = 0;
        for (SessionFacts.LoginSettings login : sessions.logins()) {
            String refusal =
                    tried.add(login.settings()) ? server.logIn(session, login.settings()) : null;
            if (refusal != null && ++reported <= MAX_REPORTED_LOGINS) {
                diagnosis.fail(
                        subject(),
                        UpgradeFindings.shortened(
                                "logins to PostgreSQL %d fail with the settings of %s: %s"
                                        .formatted(
                                                major,
                                                login.of().isEmpty() ? "all roles" : login.of(),
                                                refusal)),
                        hint);
            }
        }
    }
}
