package io.tamada.features.backup.repository;

import io.tamada.command.ShellWord;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.UnixUser;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.ShortCommand;
import io.tamada.platform.process.Tool;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs pgBackRest with one configuration file. An interrupt kills the running command, and so does
/// the death of this process.
public final class PgBackRest {

    /// The limit for a command that reads or writes a few small files.
    public static final Duration SHORT_TIMEOUT = Duration.ofSeconds(20);

    /// The limit for a command whose duration depends on the size of the database.
    public static final Duration LONG_TIMEOUT = Duration.ofDays(7);

    private static final Set<String> READING_COMMANDS =
            Set.of("archive-get", "info", "repo-get", "repo-ls", "restore", "verify");

    private static final Pattern ERROR =
            Pattern.compile("ERROR: +\\[\\d+]: *|WARN: unable to check pg2: \\[\\w+] *");
    private static final int MAX_MESSAGE_LENGTH = 600;

    /// Reads the output of a command, which can be too large for the heap.
    public interface OutputReader<T> {
        T read(Path output) throws IOException;
    }

    /// Decides whether a command may change the repository.
    public interface WriteGuard {
        void check(PgBackRest pgBackRest) throws BackupException, InterruptedException;
    }

    /// Runs a command with both of its streams redirected to a file, and returns its exit code.
    public interface CommandLauncher {
        int launch(PgBackRest runner, List<String> arguments, Path output, Duration timeout)
                throws BackupException, IOException, InterruptedException;
    }

    private final PgBackRestProgram program;
    private final PgBackRestConfig config;
    private final Path workDirectory;
    private final Map<String, String> variables;
    private final boolean hasLowPriority;
    private final @Nullable UnixUser user;
    private final @Nullable WriteGuard guard;

    private PgBackRest(
            PgBackRestProgram program,
            PgBackRestConfig config,
            Path workDirectory,
            Map<String, String> variables,
            boolean hasLowPriority,
            @Nullable UnixUser user,
            @Nullable WriteGuard guard) {
        this.program = program;
        this.config = config;
        this.workDirectory = workDirectory;
        this.variables = Map.copyOf(variables);
        this.hasLowPriority = hasLowPriority;
        this.user = user;
        this.guard = guard;
    }

    /// Creates the work directory, which only its owner can read, and writes the configuration
    /// file into it.
    public static PgBackRest configure(
            PgBackRestProgram program, PgBackRestConfig config, Path workDirectory)
            throws BackupException {
        String unsupported = config.repository().whyUnsupported(program.minor());
        if (unsupported != null) {
            throw new BackupException(unsupported);
        }
        PgBackRestConfig complete = IdentityVariables.complete(config, System.getenv());
        PgBackRest result =
                new PgBackRest(program, complete, workDirectory, Map.of(), false, null, null);
        try {
            Files.createDirectories(workDirectory, DurableFiles.PRIVATE_DIRECTORY);
            DurableFiles.replace(
                    result.configFile(), complete.text(workDirectory, program.minor()));
        } catch (IOException failure) {
            throw new BackupException(
                    "%s cannot be written: %s".formatted(result.configFile(), failure));
        }
        return result;
    }

    /// Returns a runner whose commands also get these environment variables.
    public PgBackRest withVariables(Map<String, String> others) {
        return new PgBackRest(program, config, workDirectory, others, hasLowPriority, user, guard);
    }

    /// Returns a runner whose commands leave processors and disks to PostgreSQL and the agent.
    public PgBackRest withLowPriority() {
        return new PgBackRest(program, config, workDirectory, variables, true, user, guard);
    }

    /// Returns a runner whose commands run as another user, which only root can do. That user must
    /// be able to read the configuration file, and to write to `lock` and `spool` next to it.
    public PgBackRest asUser(@Nullable UnixUser other) {
        return new PgBackRest(
                program, config, workDirectory, variables, hasLowPriority, other, guard);
    }

    /// Returns a runner that consults this guard before every command that is not known to be
    /// read-only.
    public PgBackRest guardedBy(@Nullable WriteGuard other) {
        return new PgBackRest(
                program, config, workDirectory, variables, hasLowPriority, user, other);
    }

    public PgBackRestProgram program() {
        return program;
    }

    public PgBackRestConfig config() {
        return config;
    }

    public Path workDirectory() {
        return workDirectory;
    }

    public Path configFile() {
        return workDirectory.resolve("pgbackrest.conf");
    }

    /// Returns the program and the options that every command needs.
    public List<String> commandPrefix() {
        return List.of(
                program.path().toString(),
                "--config=" + configFile(),
                "--stanza=" + config.stanza());
    }

    /// Returns the [#commandPrefix] for a shell script, with the [IdentityVariables].
    public String shellCommand() {
        List<String> words = new ArrayList<>();
        new TreeMap<>(config.secrets().identity())
                .forEach((name, value) -> words.add(name + "=" + value));
        if (!words.isEmpty()) {
            words.addFirst("env");
        }
        words.addAll(commandPrefix());
        return words.stream().map(ShellWord::of).collect(Collectors.joining(" "));
    }

