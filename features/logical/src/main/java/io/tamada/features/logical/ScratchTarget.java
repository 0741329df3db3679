package io.tamada.features.logical;

import io.tamada.core.postgres.Upstream;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.config.ConnInfo;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.server.SessionSettings;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A temporary, empty server that only this process can reach. A rehearsal copies the definitions
/// to it, to learn what a real copy would lack.

public final class ScratchTarget implements CopyServer, ToolAccess, AutoCloseable {

    private static final String PORT = "5432";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /// The settings without which an extension cannot be installed, or a large schema not be
    /// created.
    private static final String SETTINGS =
            """
            SELECT format('%s = ''%s''', name, replace(replace(replace(setting, '\\', '\\\\'), '''', ''''''), chr(10), '\\n')) FROM pg_file_settings
            WHERE applied AND name ~ '[.]|^(shared_preload_libraries|dynamic_library_path|max_locks_per_transaction|max_connections)$'
            """;

    private final Path binaries;
    private final Path directory;
    private final Path sockets;
    private final String superuser;

    private ScratchTarget(Path binaries, Path directory, String superuser) throws IOException {
        this.binaries = binaries;
        this.directory = directory;
        // The path of a socket has to be short. The directory is private.
        this.sockets = Files.createTempDirectory("tamada-rehearsal");
        this.superuser = superuser;
    }

    /// Replaces a server that an interrupted rehearsal has left in the directory.
    public static ScratchTarget start(Path binaries, Path directory, SqlSession source)
            throws IOException, SqlFailure, InterruptedException {
        List<String> settings = new ArrayList<>(source.column(SETTINGS));
        var server =
                new ScratchTarget(binaries, directory, source.row("SELECT session_user").text(1));
        Collections.addAll(
                settings,
                "listen_addresses = ''",
                "port = " + PORT,
                "unix_socket_directories = '%s'".formatted(server.sockets),
                "fsync = off",
                "autovacuum = off",
                "lc_messages = 'C'",
                "max_worker_processes = 0",
                "shared_buffers = 16MB");
        boolean isStarted = false;
        try {
            server.remove();
            server.launch(settings);
            isStarted = true;
            return server;
        } finally {
            if (!isStarted) {
                server.close();
            }
        }
    }

    private Path data() {
        return directory.resolve("data");
    }

    private void launch(List<String> settings) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        Path log = directory.resolve("server.log");
        if (!run(
                "initdb",
                "--no-sync",
                "--auth=trust",
                "--encoding=UTF8",
                "--username=" + superuser)) {
            throw new IOException(
                    "initdb has failed: " + Tool.lastLines(directory.resolve("output.log"), 0));
        }
        Files.write(data().resolve("postgresql.auto.conf"), settings);
        if (!run("pg_ctl", "start", "--log=" + log)) {
            throw new IOException("The new version does not start: " + Tool.lastLines(log, 0));
        }
    }

    private boolean run(String program, String... arguments)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(
                        List.of(binaries.resolve(program).toString(), "--pgdata=" + data()));
        Collections.addAll(command, arguments);
        Tool tool =
                Tool.start(
                        command,
                        CleanEnvironment.forServer(),
                        directory,
                        directory.resolve("output.log"));
        try {
            return tool.await(TIMEOUT) && tool.result().succeeded();
        } finally {
            tool.kill();
        }
    }

    /// Returns the tools of the server's version.
    public CopyTools tools(ToolAccess source) throws IOException {
        return new CopyTools(binaries::resolve, directory.resolve("work"), source, this);
    }

    @Override
    public SqlSession connect(String database, Duration timeout) throws SqlFailure {
        SqlSession session =
                SqlSession.overSocket(
                        sockets,
                        PORT,
                        database,
                        superuser,
                        SessionSettings.of(0) + " -c session_replication_role=replica",
                        timeout);
        try {
            session.execute(CopyTools.NO_TIMEOUTS);
            return session;
        } catch (SqlFailure failure) {
            session.close();
            throw failure;
        }
    }

    @Override
    public String toolConnection(String database, Path work) {
        return toolConnectionOf(superuser, database);
    }

    /// Opens a superuser's session that starts with the search path that extensions expect.
    public SqlSession connectForExtensions(String database, Duration timeout) throws SqlFailure {
        return SqlSession.overSocket(
                sockets,
                PORT,
                database,
                superuser,
                SessionSettings.of(0) + " -c search_path=public",
                timeout);
    }

    /// Opens a session of another role than the superuser.
    public SqlSession logIn(String role, String database, Duration timeout) throws SqlFailure {
        return SqlSession.overSocket(sockets, PORT, database, role, SessionSettings.of(0), timeout);
    }

    public String toolConnectionOf(String role, String database) {
        return ConnInfo.forTool(
                new Upstream(sockets.toString(), Integer.parseInt(PORT)),
                new InstanceSettings.DatabaseRole(role, null, new TreeMap<>()),
                null,
                database);
    }

    /// A server that misses the signal shuts down when it finds its lock file gone.
    private void remove() throws IOException {
        long pid = PostmasterPid.holder(data());
        // After a reboot, another process may have that ID.
        if (pid != 0 && new InstanceProcesses(data()).find().contains(pid)) {
            PosixKill.signal(pid, PosixKill.SIGQUIT);
            ProcessHandle.of(pid)
                    .map(it -> it.onExit().completeOnTimeout(it, 10, TimeUnit.SECONDS))
                    .ifPresent(CompletableFuture::join);
        }
        DurableFiles.deleteTree(directory);
    }

    @Override
    public void close() throws IOException {
        try {
            remove();
        } finally {
            DurableFiles.deleteTree(sockets);
        }
    }
}
