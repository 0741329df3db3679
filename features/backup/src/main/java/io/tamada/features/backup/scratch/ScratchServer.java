package io.tamada.features.backup.scratch;

import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.server.SessionSettings;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A temporary server that is restored from a backup, next to the member's server. It only reads
/// the repository, and writes only to its [ScratchDirectory], which the caller removes.
public final class ScratchServer {

    public static final int PORT = ScratchConfiguration.PORT;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(5);

    /// The path of a Unix socket has at most 107 bytes.
    private static final int MAX_SOCKET_DIRECTORY_LENGTH = 90;

    private final ScratchDirectory directory;
    private final InstanceSettings member;
    private final boolean isBackground;

    private long pid;
    private int major;
    private String database;

    /// @param isBackground whether the server runs at low priority and exits with the calling
    ///     thread. Otherwise it survives this process.
    public ScratchServer(
            ScratchDirectory directory, InstanceSettings member, boolean isBackground) {
        this.directory = directory;
        this.member = member;
        this.isBackground = isBackground;
        this.database = member.localAccess().database();
    }

    /// Returns pgBackRest for a restore into the directory, with locks of its own.
    public static PgBackRest pgBackRest(
            ScratchDirectory directory, PgBackRestProgram program, PgBackRestConfig config)
            throws BackupException {
        return PgBackRest.configure(
                program, config.withDataDirectory(directory.data()), directory.workDirectory());
    }

    /// Restores the backup, and returns when the server has reached the target and accepts
    /// connections. If this method throws, no server is running.
    ///
    /// @param pgBackRest the result of [#pgBackRest].
    public void restore(PgBackRest pgBackRest, Catalog catalog, RestorePlan plan, int processes)
            throws BackupException, InterruptedException {
        major = catalog.postgresMajor();
        List<String> arguments = new ArrayList<>(List.of("restore", "--archive-mode=off"));
        arguments.add("--tablespace-map-all=" + directory.root().resolve("tablespaces"));
        arguments.add("--process-max=" + processes);
        arguments.addAll(plan.options());
        try {
            var _ =
                    (isBackground ? pgBackRest.withLowPriority() : pgBackRest)
                            .run(PgBackRest.LONG_TIMEOUT, arguments);
        } catch (BackupException failure) {
            throw new BackupException(
                    "The files of the backup %s cannot be restored. %s"
                            .formatted(plan.backupLabel(), failure.reason()));
        }
        try {
            ScratchConfiguration.write(directory, pgBackRest, inheritedParameters());
            // The replay of CREATE TABLESPACE would link to the member's own tablespace, and then
            // overwrite its files. Without write permission, the recovery fails instead.
            Files.setPosixFilePermissions(
                    directory.tablespaceLinks(), PosixFilePermissions.fromString("r-x------"));
            recover(pgBackRest, catalog, plan);
        } catch (IOException failure) {
            throw new BackupException(
                    "The temporary server cannot be started: " + FileFailure.text(failure));
        }
    }

    private void recover(PgBackRest pgBackRest, Catalog catalog, RestorePlan plan)
            throws IOException, BackupException, InterruptedException {
        Tool server =
                start(
                        List.of(binary("postgres"), "-D", directory.data().toString()),
                        Map.of(),
                        directory.log());
        pid = server.pid();
        boolean isRecovered = false;
        try {
            boolean hasExited = false;
            while (!hasExited && !isReady()) {
                hasExited = server.await(POLL_INTERVAL);
            }
            RecoveryLog log = readLog(catalog, plan);
            if (hasExited
                    || (plan.target() instanceof RestoreTarget.Latest && !log.hasReachedEnd())) {
                throw new BackupException(log.cause(pgBackRest::summarize));
            }
            Files.setPosixFilePermissions(directory.tablespaceLinks(), ScratchDirectory.PRIVATE);
            DurableFiles.deleteTree(directory.workDirectory());
            Files.createDirectory(directory.workDirectory());
            chooseDatabase();
            isRecovered = true;
        } finally {
            if (!isRecovered) {
                try {
                    directory.stopServer();
                } finally {
                    // A server that has only just started is not in its data directory yet.
                    server.kill();
                }
            }
        }
    }

    private boolean isReady() throws IOException {
        PostmasterPid file = PostmasterPid.read(directory.data());
        return file != null && file.status() == PostmasterPid.PostmasterStatus.READY;
    }

    private RecoveryLog readLog(Catalog catalog, RestorePlan plan) throws IOException {
        Ancestry ancestry = catalog.ancestry(plan.timeline());
        long last = catalog.archive().along(ancestry, catalog.segmentSize()).getLast().last();
        RecoveryLog log = new RecoveryLog(ancestry.segment(last, catalog.segmentSize()));
        try (Stream<String> lines = Files.lines(directory.log(), StandardCharsets.ISO_8859_1)) {
            lines.forEach(log::add);
        }
        return log;
    }

