package io.tamada.postgres;

import io.tamada.core.net.HostPort;
import io.tamada.postgres.server.Sessions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Properties;

/// Tests whether a role can log in to another member's server.
public final class RemoteLogin {

    private static final String INVALID_PASSWORD = "28P01";
    private static final String INVALID_AUTHORIZATION = "28000";
    private static final String CONNECTION_EXCEPTION = "08";

    private RemoteLogin() {}

    public sealed interface LoginResult {

        /// @param major the server's major version.
        record Accepted(int major) implements LoginResult {}

        record WrongPassword() implements LoginResult {}

        /// @param isTemporary whether the server is only busy, starting or stopping.
        record Failed(String reason, boolean isTemporary) implements LoginResult {}
    }

    /// @param replication whether to open a physical replication connection, as a standby does.
    public static LoginResult attempt(
            HostPort server, MemberQuery.QueryLogin login, boolean replication, Duration timeout) {
        Properties properties = new Properties();
        properties.putAll(login.tls());
        properties.setProperty("user", login.user());
        properties.setProperty("password", Objects.requireNonNullElse(login.password(), ""));
        properties.setProperty("ApplicationName", "tamada setup");
        properties.setProperty("preferQueryMode", "simple");
        properties.setProperty("gssEncMode", "disable");
        properties.setProperty("connectTimeout", Long.toString(timeout.toSeconds()));
        properties.setProperty("socketTimeout", Long.toString(timeout.toSeconds()));
        if (replication) {
            properties.setProperty("replication", "true");
            properties.setProperty("assumeMinServerVersion", "13");
        }
        String port = Integer.toString(server.port());
        try (Connection connection =
                Sessions.open(server.host(), port, login.database(), properties)) {
            return new LoginResult.Accepted(connection.getMetaData().getDatabaseMajorVersion());
        } catch (SQLException failure) {
            String state = Objects.requireNonNullElse(failure.getSQLState(), "");
            return state.equals(INVALID_PASSWORD)
                    ? new LoginResult.WrongPassword()
                    : new LoginResult.Failed(
                            String.valueOf(failure.getMessage()).replace('\n', ' '),
                            !state.equals(INVALID_AUTHORIZATION)
                                    && !state.startsWith(CONNECTION_EXCEPTION));
        }
    }
}
