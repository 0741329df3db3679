package io.tamada.postgres.server;

import io.tamada.core.postgres.Upstream;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.config.ConnInfo;
import io.tamada.postgres.config.Passfile;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

/// An ordinary client's login to one database, on a server that may belong to somebody else.
///
/// @param role has libpq's keywords for TLS, and `options`, as its options.
public record ClientLogin(
        Upstream server, InstanceSettings.DatabaseRole role, String database, String application) {

    private static final int CONNECT_TIMEOUT_SECONDS = 10;

    /// Both ends release what a connection holds if the other machine fails.
    private static final String SERVER_KEEPALIVES =
            " -c tcp_keepalives_idle=10 -c tcp_keepalives_interval=5 -c tcp_keepalives_count=4";

    /// @param isReplication whether the session also accepts the commands for logical replication.
    public Connection open(Duration timeout, boolean isReplication) throws SQLException {
        Connection connection = logIn(isReplication);
        try {
            connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
            SessionSettings.complete(
                    connection, connection.getMetaData().getDatabaseMajorVersion());
            return connection;
        } catch (SQLException failure) {
            connection.close();
            throw failure;
        }
    }

    /// Only logs in, and sets nothing afterward.
    public Connection logIn(boolean isReplication) throws SQLException {
        var properties = new Properties();
        role.options()
                .forEach((name, value) -> {
                    if (name.startsWith("ssl")) {
                        properties.setProperty(name, value);
                    }
                });
        if (role.options().containsKey("sslcert")) {
            properties.setProperty("sslfactory", ClientKeys.class.getName());
        }
        properties.setProperty("user", role.name());
        properties.setProperty("password", Objects.requireNonNullElse(role.password(), ""));
        properties.setProperty(
                "options",
                (SessionSettings.of(0)
                                + " -c synchronous_commit=on"
                                + SERVER_KEEPALIVES
                                + " "
                                + role.options().getOrDefault("options", ""))
                        .strip());
        properties.setProperty("ApplicationName", application);
        properties.setProperty("connectTimeout", Integer.toString(CONNECT_TIMEOUT_SECONDS));
        properties.setProperty("socketTimeout", Integer.toString(CONNECT_TIMEOUT_SECONDS));
        properties.setProperty("socketFactory", KeepAliveSockets.class.getName());
        properties.setProperty("tcpKeepAlive", "true");
        properties.setProperty("preferQueryMode", "simple");
        properties.setProperty("gssEncMode", "disable");
        properties.setProperty("assumeMinServerVersion", "10");
        if (server.isOneOfSeveral()) {
            properties.setProperty("targetServerType", "primary");
        }
        if (isReplication) {
            properties.setProperty("replication", "database");
        }
        return Sessions.open(server.host(), Integer.toString(server.port()), database, properties);
    }

    /// Returns the connection string for a program that uses libpq. It writes the password file.
    ///
    /// @param settings those of the session, such as `-c lc_monetary=C`.
    public String forTool(Path passfile, String settings) throws IOException {
        var _ =
                DurableFiles.replace(
                        passfile,
                        Passfile.line(
                                role.name(), Objects.requireNonNullElse(role.password(), "")));
        SortedMap<String, String> options = new TreeMap<>(role.options());
        options.put("passfile", passfile.toString());
        options.put("application_name", application);
        options.put("connect_timeout", Integer.toString(CONNECT_TIMEOUT_SECONDS));
        options.putAll(
                Map.of(
                        "keepalives_idle",
                        "10",
                        "keepalives_interval",
                        "5",
                        "keepalives_count",
                        "4"));
        options.put(
                "options",
                (settings + SERVER_KEEPALIVES + " " + role.options().getOrDefault("options", ""))
                        .strip());
        return ConnInfo.forTool(
                server,
                new InstanceSettings.DatabaseRole(role.name(), null, options),
                null,
                database);
    }
}
