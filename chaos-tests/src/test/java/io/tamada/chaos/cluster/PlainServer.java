package io.tamada.chaos.cluster;

import io.tamada.features.logical.CopyServer;
import io.tamada.features.logical.CopyTools;
import io.tamada.features.logical.ToolAccess;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.server.SessionSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// A server that no agent manages, as the source or the target of a logical copy. It listens only
/// on a socket in its directory.

final class PlainServer implements CopyServer, ToolAccess, AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Path binaries;
    private final Path directory;

    /// @param options further options of the server.
    PlainServer(Path binaries, String... options) throws IOException {
        this.binaries = binaries;
        this.directory = Files.createTempDirectory("tamada-plain");
        Launched.giveToPostgres(directory);
        run(
                "initdb",
                "--no-sync",
                "--auth=trust",
                "--encoding=UTF8",
                "--locale=C",
                "--username=postgres");
        run(
                "pg_ctl",
                "start",
                "--log=" + directory.resolve("log"),
                "--options=-c listen_addresses= -c fsync=off -c wal_level=logical -c wal_retrieve_retry_interval=20ms -c max_logical_replication_workers=6 -k "
                        + directory
                        + " "
                        + String.join(" ", options));
    }

    private void run(String program, String... arguments) {
        Launched.runOnData(binaries.resolve(program), directory, TIMEOUT, arguments);
    }

    CopyTools tools(PlainServer source) throws IOException {
        return new CopyTools(binaries::resolve, directory.resolve("work"), source, this);
    }

    /// Connects as an application would.
    SqlSession login(String role, String database) throws SqlFailure {
        return SqlSession.overSocket(directory, "5432", database, role, "", TIMEOUT);
    }

    String connection(String database) {
        return "host=%s port=5432 user=postgres dbname=%s".formatted(directory, database);
    }

    @Override
    public SqlSession connect(String database, Duration timeout) throws SqlFailure {
        SqlSession session =
                SqlSession.overSocket(
                        directory, "5432", database, "postgres", SessionSettings.of(0), timeout);
        session.execute("SET session_replication_role = replica; SET application_name = tamada");
        return session;
    }

    @Override
    public String toolConnection(String database, Path work) {
        return connection(database);
    }

    @Override
    public void close() throws IOException {
        run("pg_ctl", "stop", "--mode=immediate");
        DurableFiles.deleteTree(directory);
    }
}
