package io.tamada.demo;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.stream.Collectors;

/// The SQL queries of the demo, which prepare the writer's database and verify the final state.
record DemoDatabase(int writePort, DemoSecrets secrets) {

    /// The name of the writer's role and of its database.
    static final String APPLICATION = "demo";

    /// The number of rows that are added to the table `orders` before each drop.
    static final int NEW_ORDERS = 1000;

    private static final String SUPERUSER = "postgres";

    /// The timeout must allow for counting all rows that were written.
    private static final int TIMEOUT_SECONDS = 30;

    static String url(int port, String database) {
        return url(List.of(port), database);
    }

    static String url(List<Integer> ports, String database) {
        return "jdbc:postgresql://"
                + ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","))
                + "/"
                + database
                + "?connectTimeout=2&loginTimeout=3&ApplicationName=tamada-demo";
    }

    static Properties login(String user, String password) {
        var login = new Properties();
        login.setProperty("user", user);
        login.setProperty("password", password);
        return login;
    }

    /// Creates the writer's role, database and table. The method is idempotent.
    void prepare() throws SQLException {
        try (Connection connection = asSuperuser(writePort, "postgres");
                Statement statement = connection.createStatement()) {
            if (isMissing(statement, "SELECT 1 FROM pg_roles WHERE rolname = 'demo'")) {
                // The password needs no escaping: DemoSecrets generates only letters and digits.
                statement.execute(
                        "CREATE ROLE demo LOGIN PASSWORD '" + secrets.application() + "'");
            }
            if (isMissing(statement, "SELECT 1 FROM pg_database WHERE datname = 'demo'")) {
                statement.execute("CREATE DATABASE demo OWNER demo");
            }
        }
        try (Connection connection = asApplication();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE IF NOT EXISTS writes ("
                            + "number bigint PRIMARY KEY, at timestamptz NOT NULL DEFAULT now())");
        }
    }

    /// The state of the table `orders` just before it was dropped.
    record DroppedTable(long rows, Instant before) {}

    /// Adds rows that no backup contains, so that they can only come from the WAL archive.
    DroppedTable addOrdersAndDropThem() throws SQLException {
        try (Connection connection = asApplication();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY, cents int)");
            statement.execute(
                    "INSERT INTO orders (cents) SELECT random() * 10000 FROM generate_series(1, %d)"
                            .formatted(NEW_ORDERS));
            DroppedTable table;
            try (ResultSet row = statement.executeQuery("SELECT count(*), now() FROM orders")) {
                row.next();
                table =
                        new DroppedTable(
                                row.getLong(1), row.getObject(2, OffsetDateTime.class).toInstant());
            }
            statement.execute("DROP TABLE orders");
            return table;
        }
    }

    long countOrders() throws SQLException {
        try (Connection connection = asApplication();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM orders")) {
            row.next();
            return row.getLong(1);
        }
    }

    /// Compares the writer's ledger with the table on the primary.
    DemoLedger.LedgerResult verify(DemoLedger ledger) throws SQLException {
        try (Connection connection = asSuperuser(writePort, APPLICATION);
                PreparedStatement count =
                        connection.prepareStatement(
                                "SELECT count(*), max(number) FROM writes"
                                        + " WHERE number BETWEEN ? AND ?")) {
            return ledger.verify(run -> find(count, run));
        }
    }

    /// Returns the number of streaming standbys that the primary reports.
    int streamingStandbys() throws SQLException {
        try (Connection connection = asSuperuser(writePort, "postgres");
                Statement statement = connection.createStatement();
                ResultSet result =
                        statement.executeQuery(
                                "SELECT count(*) FROM pg_stat_replication"
                                        + " WHERE state = 'streaming'")) {
            result.next();
            return result.getInt(1);
        }
    }

    /// Whether the server on this port accepts writes.
    boolean isPrimary(int port) throws SQLException {
        try (Connection connection = asSuperuser(port, "postgres");
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SELECT NOT pg_is_in_recovery()")) {
            result.next();
            return result.getBoolean(1);
        }
    }

    private static DemoLedger.StoredRows find(PreparedStatement count, DemoLedger.Run run)
            throws SQLException {
        count.setLong(1, run.first());
        count.setLong(2, run.last());
        try (ResultSet result = count.executeQuery()) {
            result.next();
            long rows = result.getLong(1);
            long highest = result.getLong(2);
            return new DemoLedger.StoredRows(
                    rows, result.wasNull() ? OptionalLong.empty() : OptionalLong.of(highest));
        }
    }

    private Connection asApplication() throws SQLException {
        return DriverManager.getConnection(
                url(writePort, APPLICATION) + timeout(), login(APPLICATION, secrets.application()));
    }

    private Connection asSuperuser(int port, String database) throws SQLException {
        return DriverManager.getConnection(
                url(port, database) + timeout(), login(SUPERUSER, secrets.superuser()));
    }

    private static String timeout() {
        return "&socketTimeout=" + TIMEOUT_SECONDS;
    }

    private static boolean isMissing(Statement statement, String query) throws SQLException {
        try (ResultSet result = statement.executeQuery(query)) {
            return !result.next();
        }
    }
}
