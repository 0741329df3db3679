package io.tamada.features.upgrade;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.config.StartupMessages;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An empty cluster of another major version, and its server. The server listens only on a private
/// socket, runs no background worker, and ends with the thread that has started it.
final class RehearsalServer implements AutoCloseable {

    private static final String USER = "tamada_rehearsal";
    private static final String APPLICATION = "application";
    private static final String PORT = "5432";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final int FIRST_WITHOUT_STATISTICS_FILES = 15;

    /// These keep the server away from the files and the resources of the member's own server.
    private static final List<String> OVERRIDES =
            List.of(
                    "listen_addresses=",
                    "port=" + PORT,
                    "archive_mode=off",
                    "synchronous_standby_names=",
                    "max_worker_processes=0",
                    "autovacuum=off",
                    "shared_buffers=16MB",
                    "huge_pages=off",
                    "fsync=off",
                    "logging_collector=off",
                    "log_destination=stderr",
                    "log_min_messages=warning",
                    "lc_messages=C",
                    "external_pid_file=external.pid");

    /// The session that prepares the logins must not depend on the settings that they test.
    private static final String OWN_SESSION =
            "-c session_preload_libraries= -c local_preload_libraries= -c default_transaction_read_only=off -c statement_timeout=0";

    private final Path root;
    private final Path binaries;
    private final Path sockets;
    private @Nullable Tool server;

    /// @param root a directory that is replaced now, and removed by [#close].
    RehearsalServer(Path root, Path binaries) throws IOException {
        remove(root);
        this.root = Files.createDirectory(root, DurableFiles.PRIVATE_DIRECTORY);
        this.binaries = binaries;
        // The path of a socket is limited to about 100 characters.
        this.sockets = Files.createTempDirectory(PgUpgradeRun.TEMPORARY_PREFIX);
    }

    Path data() {
        return root.resolve("data");
    }

    void initialize() throws IOException, InterruptedException {
        Tool.ToolResult result =
                run(
                        "initdb",
                        "--pgdata=" + data(),
                        "--username=" + USER,
                        "--auth=trust",
                        "--locale=C",
                        "--encoding=UTF8",
                        // Every min_wal_size is large enough for the smallest segments.
                        "--wal-segsize=1",
                        "--no-sync");
        if (!result.succeeded()) {
            throw new IOException("initdb has failed: " + result.lastLines());
        }
    }

    /// Returns why the server does not start, or null if it accepts connections.
    @Nullable String start(int major, List<String> arguments)
            throws IOException, InterruptedException {
        Path trust = Files.writeString(root.resolve("trust.conf"), "local all all trust\n");
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "setpriv",
                                "--pdeathsig",
                                "QUIT",
                                binaries.resolve("postgres").toString(),
                                "-D",
                                data().toString()));
        command.addAll(arguments);
        OVERRIDES.forEach(setting -> command.add("--" + setting));
        command.addAll(
                List.of(
                        "--data_directory=" + data(),
                        "--hba_file=" + trust,
                        "--unix_socket_directories=" + sockets));
        if (major < FIRST_WITHOUT_STATISTICS_FILES) {
            command.add("--stats_temp_directory=pg_stat_tmp");
        }
        Path log = root.resolve("server.log");
        Tool started = Tool.start(command, CleanEnvironment.forServer(), root, log);
        server = started;
        Deadline deadline = Deadline.after(TIMEOUT);
        while (!started.await(POLL_INTERVAL)) {
            PostmasterPid lock = PostmasterPid.read(data());
            if (lock != null && lock.status() == PostmasterPid.PostmasterStatus.READY) {
                return null;
            } else if (deadline.hasPassed()) {
                throw new IOException(
                        "The temporary server has not started within %d s."
                                .formatted(TIMEOUT.toSeconds()));
            }
        }
        return StartupMessages.of(Tool.lines(log, 0));
    }

    /// Connects as the superuser, and creates the role for [#logIn].
    SqlSession connect() throws SqlFailure {
        SqlSession session =
                SqlSession.overSocket(sockets, PORT, "postgres", USER, OWN_SESSION, TIMEOUT);
        try {
            session.execute("CREATE ROLE %s LOGIN".formatted(APPLICATION));
            return session;
        } catch (SqlFailure failure) {
            session.close();
            throw failure;
        }
    }

    /// Logs in as an ordinary role that has these settings. They are written to the catalog
    /// unchecked, as the data would have them.
    ///
    /// @return why the login fails, or null.
    @Nullable String logIn(SqlSession session, List<String> settings)
            throws IOException, SqlFailure, InterruptedException {
        session.execute(
                "DELETE FROM pg_catalog.pg_db_role_setting; INSERT INTO pg_catalog.pg_db_role_setting VALUES (0, '%s'::regrole, ARRAY[%s]::text[])"
                        .formatted(
                                APPLICATION,
                                settings.stream()
                                        .map(SqlSession::literal)
                                        .collect(Collectors.joining(", "))));
        Tool.ToolResult result =
                run(
                        "psql",
                        "--no-psqlrc",
                        "--host=" + sockets,
                        "--port=" + PORT,
                        "--username=" + APPLICATION,
                        "--dbname=postgres",
                        "--file=/dev/null");
        return result.succeeded() ? null : result.lastLines().replaceFirst("(?s).*FATAL: +", "");
    }

    private Tool.ToolResult run(String program, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(binaries.resolve(program).toString()));
        command.addAll(List.of(arguments));
        Path log = root.resolve(program + ".log");
        Tool tool = Tool.start(command, CleanEnvironment.forServer(), root, log);
        return PgUpgradeRun.awaitResult(program, tool, TIMEOUT);
    }

    /// An immediate shutdown releases the shared memory, which SIGKILL would leave allocated.
    @Override
    public void close() throws IOException {
        Tool started = server;
        try {
            if (started != null && started.exitCode() == null) {
                var _ = PosixKill.signal(started.pid(), PosixKill.SIGQUIT);
                var _ = started.await(TIMEOUT);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        DurableFiles.deleteTree(sockets);
        remove(root);
    }

    static Path rootIn(Path stateDirectory) {
        return stateDirectory.resolve("upgrade-rehearsal");
    }

    /// Also removes what an agent has left that died during a rehearsal.
    static void remove(Path root) throws IOException {
        if (Files.exists(root)) {
            var _ = new InstanceProcesses(root.resolve("data")).killAll();
            DurableFiles.deleteTree(root);
        }
    }
}
