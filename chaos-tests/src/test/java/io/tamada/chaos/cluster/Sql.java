package io.tamada.chaos.cluster;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/// Sessions as superuser, straight to a port on loopback.
public final class Sql {

    public static final String PASSWORD = "super-secret";
    public static final String REPLICATION_PASSWORD = "rep-secret";
    static final String REWIND_PASSWORD = "rewind-secret";

    private Sql() {}

    /// Nothing on it waits longer than `timeoutSeconds`; zero is for ever.
    public static Connection connect(int port, int timeoutSeconds) throws SQLException {
        return connect("127.0.0.1", port, timeoutSeconds);
    }

    static Connection connect(String host, int port, int timeoutSeconds) throws SQLException {
        // TLS is used only if the server requires it.
        return connect(host, port, timeoutSeconds, "allow");
    }

    private static Connection connect(String host, int port, int timeoutSeconds, String sslMode)
            throws SQLException {
        Properties how = new Properties();
        how.setProperty("user", "postgres");
        how.setProperty("password", PASSWORD);
        how.setProperty("connectTimeout", Integer.toString(timeoutSeconds));
        how.setProperty("loginTimeout", Integer.toString(timeoutSeconds));
        how.setProperty("socketTimeout", Integer.toString(timeoutSeconds));
        how.setProperty("sslmode", sslMode);
        how.setProperty("gssEncMode", "disable");
        how.setProperty("ApplicationName", "ledger");
        return DriverManager.getConnection(
                "jdbc:postgresql://" + host + ":" + port + "/postgres", how);
    }

    /// Connects with the driver's defaults. With `sslmode=allow`, the driver would repeat a failed
    /// attempt with TLS, and so wait twice.
    public static Connection connectWithoutTimeout(int port) throws SQLException {
        return connect("127.0.0.1", port, 0, "prefer");
    }

    /// The first column of every row.
    public static List<String> column(int port, String query) throws SQLException {
        try (Connection session = connect(port, 5);
                Statement statement = session.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> found = new ArrayList<>();
            while (rows.next()) {
                found.add(String.valueOf(rows.getString(1)));
            }
            return found;
        }
    }

    /// One value, or the error in its place, for questions whose answer is only waited for.
    public static String peek(int port, String query) {
        try {
            List<String> found = column(port, query);
            return found.isEmpty() ? "no row" : found.getFirst();
        } catch (SQLException e) {
            return "error: " + e.getMessage();
        }
    }

    public static void execute(int port, String command) throws SQLException {
        try (Connection session = connect(port, 30);
                Statement statement = session.createStatement()) {
            statement.execute(command);
        }
    }
}
