package io.tamada.chaos.cluster;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.http.UrlText;
import io.tamada.platform.os.FreePorts;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/// A server as a provider hosts it. It requires TLS, and its login `master` has the rights that RDS
/// gives: it is no superuser, but may replicate, and is a member of the role `app`.
public final class HostedServer implements AutoCloseable {

    /// This has every character that needs an escape in a URL, a password file or a connection
    /// string.
    static final String PASSWORD = "s3cr:e/t@ \\'pw";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    public final int port = FreePorts.next();

    private final Path binaries;
    private final Path directory;

    /// @param settings further lines of `postgresql.conf`.
    public HostedServer(Path binaries, String... settings) throws IOException, SQLException {
        this.binaries = binaries;
        this.directory = Files.createTempDirectory("tamada-hosted");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Launched.giveToPostgres(directory);
        run("initdb", "--no-sync", "--encoding=UTF8", "--locale=C", "--username=rdsadmin");
        var _ =
                Launched.run(
                        Launched.As.POSTGRES,
                        directory,
                        TIMEOUT,
                        List.of(
                                "openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 -keyout data/server.key -out data/server.crt"
                                        .split(" ", -1)));
        Files.copy(directory.resolve("data/server.crt"), directory.resolve("ca.pem"));
        Files.writeString(
                directory.resolve("data/pg_hba.conf"),
                "host all rdsadmin 127.0.0.1/32 trust\nhostssl all all 127.0.0.1/32 md5\n");
        Files.writeString(
                directory.resolve("data/postgresql.auto.conf"),
                "port = %d\nunix_socket_directories = ''\nssl = on\nfsync = off\nwal_level = logical\ntimezone = '<+04>-04'\n%s\n"
                        .formatted(port, String.join("\n", settings)));
        start();
        administer(
                "postgres",
                "CREATE ROLE app LOGIN PASSWORD 'app'; CREATE ROLE master LOGIN CREATEDB CREATEROLE REPLICATION IN ROLE app, pg_monitor, pg_signal_backend PASSWORD "
                        + SqlSession.literal(PASSWORD));
    }

    private void run(String program, String... arguments) {
        Launched.runOnData(binaries.resolve(program), directory, TIMEOUT, arguments);
    }

    void start() {
        run("pg_ctl", "start", "--log=" + directory.resolve("log"));
    }

    void stop() {
        run("pg_ctl", "stop", "--mode=fast");
    }

    /// Creates a database of the role `app`, and returns the URL with which it is imported.
    public String createDatabase(String name, String schema) throws SQLException {
        administer("postgres", "CREATE DATABASE %s OWNER app".formatted(name));
        administer(name, "CREATE EXTENSION pg_trgm");
        execute(name, schema);
        return url(name, PASSWORD);
    }

    String url(String database, String password) {
        return "postgres://master:%s@127.0.0.1:%d/%s?sslmode=verify-full&sslrootcert=%s"
                .formatted(
                        UrlText.component(password), port, database, directory.resolve("ca.pem"));
    }

    /// Returns the URL of the application, for libpq.
    public String applicationUrl(String database) {
        return "postgresql://app:app@127.0.0.1:%d/%s".formatted(port, database);
    }

    public Connection application(String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/%s?preferQueryMode=simple"
                        .formatted(port, database),
                "app",
                "app");
    }

    /// Runs statements as the application.
    public void execute(String database, String sql) throws SQLException {
        try (Connection connection = application(database);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /// Runs statements as the provider, and returns the first value, or an empty text.
    public String administer(String database, String sql) throws SQLException {
        try (Connection connection =
                        DriverManager.getConnection(
                                "jdbc:postgresql://127.0.0.1:%d/%s?preferQueryMode=simple"
                                        .formatted(port, database),
                                "rdsadmin",
                                "");
                Statement statement = connection.createStatement()) {
            return statement.execute(sql) && statement.getResultSet().next()
                    ? String.valueOf(statement.getResultSet().getString(1))
                    : "";
        }
    }

    /// Returns the kinds of object that imports have in a database, such as `schema slot`.
    String importObjects(String database) throws SQLException {
        return administer(
                database,
                """
                SELECT coalesce(string_agg(DISTINCT kind, ' '), '') FROM (
                  SELECT 'slot' FROM pg_replication_slots WHERE database = current_database() UNION ALL SELECT 'publication' FROM pg_publication
                  UNION ALL SELECT 'schema' FROM pg_namespace WHERE nspname ~ '^tamada' UNION ALL SELECT 'trigger' FROM pg_trigger WHERE tgname ~ '^tamada') AS t (kind)
                """);
    }

    @Override
    public void close() throws IOException {
        Processes.killInstance(directory.resolve("data"));
        DurableFiles.deleteTree(directory);
    }
}