    /// A member that has lost its configuration files contributes no parameters.
    private Map<String, String> inheritedParameters() throws BackupException, InterruptedException {
        Map<String, String> values = new HashMap<>();
        for (String name : ScratchConfiguration.INHERITED) {
            List<String> command =
                    List.of(
                            binary("postgres"),
                            "-C",
                            name,
                            "-D",
                            member.configFiles().toString(),
                            "--data-directory=" + member.dataDirectory(),
                            "--log-min-messages=panic");
            Tool.ToolResult result = run(command, Map.of(), QUERY_TIMEOUT);
            if (result.succeeded() && output().toFile().length() > 1) {
                values.put(name, result.lastLines());
            }
        }
        return values;
    }

    /// The agent's database may not have existed at the target.
    private void chooseDatabase() throws BackupException, InterruptedException {
        for (String candidate : List.of(database, "postgres", "template1")) {
            database = candidate;
            if (psql(superuser(database), "SELECT", QUERY_TIMEOUT).succeeded()) {
                return;
            }
        }
        throw new BackupException(
                "The temporary server refuses logins of the role %s."
                        .formatted(member.roles().superuser().name()));
    }

    public int major() {
        return major;
    }

    /// Returns a database that accepts connections.
    public String database() {
        return database;
    }

    public String binary(String name) {
        return member.binary(name).toString();
    }

    /// Returns the directory of the Unix socket. If libpq cannot use the name of the data
    /// directory, it is named as the working directory of the postmaster.
    public String host() {
        String data = directory.data().toString();
        return data.getBytes(StandardCharsets.UTF_8).length > MAX_SOCKET_DIRECTORY_LENGTH
                        || data.contains(",")
                ? "/proc/" + pid + "/cwd"
                : data;
    }

    /// Returns the environment with which a client logs in.
    ///
    /// @param options the options of the session, such as `-c statement_timeout=0`.
    public Map<String, String> login(String role, String databaseName, String options) {
        return Map.of(
                "PGHOST",
                host(),
                "PGPORT",
                Integer.toString(PORT),
                "PGUSER",
                role,
                "PGDATABASE",
                databaseName,
                "PGOPTIONS",
                options,
                "PGCLIENTENCODING",
                "UTF8");
    }

    public Map<String, String> superuser(String databaseName) {
        return login(member.roles().superuser().name(), databaseName, SessionSettings.of(major));
    }

    /// Runs SQL in `psql`, which an interrupt can end and which keeps results out of the heap. An
    /// error is reported only by its SQLSTATE, because its message can quote data.
    public Tool.ToolResult psql(Map<String, String> login, String sql, Duration timeout)
            throws BackupException, InterruptedException {
        return run(
                List.of(binary("psql"), "-XAtqw", "--set=VERBOSITY=sqlstate", "--command=" + sql),
                login,
                timeout);
    }

    /// Returns null if the recovery has replayed no commit.
    public @Nullable Instant lastReplayedCommit() throws BackupException, InterruptedException {
        String sql = "SELECT (extract(epoch FROM pg_last_xact_replay_timestamp()) * 1000)::bigint";
        String millis = psql(superuser(database), sql, QUERY_TIMEOUT).lastLines();
        return millis.matches("\\d+") ? Instant.ofEpochMilli(Long.parseLong(millis)) : null;
    }

    /// Runs a program of PostgreSQL. Its complete output is in [#output] until the next call.
    public Tool.ToolResult run(List<String> command, Map<String, String> login, Duration timeout)
            throws BackupException, InterruptedException {
        try {
            Tool tool = start(command, login, output());
            try {
                if (!tool.await(timeout)) {
                    throw new BackupException(
                            "%s has not finished within %d s."
                                    .formatted(command.getFirst(), timeout.toSeconds()));
                }
            } finally {
                tool.kill();
            }
            return tool.result();
        } catch (IOException failure) {
            throw new BackupException(
                    "%s cannot be run: %s"
                            .formatted(command.getFirst(), FileFailure.text(failure)));
        }
    }

    public Path output() {
        return directory.workDirectory().resolve("output");
    }

    private Tool start(List<String> command, Map<String, String> variables, Path output)
            throws IOException {
        List<String> line = new ArrayList<>();
        if (isBackground) {
            // SIGQUIT is the immediate shutdown of PostgreSQL. If memory runs out, the kernel
            // kills these processes before those of the member.
            line.addAll(List.of("setpriv", "--pdeathsig", "QUIT", "choom", "-n", "1000", "--"));
            line.addAll(List.of("nice", "-n", "10", "ionice", "-t", "-c", "2", "-n", "7"));
        }
        line.addAll(command);
        Map<String, String> environment = CleanEnvironment.forTool();
        PgBackRest.removeOverrides(environment);
        environment.putAll(variables);
        return Tool.start(line, environment, directory.root(), output);
    }
}