    /// Runs a command whose output is small, and returns that output.
    public String run(Duration timeout, String... arguments)
            throws BackupException, InterruptedException {
        return run(timeout, List.of(arguments));
    }

    public String run(Duration timeout, List<String> arguments)
            throws BackupException, InterruptedException {
        return run(
                timeout,
                arguments,
                output -> new String(Files.readAllBytes(output), StandardCharsets.UTF_8));
    }

    /// @param arguments the name of the command, followed by its options and parameters.
    public <T> T run(Duration timeout, List<String> arguments, OutputReader<T> reader)
            throws BackupException, InterruptedException {
        if (guard != null && !READING_COMMANDS.contains(arguments.getFirst())) {
            guard.check(this);
        }
        String name = "pgbackrest " + arguments.getFirst();
        Path output = workDirectory.resolve("output-" + UUID.randomUUID());
        try {
            int code = program.launcher().launch(this, arguments, output, timeout);
            if (code != 0) {
                throw new BackupException(
                        "%s has failed with exit code %d: %s".formatted(name, code, error(output)));
            }
            return reader.read(output);
        } catch (IOException failure) {
            throw new BackupException(
                    config.secrets().redact("%s has failed: %s".formatted(name, failure)));
        } finally {
            boolean _ = output.toFile().delete();
        }
    }

    /// Returns the names of the entries in a directory of the repository.
    public List<String> list(String directory) throws BackupException, InterruptedException {
        return run(SHORT_TIMEOUT, "repo-ls", directory).lines().toList();
    }

    /// Starts a command without the [WriteGuard]. The calling thread must wait for it.
    public Tool start(List<String> arguments, Path output) throws IOException {
        return Tool.start(
                commandLine(commandPrefix(), arguments), environment(), workDirectory, output);
    }

    int launch(List<String> arguments, Path output, Duration timeout)
            throws BackupException, IOException, InterruptedException {
        Tool tool = start(arguments, output);
        try {
            if (!tool.await(timeout)) {
                throw new BackupException(
                        "pgbackrest %s has not finished within %d s. The repository %s may be unreachable."
                                .formatted(
                                        arguments.getFirst(),
                                        timeout.toSeconds(),
                                        config.repository().location()));
            }
        } finally {
            tool.kill();
        }
        return tool.result().exitCode();
    }

    /// Starts the TLS server, which is killed when the calling thread ends.
    public Tool startServer(List<String> options, Path output) throws IOException {
        List<String> prefix =
                List.of(program.path().toString(), "--config=" + configFile(), "server");
        return Tool.start(commandLine(prefix, options), environment(), workDirectory, output);
    }

    private List<String> commandLine(List<String> prefix, List<String> arguments) {
        // The signal is sent when the calling thread ends, and that thread waits for the command.
        List<String> line =
                new ArrayList<>(ShortCommand.as(user, "setpriv", "--pdeathsig", "KILL"));
        if (hasLowPriority) {
            line.addAll(List.of("nice", "-n", "10", "ionice", "-t", "-c", "2", "-n", "7"));
        }
        line.addAll(prefix);
        // Both streams go to one file, so a command that succeeds must not print a log line.
        line.add("--log-level-console=off");
        // Only a warning says why the standby is unreachable, and nobody reads a backup's output.
        line.add(
                "--log-level-stderr="
                        + (arguments.contains("--backup-standby") ? "warn" : "error"));
        line.addAll(arguments);
        return line;
    }

    /// Removes the variables that would override the configuration file of pgBackRest.
    public static void removeOverrides(Map<String, String> environment) {
        environment.keySet().removeIf(name -> name.startsWith("PGBACKREST_"));
    }

    private Map<String, String> environment() {
        Map<String, String> environment = CleanEnvironment.forTool();
        removeOverrides(environment);
        environment.putAll(config.secrets().identity());
        environment.putAll(variables);
        return environment;
    }

    private String error(Path output) throws IOException {
        try (InputStream in = Files.newInputStream(output)) {
            return summarize(new String(in.readNBytes(16_384), StandardCharsets.UTF_8));
        }
    }

    /// Returns an error of pgBackRest as one line, without secrets and without the headers of a
    /// failed request.
    public String summarize(String text) {
        Matcher error = ERROR.matcher(text);
        String line =
                config.secrets()
                        .redact(error.find() ? text.substring(error.end()) : text)
                        .replaceFirst("(?s)\\*\\*\\* (Path|URI)/Query.*?(?=<Code>|\\z)", "")
                        .replaceAll("\\s+", " ")
                        .strip();
        return line.length() <= MAX_MESSAGE_LENGTH
                ? line
                : line.substring(0, MAX_MESSAGE_LENGTH) + "...";
    }
}
