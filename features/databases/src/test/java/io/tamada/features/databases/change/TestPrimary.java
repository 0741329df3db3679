package io.tamada.features.databases.change;

import io.tamada.core.cluster.EventKind;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.databases.catalog.KeyVault;
import io.tamada.features.databases.catalog.SqlRunner;
import io.tamada.features.databases.change.ChangeSession.SessionWork;
import io.tamada.features.databases.connection.ClientRoutes;
import io.tamada.features.databases.connection.ClientTls;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.connection.ConnectionStrings;
import io.tamada.features.databases.connection.KnownAddresses;
import io.tamada.features.databases.model.AttachmentRequest;
import io.tamada.features.databases.model.CatalogSite;
import io.tamada.features.databases.model.DatabaseRequest;
import io.tamada.features.databases.model.DatabaseSettings;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.databases.report.DatabaseReader;
import io.tamada.postgres.TestInstance;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A real primary, with a clock, a secret store and backups that the test controls.
final class TestPrimary
        implements PrimarySite, KeyVault, DatabaseReconciliation.ChangeRunner, AutoCloseable {

    /// Stands for the death of the agent.
    static final class SimulatedCrash extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final TestInstance server;
    final Map<String, String> secrets = new HashMap<>();
    final List<String> statements = new ArrayList<>();
    final List<String> events = new ArrayList<>();
    String clusterSecret = "first";
    CatalogSite identity = new CatalogSite("main", false);
    List<DatabaseRequest> declared = List.of();
    boolean isImportActive;
    Duration clockOffset = Duration.ZERO;

    /// Null if the cluster has no backups.
    @Nullable BackupProgress backup;

    /// The number of statements that run before the agent dies.
    int statementsLeft = Integer.MAX_VALUE;

    private final ConnectionStrings strings;

    TestPrimary(Path root) throws Exception {
        server =
                new TestInstance(
                        root,
                        "db1",
                        settings ->
                                settings.withHba(
                                        List.of(
                                                "local all all trust",
                                                "host all all 127.0.0.1/32 md5")));
        server.control.configure(
                TestInstance.config(new TreeMap<>(Map.of("max_prepared_transactions", "5"))));
        server.bootstrap();
        var node = new KnownAddresses.NodeAddresses("db1", new HostPort("127.0.0.1", port()), null);
        strings =
                new ConnectionStrings(
                        ClientRoutes.of(settings(), false, List.of(node), "db1", Set.of("db1")),
                        ClientTls.of(false, null, null));
    }

    int port() {
        return server.settings.listen().port();
    }

    @Override
    public <T> T change(SessionWork<T> work) {
        try {
            return ChangeSession.run(this, "test", session -> session.change(work));
        } catch (SqlFailure | SecretStoreException failure) {
            throw new AssertionError(failure);
        }
    }

    /// Returns the variables of the database.
    Map<String, String> create(DatabaseRequest request) {
        var _ = change(session -> new DatabaseCreator(session).create(request));
        return variables(request.name());
    }

    Map<String, String> create(String name) {
        return create(new DatabaseRequest(name, null, null, null));
    }

    Map<String, String> variables(String name) {
        return connection(name).variables();
    }

    ConnectionDocument connection(String name) {
        return change(session -> {
            ManagedDatabase database = session.catalog().get(name);
            return new DatabaseReader(session)
                    .connection(database, List.of(database.ownCredential()), strings);
        });
    }

    Map<String, String> attach(String name, String application, boolean readOnly) {
        var request = new AttachmentRequest(application, null, readOnly);
        var _ = change(session -> new CredentialChanges(session).attach(name, request, null));
        return variablesOf(application);
    }

    Map<String, String> variablesOf(String application) {
        return change(session -> new DatabaseReader(session).variables(application, strings))
                .variables();
    }

    /// Logs in with the user and the password of the variables.
    Connection login(Map<String, String> variables, String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/%s".formatted(port(), database),
                variables.get("DB_USER"),
                variables.get("DB_PASSWORD"));
    }

    /// Returns the first value of the last result; empty if there is none.
    String query(Map<String, String> variables, String database, String sql) throws SQLException {
        try (Connection connection = login(variables, database);
                Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return "";
            }
            try (ResultSet rows = statement.getResultSet()) {
                return rows.next() ? rows.getString(1) : "";
            }
        }
    }

    @Override
    public SqlRunner connect(String database) throws SqlFailure {
        SqlRunner real =
                SqlRunner.of(
                        SqlSession.local(
                                server.control.sessions(),
                                server.settings.roles().superuser(),
                                Duration.ofMinutes(1),
                                database));
        return new SqlRunner() {
            @Override
            public void execute(String sql) throws SqlFailure {
                if (statementsLeft-- == 0) {
                    throw new SimulatedCrash();
                }
                statements.add(sql);
                real.execute(sql);
            }

            @Override
            public List<SqlRow> rows(String query, String... parameters) throws SqlFailure {
                return real.rows(query, parameters);
            }

            @Override
            public void close() throws SqlFailure {
                real.close();
            }
        };
    }

    @Override
    public CatalogSite identity() {
        return identity;
    }

    @Override
    public ChangeoverSettings changeover() {
        return new ChangeoverSettings(null, null, List.of());
    }

    @Override
    public KeyVault vault() {
        return this;
    }

    @Override
    public @Nullable String get(String name) {
        return secrets.get(name);
    }

    @Override
    public void put(String name, String value) {
        secrets.put(name, value);
    }

    @Override
    public @Nullable String export(String name) {
        return secrets.containsKey(name) ? clusterSecret + " " + secrets.get(name) : null;
    }

    @Override
    public @Nullable String readExported(String name, String exported) {
        return exported.startsWith(clusterSecret + " ")
                ? exported.substring(clusterSecret.length() + 1)
                : null;
    }

    @Override
    public Map<String, List<SqlRow>> queryStandbys(String query) {
        return Map.of();
    }

    @Override
    public Set<String> agentRoles() {
        return Set.of("postgres", "replicator", "rewinder");
    }

    @Override
    public DatabaseSettings settings() {
        return new DatabaseSettings(declared, List.of(), List.of());
    }

    @Override
    public boolean hasActiveImport(String database) {
        return isImportActive;
    }

    @Override
    public boolean hasBackups() {
        return backup != null;
    }

    @Override
    public String startBackup(String note, String actor) {
        return "backup-1";
    }

    @Override
    public BackupProgress backupProgress(String operation) {
        return Objects.requireNonNull(backup);
    }

    @Override
    public void event(EventKind kind, String text, String actor) {
        events.add(kind.label() + ": " + text);
    }

    @Override
    public Instant now() {
        return Instant.now().plus(clockOffset);
    }

    @Override
    public void close() {
        server.close();
    }
}
