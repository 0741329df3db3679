package io.tamada.features.upgrade;

import io.tamada.features.logical.CopyServer;
import io.tamada.features.logical.RestoreGuard;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.server.SessionSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A server on the cluster of the new version, which only this process can reach. Closing kills it
/// if it still runs.
final class NewClusterServer implements CopyServer, AutoCloseable {

    /// The mode of `pg_upgrade`, in which the server starts neither autovacuum nor replication.
    static final String BINARY_UPGRADE = "-b";

    private static final String TEMPLATE = "template0";

    private final PgUpgradeRun programs;
    private final UpgradeDirectory directory;
    private final String owner;
    private final int major;

    /// The path of a socket is limited to about 100 characters.
    private final Path sockets;

    static final String PORT = "5432";

    NewClusterServer(PgUpgradeRun programs, UpgradeDirectory directory, String owner, int major)
            throws IOException {
        this.programs = programs;
        this.directory = directory;
        this.owner = owner;
        this.major = major;
        this.sockets = Files.createTempDirectory(PgUpgradeRun.TEMPORARY_PREFIX);
    }

    Path sockets() {
        return sockets;
    }

    /// A crash recovery would empty the unlogged tables, whose files the old version may share.
    void start(String options) throws IOException, InterruptedException {
        control(
                "start",
                "--log=" + programs.log("server"),
                "--options=%s -c listen_addresses= -c restart_after_crash=off -c lc_messages=C -p %s -k %s"
                        .formatted(options, PORT, sockets));
    }

    void stop() throws IOException, InterruptedException {
        control("stop", "--mode=fast");
    }

    private void control(String... arguments) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.add("--pgdata=" + directory.fresh());
        line.add("--timeout=" + UpgradeRules.LONG_TIMEOUT.toSeconds());
        programs.require("pg_ctl", line, Map.of());
    }

    @Override
    public SqlSession connect(String database, Duration timeout) throws SqlFailure {
        return SqlSession.overSocket(
                sockets,
                PORT,
                database,
                owner,
                SessionSettings.withoutUsersCode(major) + " -c session_replication_role=replica",
                timeout);
    }

    /// Gives the [RestoreGuard] to every database that is created from now on.
    void installGuard() throws SqlFailure {
        changeTemplate(RestoreGuard.INSTALLATION);
    }

    List<String> databases() throws SqlFailure {
        try (SqlSession session = connect("template1", UpgradeRules.LONG_TIMEOUT)) {
            return session.column("SELECT datname FROM pg_database WHERE datallowconn");
        }
    }

    void removeGuard() throws SqlFailure {
        changeTemplate(RestoreGuard.REMOVAL);
        for (String database : databases()) {
            try (SqlSession session = connect(database, UpgradeRules.LONG_TIMEOUT)) {
                session.execute(RestoreGuard.REMOVAL);
            }
        }
    }

    /// `pg_upgrade` replaces the commit log, and assumes that all rows of the template are frozen.
    private void changeTemplate(String statements) throws SqlFailure {
        try (SqlSession session = connect("template1", UpgradeRules.LONG_TIMEOUT)) {
            session.execute("ALTER DATABASE %s ALLOW_CONNECTIONS true".formatted(TEMPLATE));
            try (SqlSession template = connect(TEMPLATE, UpgradeRules.LONG_TIMEOUT)) {
                template.execute(statements);
                template.execute("VACUUM FREEZE");
            }
            session.execute("ALTER DATABASE %s ALLOW_CONNECTIONS false".formatted(TEMPLATE));
        }
    }

    @Override
    public void close() throws IOException {
        PgUpgradeRun.killLeftovers(directory);
        DurableFiles.deleteTree(sockets);
    }
}
