package io.tamada.postgres.server;

import io.tamada.core.postgres.Upstream;
import io.tamada.platform.http.UrlText;
import io.tamada.platform.tls.TlsFileException;
import io.tamada.postgres.config.AgentHbaLine;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import io.tamada.postgres.settings.InstanceSettings.LocalAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the agent's own connections.
public final class Sessions {

    private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);

    private static final Driver DRIVER = new Driver();
    static final String APPLICATION_NAME = "tamada";
    private static final int CONNECT_TIMEOUT_SECONDS = 2;

    /// A caller that expects a long statement must not wait as long for a server that hangs.
    private static final int MAX_LOGIN_TIMEOUT_SECONDS = 10;

    /// The driver has no Unix sockets of its own. It makes this class by name, so that the
    /// library is loaded only where `use_unix_socket` is set.
    public static final String UNIX_SOCKET_FACTORY =
            "org.newsclub.net.unix.AFUNIXSocketFactory$FactoryArg";

    public enum SessionKind {
        ORDINARY,
        /// An ordinary local session for work that is repeated every few seconds. It is opened only
        /// while the agent's own postmaster is known to be running.
        PERIODIC,
        /// A local session of the superuser that runs no login trigger or preloaded library.
        WITHOUT_USERS_CODE,
        /// A periodic session that logs in as a client does: with the code that users run at each
        /// login, and with the whole timeout for the login.
        LOGIN_CHECK,
        /// An ordinary session that starts with `public` as its search path. The scripts of some
        /// extensions, such as those of PostGIS, read that value and store it in the database.
        EXTENSION_SCRIPTS,
        /// Speaks the replication protocol's commands.
        REPLICATION
    }

    /// The SQLSTATE class for invalid authorization.
    private static final String WRONG_LOGIN = "28";

    /// The driver's SQLSTATE for an authentication method that it does not support, or has no
    /// password for.
    private static final String CONNECTION_REJECTED = "08004";

    private static final String WRONG_PASSWORD = "28P01";

    private static final String UNKNOWN_PARAMETER = "42704";
    private static final String NO_SUCH_DATABASE = "3D000";

    /// The SQLSTATE after `ALTER DATABASE ... ALLOW_CONNECTIONS false`.
    private static final String CLOSED_DATABASE = "55000";

    private static final String TEMPLATE = "template1";

    private static final String ANY_DATABASE =
            "SELECT datname FROM pg_catalog.pg_database WHERE datallowconn AND NOT datistemplate"
                    + " ORDER BY datname LIMIT 1";

    /// The ways in which the agent logs in to its own server.
    private enum LoginPath {
        /// Logs in like any client, with the configured settings.
        USUAL,
        /// Logs in without preloaded libraries and login triggers.
        WITHOUT_USERS_CODE,
        /// Uses the line of `pg_hba.conf` that is the agent's alone.
        OWN
    }

    private final InstanceSettings settings;

    /// The version of the server that was reached last; zero before the first.
    private volatile int major;

    /// Whether the server's socket file was gone when it was last looked for.
    private volatile boolean isSocketGone;

    /// Whether pg_hba.conf has rejected the usual way for a login check. That way is then not tried
    /// first, because each rejection is an error in the server log.
    private volatile boolean checksByOwnLoginPath;

    /// Whether the server has accepted a periodic session only with TLS. Each refusal is an error
    /// in the server log, so the agent then no longer tries without it.
    private volatile boolean demandsTls;

    static {
        ScramKeyCache.install();
    }

    public Sessions(InstanceSettings settings) {
        this.settings = settings;
    }

    /// The database in which the agent runs its own queries (`postgresql.database`).
    public String database() {
        return settings.localAccess().database();
    }

    /// Connects to the local server.
    ///
    /// @param responseTimeout applies to each response; it is rounded up to a second while
    ///     connecting.
    public Connection local(DatabaseRole role, SessionKind kind, Duration responseTimeout)
            throws SQLException {
        return local(role, kind, responseTimeout, null);
    }

    /// @param database null for the agent's own.
    public Connection local(
            DatabaseRole role,
            SessionKind kind,
            Duration responseTimeout,
            @Nullable String database)
            throws SQLException {
        try {
            return local(LoginPath.USUAL, role, kind, responseTimeout, database);
        } catch (SQLException refused) {
            LoginPath other = otherLoginPath(refused, role);
            if (other == null) {
                throw refused;
            }
            try {
                return local(other, role, kind, responseTimeout, database);
            } catch (SQLException alsoRefused) {
                refused.addSuppressed(alsoRefused);
                throw refused;
            }
        }
    }

    /// A new session as the superuser, to find out whether logins work.
    ///
    /// @param database null for the agent's own.
    Connection forLoginCheck(Duration timeout, @Nullable String database) throws SQLException {
        DatabaseRole role = settings.roles().superuser();
        try {
            return local(
                    checksByOwnLoginPath ? LoginPath.OWN : LoginPath.USUAL,
                    role,
                    SessionKind.LOGIN_CHECK,
                    timeout,
                    database);
        } catch (SQLException refused) {
            if (otherLoginPath(refused, role) != LoginPath.OWN) {
                throw refused;
            }
            checksByOwnLoginPath = !checksByOwnLoginPath;
            return local(
                    checksByOwnLoginPath ? LoginPath.OWN : LoginPath.USUAL,
                    role,
                    SessionKind.LOGIN_CHECK,
                    timeout,
                    database);
        }
    }

    /// Returns the login path for a second attempt, or null if none would help.
    private static @Nullable LoginPath otherLoginPath(SQLException refused, DatabaseRole role) {
        if (isLockedOut(refused)) {
            return role.password() == null || state(refused).equals(WRONG_PASSWORD)
                    ? null
                    : LoginPath.OWN;
        }
        return SessionSettings.mayBeUsersCode(state(refused)) ? LoginPath.WITHOUT_USERS_CODE : null;
    }

    private Connection local(
            LoginPath endpoint,
            DatabaseRole role,
            SessionKind kind,
            Duration responseTimeout,
            @Nullable String database)
            throws SQLException {
        try {
            return logIn(endpoint, role, kind, responseTimeout, database);
        } catch (SQLException refused) {
            if (role.fallback() == null || !isWrongPassword(refused)) {
                throw refused;
            }
            var other = new DatabaseRole(role.name(), role.fallback(), role.options());
            return logIn(endpoint, other, kind, responseTimeout, database);
        }
    }

    /// The driver may try both with and without TLS, and then reports only one of the refusals.
    private static boolean isWrongPassword(SQLException refused) {
        return Stream.concat(Stream.of(refused), Stream.of(refused.getSuppressed()))
                .anyMatch(
                        it -> it instanceof SQLException one && state(one).equals(WRONG_PASSWORD));
    }

    private Connection logIn(
            LoginPath endpoint,
            DatabaseRole role,
            SessionKind kind,
            Duration responseTimeout,
            @Nullable String database)
            throws SQLException {
        Properties properties = properties(role, kind, responseTimeout);
        if (kind == SessionKind.WITHOUT_USERS_CODE
                || (endpoint != LoginPath.USUAL && kind != SessionKind.LOGIN_CHECK)) {
            int version = SessionSettings.major(settings.dataDirectory());
            properties.setProperty("options", SessionSettings.withoutUsersCode(version));
        }
        if (kind != SessionKind.REPLICATION
                && role.name().equals(settings.roles().superuser().name())) {
            properties.setProperty(
                    "options", properties.getProperty("options") + SessionSettings.UNTRACKED);
        }
        if (kind == SessionKind.EXTENSION_SCRIPTS) {
            properties.setProperty(
                    "options", properties.getProperty("options") + " -c search_path=public");
        }
        if (endpoint == LoginPath.OWN) {
            properties.setProperty("localSocketAddress", AgentHbaLine.ADDRESS);
            properties.setProperty("sslmode", "disable");
            return open(localAddress(), properties, responseTimeout, database);
        }
        boolean omitsTls = mayOmitTls(role, kind);
        // An unencrypted connection is tried first, because it is local and TLS costs memory.
        properties.putIfAbsent("sslmode", kind == SessionKind.LOGIN_CHECK ? "prefer" : "allow");
        LocalAccess access = settings.localAccess();
        if (kind == SessionKind.REPLICATION ? access.socketForReplication() : access.socket()) {
            String directory = socketDirectory();
            if (directory != null) {
                properties.setProperty("sslmode", "disable");
                properties.setProperty("socketFactory", UNIX_SOCKET_FACTORY);
                properties.setProperty(
                        "socketFactoryArg", directory + "/.s.PGSQL." + settings.listen().port());
                // The one host name that the factory takes for its path.
                return open(
                        new Upstream("localhost", settings.listen().port()),
                        properties,
                        responseTimeout,
                        database);
            }
        }
        if (!omitsTls) {
            return openByTcp(properties, responseTimeout, database);
        }
        Properties plain = (Properties) properties.clone();
        plain.setProperty("sslmode", "disable");
        if (role.options().containsKey("sslmode")) {
            // Another user could bind the port just after a crash, and ask for the password.
            plain.setProperty("requireAuth", "scram-sha-256,none");
        }
        try {
            return openByTcp(plain, responseTimeout, database);
        } catch (SQLException refused) {
            if (!isVerdict(refused)) {
                throw refused;
            }
            Connection encrypted = openByTcp(properties, responseTimeout, database);
            demandsTls = true;
            return encrypted;
        }
    }

    /// A TLS handshake costs several times as much as the rest of a login. It protects nothing
    /// while the port is known to belong to the agent's own server. An `sslmode` that a user has
    /// chosen is followed nevertheless, unlike the one that `tamada setup` writes for the
    /// connections to other nodes.
    private boolean mayOmitTls(DatabaseRole role, SessionKind kind) {
        if (demandsTls || (kind != SessionKind.PERIODIC && kind != SessionKind.LOGIN_CHECK)) {
            return false;
        }
        return !role.options().containsKey("sslmode")
                || role.options()
                        .getOrDefault("sslrootcert", "")
                        .startsWith(settings.stateDirectory() + "/");
    }

    private Connection openByTcp(
            Properties properties, Duration responseTimeout, @Nullable String database)
            throws SQLException {
        Upstream here = localAddress();
        boolean isNamed = "verify-full".equals(properties.getProperty("sslmode"));
        // A server's certificate has names, seldom the address of the loopback.
        return open(
                isNamed && here.host().equals("127.0.0.1")
                        ? new Upstream("localhost", here.port())
                        : here,
                properties,
                responseTimeout,
                database);
    }

    /// Whether the local server gets as far as checking a login, in a connection slot that clients
    /// cannot take. A refusal is enough, so this needs neither password nor certificate.
    boolean checksLogins(DatabaseRole role, Duration responseTimeout) {
        try (Connection _ =
                local(
                        DatabaseRole.of(role.name(), null),
                        SessionKind.REPLICATION,
                        responseTimeout)) {
            return true;
        } catch (SQLException refused) {
            return isVerdict(refused);
        }
    }

    /// The SQLSTATE; empty where the driver has none.
    static String state(SQLException failure) {
        return failure.getSQLState() == null ? "" : failure.getSQLState();
    }

    /// Whether a failure, or what has led to it, is of one of these kinds.
    static boolean isCausedBy(SQLException failure, List<Class<? extends Throwable>> kinds) {
        return Stream.iterate((Throwable) failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> kinds.stream().anyMatch(kind -> kind.isInstance(cause)));
    }

    /// Whether the server is unreachable, slow, out of resources, or starting or stopping.
    public static boolean isTemporary(SQLException failure) {
        return !isVerdict(failure)
                && Stream.of("08", "53", "57").anyMatch(state(failure)::startsWith);
    }

    /// Whether a server has checked a login and refused it.
    static boolean isVerdict(SQLException failure) {
        String state = state(failure);
        return state.startsWith(WRONG_LOGIN) || state.equals(CONNECTION_REJECTED);
    }

    /// Whether a setting of the agent or the server prevents the login, so that the server is not
    /// simply unresponsive. An expired certificate also counts.
    static boolean isLockedOut(SQLException failure) {
        return isVerdict(failure)
                || isCausedBy(failure, List.of(TlsFileException.class, CertificateException.class));
    }

    /// Connects to another member.
    public Connection remote(
            Upstream server, DatabaseRole role, SessionKind kind, Duration responseTimeout)
            throws SQLException {
        return remote(server, role, kind, responseTimeout, null);
    }

    /// @param database null for the agent's own.
    public Connection remote(
            Upstream server,
            DatabaseRole role,
            SessionKind kind,
            Duration responseTimeout,
            @Nullable String database)
            throws SQLException {
        Properties properties = properties(role, kind, responseTimeout);
        properties.putIfAbsent("sslmode", "prefer");
        if (server.isOneOfSeveral() && kind == SessionKind.ORDINARY) {
            // If there are several hosts, the primary is wanted.
            properties.setProperty("targetServerType", "primary");
        }
        return open(server, properties, responseTimeout, database);
    }

    private Connection open(
            Upstream server,
            Properties properties,
            Duration responseTimeout,
            @Nullable String database)
            throws SQLException {
        String port = Integer.toString(server.port());
        Connection connection;
        try {
            connection =
                    open(server.host(), port, database == null ? database() : database, properties);
        } catch (SQLException failure) {
            if (state(failure).equals(UNKNOWN_PARAMETER)) {
                // After the rollback of an upgrade, the next attempt omits the newer parameters.
                major = 0;
            }
            if (database != null || !isWithoutDatabase(failure)) {
                throw failure;
            }
            connection = elsewhere(server.host(), port, properties);
        }
        connection.setNetworkTimeout(Runnable::run, (int) responseTimeout.toMillis());
        int version = connection.getMetaData().getDatabaseMajorVersion();
        if (version != major && !properties.containsKey("replication")) {
            major = version;
            SessionSettings.complete(connection, version);
        }
        return connection;
    }

    private static boolean isWithoutDatabase(SQLException failure) {
        return state(failure).equals(NO_SUCH_DATABASE) || state(failure).equals(CLOSED_DATABASE);
    }

    /// Connects to another database. In a new cluster, the configured database exists only after
    /// someone has created it, and `postgres` may have been dropped. A session in template1 would
    /// block CREATE DATABASE, so it is used only to find another database.
    private static Connection elsewhere(String host, String port, Properties properties)
            throws SQLException {
        try {
            return open(host, port, LocalAccess.DEFAULT_DATABASE, properties);
        } catch (SQLException failure) {
            if (!isWithoutDatabase(failure)) {
                throw failure;
            }
        }
        String database;
        try (Connection template = open(host, port, TEMPLATE, properties);
                Statement statement = template.createStatement();
                ResultSet row = statement.executeQuery(ANY_DATABASE)) {
            database = row.next() ? row.getString(1) : TEMPLATE;
        }
        return open(host, port, database, properties);
    }

    public static Connection open(String host, String port, String database, Properties properties)
            throws SQLException {
        String address = address(host, port);
        @Nullable Connection connection =
                DRIVER.connect(
                        "jdbc:postgresql://" + address + "/" + UrlText.component(database),
                        properties);
        if (connection == null) {
            throw new SQLException("the JDBC driver does not accept the address " + address);
        }
        return connection;
    }

    /// Several hosts have commas between them, and the one port.
    static String address(String hosts, String port) {
        StringJoiner addresses = new StringJoiner(",");
        for (String host : hosts.split(",", -1)) {
            String name = host.strip();
            addresses.add((name.contains(":") ? "[" + name + "]" : name) + ":" + port);
        }
        return addresses.toString();
    }

    private Properties properties(DatabaseRole role, SessionKind kind, Duration responseTimeout) {
        Properties properties = new Properties();
        for (Map.Entry<String, String> option : role.options().entrySet()) {
            switch (option.getKey()) {
                case "sslmode", "sslrootcert", "sslcert", "sslkey", "sslpassword" ->
                        properties.setProperty(option.getKey(), option.getValue());
                default -> {
                    // The driver does not support libpq's other keywords.
                }
            }
        }
        if (role.options().containsKey("sslcert")) {
            properties.setProperty("sslfactory", ClientKeys.class.getName());
        }
        properties.setProperty("user", role.name());
        if (role.password() != null) {
            properties.setProperty("password", role.password());
        }
        properties.setProperty("ApplicationName", APPLICATION_NAME);
        properties.setProperty("connectTimeout", Integer.toString(CONNECT_TIMEOUT_SECONDS));
        long seconds = Math.max(1, (responseTimeout.toMillis() + 999) / 1000);
        properties.setProperty(
                "socketTimeout",
                Long.toString(
                        kind == SessionKind.LOGIN_CHECK
                                ? seconds
                                : Math.min(seconds, MAX_LOGIN_TIMEOUT_SECONDS)));
        properties.setProperty("preferQueryMode", "simple");
        properties.setProperty("gssEncMode", "disable");
        if (kind == SessionKind.REPLICATION) {
            properties.setProperty("replication", "true");
            properties.setProperty("assumeMinServerVersion", "13");
        } else {
            properties.setProperty("options", SessionSettings.of(major));
        }
        return properties;
    }

    /// Where libpq reaches the local server: an address, or the directory of its socket.
    public Upstream localPlace() {
        String directory = settings.localAccess().socket() ? socketDirectory() : null;
        return directory == null
                ? localAddress()
                : new Upstream(directory, settings.listen().port());
    }

    /// Where the local server listens on TCP.
    public Upstream localAddress() {
        int port = settings.listen().port();
        String first = "";
        for (String part : settings.listen().addresses().split(",", -1)) {
            String address = part.strip().toLowerCase(java.util.Locale.ROOT);
            switch (address) {
                case "*", "0.0.0.0", "127.0.0.1" -> {
                    return new Upstream("127.0.0.1", port);
                }
                case "localhost" -> {
                    return new Upstream("localhost", port);
                }
                case "::", "::1" -> first = first.isEmpty() ? "::1" : first;
                default -> first = first.isEmpty() ? address : first;
            }
        }
        return new Upstream(first.isEmpty() ? "127.0.0.1" : first, port);
    }

    /// The directory of the running server's Unix socket, or null when it has none. What cleans up
    /// temporary files may have removed it; the server runs on and makes no new one.
    private @Nullable String socketDirectory() {
        try {
            PostmasterPid file = PostmasterPid.read(settings.dataDirectory());
            if (file == null || !file.socketDirectory().startsWith("/")) {
                return null;
            }
            Path socket = Path.of(file.socketDirectory(), ".s.PGSQL." + settings.listen().port());
            boolean isGone = Files.notExists(socket);
            if (isGone && !isSocketGone) {
                LOG.warn(
                        "The socket {} is missing although PostgreSQL is running. The agent"
                                + " connects over TCP instead. Restart PostgreSQL to recreate the"
                                + " socket for clients that need it",
                        socket);
            }
            isSocketGone = isGone;
            return isGone ? null : file.socketDirectory();
        } catch (IOException unreadable) {
            return null;
        }
    }

    /// Says what went wrong, and which role it was when access was refused.
    public static String explain(
            SQLException failure, DatabaseRole role, String settingsKey, Upstream server) {
        String state = state(failure);
        String message = String.valueOf(failure.getMessage()).replace('\n', ' ');
        Throwable cause = failure.getCause();
        while (cause != null && cause.getMessage() == null) {
            cause = cause.getCause();
        }
        if (cause != null) {
            // The driver's own text for an unexpected failure says nothing.
            message += " (" + cause.getMessage() + ")";
        }
        boolean refused = state.startsWith(WRONG_LOGIN);
        return refused
                ? server
                        + " refuses the role \""
                        + role.name()
                        + "\" (postgresql.authentication."
                        + settingsKey
                        + "): "
                        + message
                : server + " as \"" + role.name() + "\": " + message;
    }

    /// The first value of the first row; null when there is none.
    public static @Nullable String one(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            return rows.next() ? rows.getString(1) : null;
        }
    }
}
