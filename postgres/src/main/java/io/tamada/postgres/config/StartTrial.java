package io.tamada.postgres.config;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.tuning.MachineMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a trial start of `postgres` with settings that are not in effect yet, concurrently with the
/// running server. A reload ignores many errors that prevent a start.
///
/// The trial runs in a [TrialDirectory]. The first attempt reads all settings, loads libraries and
/// certificates, and exits before it allocates shared memory (through `postgres -C`, or because it
/// has no socket). The second attempt reads the client authentication files with minimal memory,
/// and exits because there is no WAL.
public final class StartTrial {

    private static final Logger LOG = LoggerFactory.getLogger(StartTrial.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// From this version on, `-C` reports how much memory the server would allocate.
    private static final int REPORTS_MEMORY = 15;

    private static final int BUFFERS_IN_MEGABYTE = 128;

    /// Keeps the trial from listening or writing logs, and keeps its messages parsable.
    private static final SortedMap<String, String> QUIET =
            new TreeMap<>(
                    Map.of(
                            "listen_addresses", "",
                            "unix_socket_directories", "",
                            "logging_collector", "off",
                            "log_destination", "stderr",
                            "log_line_prefix", "",
                            "log_min_messages", "warning",
                            "log_error_verbosity", "default",
                            "lc_messages", "C"));

    private static final SortedMap<String, String> SMALL =
            new TreeMap<>(
                    Map.of(
                            "config_file", "/dev/null",
                            "unix_socket_directories", ".",
                            "shared_buffers", "128kB",
                            "max_connections", "5",
                            "superuser_reserved_connections", "0",
                            "max_wal_senders", "0",
                            "wal_level", "minimal"));

    /// Parameters that the trial overrides or does not act on, so that their values are checked
    /// separately.
    private static final List<String> CHECKED_OUTSIDE_THE_TRIAL =
            List.of(
                    "hba_file",
                    "huge_pages",
                    "log_directory",
                    "logging_collector",
                    "unix_socket_directories");

    private static final Pattern PLACE =
            Pattern.compile("CONTEXT:\\s+line (\\d+) of configuration file \"(.*)\"");
    private static final Pattern MESSAGE = Pattern.compile("(LOG|FATAL):\\s+(.*)");
    private static final Pattern NO_LIBRARY =
            Pattern.compile("could not (access file|load library|find function) .*");

    private final InstanceSettings settings;
    private final TrialDirectory directory;
    private final Path place;
    private final int version;

    private StartTrial(InstanceSettings settings, TrialDirectory directory) throws IOException {
        this.settings = settings;
        this.directory = directory;
        this.place = directory.path();
        String text = DurableFiles.readOrNull(settings.dataDirectory().resolve("PG_VERSION"));
        this.version = text == null ? 0 : Integer.parseInt(text.strip().split("\\.", 2)[0]);
    }

    /// Returns one message for each reason why the server would not start with these settings. The
    /// list is also empty if the result is unknown. The data directory must exist.
    ///
    /// @param above the directory in which a small temporary directory can be created.
    /// @param refused parameters that are omitted because the server would refuse them.
    public static List<String> errors(
            InstanceSettings settings,
            Path above,
            PostgresSection wanted,
            SortedMap<String, String> refused)
            throws IOException, InterruptedException {
        try (TrialDirectory directory = TrialDirectory.below(above, settings)) {
            StartTrial trial = new StartTrial(settings, directory);
            ServerParameters parameters =
                    ServerParameters.of(settings, wanted, Map.of()).without(refused);
            List<String> errors = trial.ofSettings(parameters, wanted);
            errors.addAll(trial.ofLogins(parameters, wanted));
            return errors;
        }
    }

    /// Returns one message for each reason why the server would not start with these pg_hba lines.
    static List<String> wrongHba(
            InstanceSettings settings,
            Path above,
            ServerParameters parameters,
            PostgresSection wanted)
            throws IOException, InterruptedException {
        try (TrialDirectory directory = TrialDirectory.below(above, settings)) {
            return new StartTrial(settings, directory).ofHbaLines(parameters, wanted);
        }
    }

    /// Why the next start would fail with the files as they are on disk now, a sentence for each
    /// reason. Unlike [#errors], it reports only what prevents a start, and also covers settings
    /// from ALTER SYSTEM and included files.
    ///
    /// @throws IOException if the trial gives no result.
    @SuppressWarnings("MixedMutabilityReturnType")
    static List<String> ofNextStart(
            InstanceSettings settings,
            Path above,
            ServerParameters parameters,
            PostgresSection wanted,
            boolean isStandby)
            throws IOException, InterruptedException {
        try (TrialDirectory directory = TrialDirectory.below(above, settings)) {
            StartTrial trial = new StartTrial(settings, directory);
            String reported =
                    finished(
                            trial.readSettings(
                                    parameters,
                                    wanted,
                                    isStandby
                                            ? LiveConfiguration.ofStandby(wanted)
                                            : new TreeMap<>()));
            if (hasFailed(reported)) {
                return List.of(trial.messages(reported));
            }
            SortedMap<String, String> effective = new TreeMap<>(parameters.all());
            for (String name : CHECKED_OUTSIDE_THE_TRIAL) {
                effective.put(name, trial.effectiveValue(name));
            }
            List<String> reasons = new ArrayList<>();
            String memory = trial.whyTooLittleMemory(reported, effective);
            if (memory != null) {
                reasons.add(memory);
            }
            reasons.addAll(
                    ServerDirectories.unusableAtNextStart(
                            settings.dataDirectory(), parameters.all(), effective));
            reasons.addAll(trial.ofNextHba(effective, parameters, wanted));
            return reasons;
        }
    }

    private static String finished(@Nullable String reported) throws IOException {
        if (reported == null) {
            throw new IOException(
                    "the trial start did not finish within " + TIMEOUT.toSeconds() + " s");
        }
        return reported;
    }

    /// The value that the files give to a parameter, after [#readSettings].
    private String effectiveValue(String name) throws IOException, InterruptedException {
        SortedMap<String, String> arguments =
                new TreeMap<>(Map.of("config_file", place.resolve("postgresql.conf").toString()));
        String reported = finished(run(List.of("-C", name), arguments));
        if (reported.endsWith(FAILED)) {
            throw new IOException(name + " could not be read: " + messages(reported));
        }
        // Warnings about the files may precede the value.
        return reported.lines().reduce("", (_, last) -> last);
    }

    /// Checks the pg_hba.conf that the next start would read: the configured lines if the agent
    /// would write them, and otherwise the file on disk.
    private List<String> ofNextHba(
            SortedMap<String, String> effective,
            ServerParameters parameters,
            PostgresSection wanted)
            throws IOException, InterruptedException {
        Path file = Path.of(effective.getOrDefault("hba_file", ""));
        boolean isOurs = file.equals(settings.configFiles().resolve("pg_hba.conf"));
        if (isOurs && !wanted.hba().isEmpty()) {
            List<String> wrong = ofHbaLines(parameters, wanted);
            if (wrong.isEmpty() || !new AccessFiles(settings).hasOwnHba()) {
                return wrong;
            }
        }
        Path inData = settings.dataDirectory().resolve("pg_hba.conf");
        Path read = isOurs && Files.notExists(file) && Files.exists(inData) ? inData : file;
        directory.put("pg_ident.conf", "");
        String label = "postgresql.pg_hba";
        return wrongLines(finished(readLogins(read.toString(), effective)), "pg_hba").stream()
                .filter(message -> message.startsWith(label))
                .map(message -> shown(read.toString()) + message.substring(label.length()))
                .toList();
    }

    private List<String> ofHbaLines(ServerParameters parameters, PostgresSection wanted)
            throws IOException, InterruptedException {
        return ofLogins(parameters, wanted).stream()
                .filter(message -> message.startsWith("postgresql.pg_hba"))
                .toList();
    }

    /// Runs the first attempt. Returns null after a timeout.
    private @Nullable String readSettings(
            ServerParameters parameters, PostgresSection wanted, SortedMap<String, String> recovery)
            throws IOException, InterruptedException {
        directory.put(
                "postgresql.conf",
                new ConfigurationFiles(settings)
                        .mainText(
                                parameters,
                                wanted.customConf(),
                                new ConfigurationFiles.Recovery(null, null, recovery)));
        SortedMap<String, String> arguments = new TreeMap<>(parameters.controlled());
        arguments.putAll(QUIET);
        arguments.put("config_file", place.resolve("postgresql.conf").toString());
        return begin(arguments, true);
    }

    private @Nullable String whyTooLittleMemory(String reported, SortedMap<String, String> all)
            throws IOException, InterruptedException {
        String hugePages = all.getOrDefault("huge_pages", "");
        return MachineMemory.now()
                .whyTooLittleFor(
                        megabytes(reported, all),
                        "on".equals(ServerParameters.switchState(hugePages)));
    }

    private List<String> ofSettings(ServerParameters parameters, PostgresSection wanted)
            throws IOException, InterruptedException {
        String reported = readSettings(parameters, wanted, LiveConfiguration.ofStandby(wanted));
        List<String> errors = new ArrayList<>();
        if (reported == null) {
            return errors;
        }
        if (hasFailed(reported)) {
            errors.add(
                    "postgresql: PostgreSQL would not start with these settings: "
                            + messages(reported));
        } else {
            String memory = whyTooLittleMemory(reported, parameters.all());
            if (memory != null) {
                errors.add("postgresql.parameters: PostgreSQL would not start: " + memory);
            }
            errors.addAll(ofSessions(parameters.all()));
        }
        errors.addAll(ServerDirectories.unusable(settings.dataDirectory(), parameters.all()));
        return errors;
    }

    /// Returns how much memory the server would allocate. Before version 15, only `shared_buffers`
    /// is known.
    private long megabytes(String reported, SortedMap<String, String> all)
            throws IOException, InterruptedException {
        String told = reported;
        if (version < REPORTS_MEMORY) {
            Tool asked =
                    Tool.start(
                            List.of(
                                    settings.binary("postgres").toString(),
                                    "-C",
                                    "shared_buffers",
                                    "-D",
                                    place.toString(),
                                    "--config_file=/dev/null",
                                    "--shared_buffers=" + all.getOrDefault("shared_buffers", "0")),
                            CleanEnvironment.forTool(),
                            place,
                            place.resolve("memory.log"));
            told = asked.await(TIMEOUT) ? asked.outputText() : "";
        }
        long number =
                told.lines()
                        .filter(line -> line.matches("[0-9]{1,15}"))
                        .mapToLong(Long::parseLong)
                        .findFirst()
                        .orElse(0);
        return version < REPORTS_MEMORY ? number / BUFFERS_IN_MEGABYTE : number;
    }

    /// Checks the libraries that the archiver or every session loads, including the agent's.
    private List<String> ofSessions(SortedMap<String, String> all)
            throws IOException, InterruptedException {
        List<String> errors = new ArrayList<>();
        for (String name :
                new String[] {
                    "session_preload_libraries", "local_preload_libraries", "archive_library"
                }) {
            String libraries = all.getOrDefault(name, "").strip();
            if (libraries.isEmpty()) {
                continue;
            }
            SortedMap<String, String> arguments = new TreeMap<>(QUIET);
            arguments.put("config_file", "/dev/null");
            arguments.put(
                    "dynamic_library_path", all.getOrDefault("dynamic_library_path", "$libdir"));
            arguments.put(
                    "shared_preload_libraries",
                    name.startsWith("local")
                            ? libraries.replaceAll(
                                    "(^|,)\\s*([^/,]+)(?=,|$)", "$1\\$libdir/plugins/$2")
                            : libraries);
            String reported = begin(arguments, true);
            String words = reported == null || !hasFailed(reported) ? "" : fatal(reported);
            if (NO_LIBRARY.matcher(words).matches()) {
                errors.add("postgresql.parameters.%s: %s".formatted(name, words));
            }
        }
        return errors;
    }

    /// Checks `pg_hba` and `pg_ident`.
    private List<String> ofLogins(ServerParameters parameters, PostgresSection wanted)
            throws IOException, InterruptedException {
        Path own = settings.configFiles().resolve("pg_hba.conf");
        String file = parameters.all().getOrDefault("hba_file", own.toString());
        boolean isOurs = Path.of(file).equals(own);
        if (isOurs && wanted.hba().isEmpty() && wanted.ident().isEmpty()) {
            return List.of();
        }
        if (isOurs) {
            directory.put(
                    "pg_hba.conf",
                    wanted.hba().isEmpty()
                            ? "local all all reject\n"
                            : String.join("\n", wanted.hba()) + "\n");
        }
        directory.put("pg_ident.conf", String.join("\n", wanted.ident()) + "\n");
        String reported =
                readLogins(
                        isOurs ? place.resolve("pg_hba.conf").toString() : file, parameters.all());
        return reported == null
                ? List.of()
                : wrongLines(reported, isOurs ? "pg_hba" : "parameters.hba_file");
    }

    /// Runs the second attempt. Returns null after a timeout.
    private @Nullable String readLogins(String hbaFile, SortedMap<String, String> parameters)
            throws IOException, InterruptedException {
        SortedMap<String, String> arguments = new TreeMap<>(QUIET);
        arguments.putAll(SMALL);
        arguments.put("hba_file", hbaFile);
        arguments.put("ident_file", place.resolve("pg_ident.conf").toString());
        for (String name : new String[] {"oauth_validator_libraries", "db_user_namespace"}) {
            String value = parameters.get(name);
            if (value != null) {
                arguments.put(name, value);
            }
        }
        return begin(arguments, false);
    }

    private List<String> wrongLines(String reported, String hba) {
        boolean isHbaRefused = reported.contains("FATAL:  could not load ");
        List<String> errors = new ArrayList<>();
        List<String> lines = reported.lines().toList();
        String last = "";
        for (String line : lines) {
            Matcher severity = MESSAGE.matcher(line);
            Matcher at = PLACE.matcher(line);
            if (severity.matches()) {
                last = Objects.requireNonNull(severity.group(2));
                // Before version 16, errors in pg_ident are reported without a line number.
                if (last.contains("pg_ident.conf")
                        || last.startsWith("invalid regular expression")) {
                    errors.add("postgresql.pg_ident: " + shown(last));
                }
            } else if (at.matches() && !last.contains("record cannot match")) {
                boolean isIdent = Objects.requireNonNull(at.group(2)).endsWith("pg_ident.conf");
                if (isIdent || isHbaRefused) {
                    errors.remove("postgresql.pg_ident: " + shown(last));
                    errors.add(
                            "postgresql.%s: line %s: %s"
                                    .formatted(
                                            isIdent ? "pg_ident" : hba, at.group(1), shown(last)));
                }
            }
        }
        if (isHbaRefused && errors.stream().noneMatch(m -> m.startsWith("postgresql." + hba))) {
            errors.add(
                    "postgresql.%s: PostgreSQL would not start with these rules: %s"
                            .formatted(hba, messages(reported)));
        }
        return errors;
    }

    /// Returns the server's output, or null after a timeout.
    ///
    /// @param isOnlyAsked whether the server must exit before it allocates shared memory.
    private @Nullable String begin(SortedMap<String, String> arguments, boolean isOnlyAsked)
            throws IOException, InterruptedException {
        if (isOnlyAsked && version >= REPORTS_MEMORY) {
            return run(List.of("-C", "shared_memory_size"), arguments);
        }
        if (isOnlyAsked) {
            arguments.put("shared_buffers", "128kB");
        }
        return run(List.of(), arguments);
    }

    private @Nullable String run(List<String> options, SortedMap<String, String> arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(directory.asOwner());
        command.add(settings.binary("postgres").toString());
        command.addAll(options);
        command.addAll(List.of("-D", place.toString()));
        // The configuration file may name the real data directory.
        arguments.put("data_directory", place.toString());
        arguments.forEach((name, value) -> command.add("--" + name + "=" + value));
        Tool trial =
                Tool.start(command, CleanEnvironment.forTool(), place, place.resolve("trial.log"));
        if (!trial.await(TIMEOUT)) {
            trial.kill();
            LOG.warn(
                    "Cannot check whether PostgreSQL would start with the settings: the trial"
                            + " start timed out");
            return null;
        }
        String reported = trial.outputText();
        return trial.result().succeeded() ? reported : reported + "\n" + FAILED;
    }

    private static final String FAILED = "the trial has failed";

    private static boolean hasFailed(String reported) {
        return reported.endsWith(FAILED) && !reported.contains("no socket created for listening");
    }

    private static String fatal(String reported) {
        return reported.lines()
                .map(MESSAGE::matcher)
                .filter(line -> line.matches() && "FATAL".equals(line.group(1)))
                .map(line -> Objects.requireNonNull(line.group(2)))
                .findFirst()
                .orElse("");
    }

    private String messages(String reported) {
        return shown(StartupMessages.of(reported.replace(FAILED, "").strip().lines().toList()));
    }

    private String shown(String text) {
        return text.replace(place.toString(), settings.configFiles().toString());
    }
}
