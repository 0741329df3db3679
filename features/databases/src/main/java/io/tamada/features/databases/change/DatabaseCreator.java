package io.tamada.features.databases.change;

import static io.tamada.postgres.sql.SqlSession.identifier;

import io.tamada.core.cluster.EventKind;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.databases.catalog.SqlRunner;
import io.tamada.features.databases.model.Credential;
import io.tamada.features.databases.model.DatabaseRequest;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.logical.ExtensionScripts;
import io.tamada.postgres.pooler.PoolerRole;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.ProblemException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates or adopts a database. It only adds to what exists, so it can be repeated.
public final class DatabaseCreator {

    /// Generates the grants on the objects that the owner has already.
    /// A statement names many tables, because a row for each of them could fill the heap.
    private static final String READER_GRANTS =
            """
            WITH given AS (SELECT oid AS owner, ?::text AS reader FROM pg_roles WHERE rolname = ?)
            SELECT format('GRANT USAGE ON SCHEMA %I TO %I', nspname, reader) FROM pg_namespace, given
             WHERE nspname !~ '^pg_|^information_schema$' AND has_schema_privilege(owner, pg_namespace.oid, 'USAGE')
            UNION ALL
            SELECT format('GRANT SELECT ON %s TO %I', string_agg(pg_class.oid::regclass::text, ', '), reader) FROM pg_class, given
             WHERE relowner = owner AND relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence <> 't'
             GROUP BY reader, pg_class.oid::bigint / 1000
            """;

    private static final String HAS_OLD_PUBLIC_SCHEMA =
            "SELECT FROM pg_namespace WHERE nspname = 'public' AND has_schema_privilege('public', oid, 'CREATE')";

    private final ChangeSession session;

    public DatabaseCreator(ChangeSession session) {
        this.session = session;
    }

    public ManagedDatabase create(DatabaseRequest unchecked)
            throws SqlFailure, SecretStoreException {
        DatabaseRequest request = unchecked.checked();
        String name = request.name();
        List<String> owners =
                session.sql()
                        .column(
                                "SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = ?",
                                name);
        String presentOwner = owners.isEmpty() ? null : owners.getFirst();
        CreationChecks.requireExtensions(session, request.extensionNames());

        ManagedDatabase database = session.catalog().find(name);
        if (database == null) {
            database = register(request, presentOwner, null);
        } else if (database.drop() != null || database.isImporting()) {
            var _ = database.requireUsable();
        }
        requireOwner(name, request.owner(), database.owner());
        if (presentOwner == null || !database.ready()) {
            requireOwner(name, database.owner(), presentOwner);
            database = complete(database, presentOwner != null);
        }
        installExtensions(name, request.extensionNames());
        return database;
    }

    /// Creates a database whose variables nobody gets until the import has finished. Its owner
    /// bypasses row-level security until then.
    ///
    /// @param options further options of `CREATE DATABASE`.
    public void createForImport(String name, String importName, String options)
            throws SqlFailure, SecretStoreException {
        if (session.catalog().isTaken(name)) {
            throw new ProblemException(
                    409, "database_exists", "The database %s exists already.".formatted(name));
        }
        ManagedDatabase database =
                register(new DatabaseRequest(name, null, null, null).checked(), null, importName);
        session.sql().execute("ALTER ROLE %s BYPASSRLS".formatted(identifier(database.owner())));
        createDatabase(database, options);
        grantPrivileges(database);
    }

    /// Records that the cluster was created for this database, so that a drop removes the cluster.
    public void dedicate(ManagedDatabase database) throws SqlFailure {
        if (!session.site().identity().isDedicated()) {
            throw ProblemException.invalidRequest(
                    "dedicated: found a cluster that is not dedicated, expected the operation "
                            + HostedClusters.CREATE_DATABASE);
        }
        session.catalog().save(database.withDedicated(true), List.of());
    }

    private static void requireOwner(
            String name, @Nullable String wanted, @Nullable String actual) {
        if (wanted != null && actual != null && !wanted.equals(actual)) {
            throw new ProblemException(
                    409,
                    "owner_differs",
                    "The database %s belongs to %s, not to %s. Tamada does not change the owner of a database."
                            .formatted(name, actual, wanted));
        }
    }

    /// Creates the roles and the record.
    ///
    /// @param presentOwner null if the database does not exist.
    private ManagedDatabase register(
            DatabaseRequest request, @Nullable String presentOwner, @Nullable String importName)
            throws SqlFailure, SecretStoreException {
        String name = request.name();
        boolean isAdoption = presentOwner != null;
        if (isAdoption && !Boolean.TRUE.equals(request.adopt())) {
            throw new ProblemException(
                    409,
                    "database_exists",
                    "The database %s exists, but is not managed by Tamada. To add logins to it and keep its owner and passwords, use --adopt."
                            .formatted(name));
        }
        requireOwner(name, request.owner(), presentOwner);
        var roles = new RoleChanges(session);
        String owner = presentOwner == null ? request.owner() : presentOwner;
        if (owner == null) {
            owner = roles.freeName(name, "_owner");
        } else {
            CreationChecks.requireHarmlessOwner(session, owner, isAdoption);
        }
        boolean createsOwner = !roles.exists(owner);
        var database =
                new ManagedDatabase(
                        importName == null
                                ? ManagedDatabase.VERSION
                                : ManagedDatabase.IMPORT_VERSION,
                        name,
                        createsOwner ? roles.createGroup(owner) : owner,
                        roles.createGroup(roles.freeName(name, "_reader")),
                        createsOwner,
                        isAdoption,
                        /* ready= */ false,
                        session.site().now().truncatedTo(ChronoUnit.SECONDS),
                        List.of(),
                        null,
                        /* dedicated= */ false,
                        importName);
        Credential own =
                roles.createCredential(
                        database,
                        null,
                        Credential.DEFAULT_PREFIX,
                        true,
                        session.site().identity().mark());
        database = database.withCredentials(List.of(own));
        session.catalog().save(database, roles.statements());
        return database;
    }

    private ManagedDatabase complete(ManagedDatabase recorded, boolean exists) throws SqlFailure {
        ManagedDatabase database = recorded;
        if (!exists) {
            if (database.ready() || database.adopted()) {
                // Somebody has dropped the database with SQL.
                database = database.withReady(false).withAdopted(false).withImportName(null);
                session.catalog().save(database, List.of());
            }
            session.access().rollBackPrepared("database = 'template1'");
            createDatabase(database, "");
        }
        grantPrivileges(database);
        database = database.withReady(true);
        session.catalog().save(database, List.of());
        session.event(
                EventKind.DATABASE_CREATED,
                "The database %s has been %s."
                        .formatted(database.name(), database.adopted() ? "adopted" : "created"));
        return database;
    }

    /// Nobody may connect before the privileges of PUBLIC are revoked.
    private void createDatabase(ManagedDatabase database, String options) throws SqlFailure {
        session.sql()
                .execute(
                        "CREATE DATABASE %s OWNER %s ALLOW_CONNECTIONS false %s"
                                .formatted(
                                        identifier(database.name()),
                                        identifier(database.owner()),
                                        options)
                                .strip());
    }

    private void grantPrivileges(ManagedDatabase database) throws SqlFailure {
        SqlRunner sql = session.sql();
        String name = identifier(database.name());
        boolean hasPoolerRole =
                sql.finds("SELECT FROM pg_roles WHERE rolname = ?", PoolerRole.NAME);
        List<String> grants = new ArrayList<>(List.of(DatabaseAccess.lock(database.name())));
        grants.add(
                "GRANT CONNECT ON DATABASE %s TO %s"
                        .formatted(name, identifier(database.reader())));
        // An adopted database keeps the clients that it has.
        if (!database.adopted()) {
            grants.add("REVOKE ALL ON DATABASE %s FROM PUBLIC".formatted(name));
            grants.add("ALTER DATABASE %s ALLOW_CONNECTIONS true".formatted(name));
        }
        if (hasPoolerRole) {
            grants.add("GRANT CONNECT ON DATABASE %s TO %s".formatted(name, PoolerRole.NAME));
        }
        sql.transaction(grants);
        prepareInside(database, hasPoolerRole);
    }

    private void prepareInside(ManagedDatabase database, boolean hasPoolerRole) throws SqlFailure {
        session.changeInside(
                database.name(),
                inside -> {
                    if (!database.adopted()) {
                        inside.transaction(
                                new TemplateLeftovers(session).removal(inside, database));
                    }
                    inside.transaction(privilegesInside(inside, database));
                    if (hasPoolerRole) {
                        allowPoolerLookups(inside);
                    }
                });
    }

    private static List<String> privilegesInside(SqlRunner inside, ManagedDatabase database)
            throws SqlFailure {
        String owner = identifier(database.owner());
        List<String> statements = new ArrayList<>();
        // Before PostgreSQL 15, even a read-only login could create tables in this schema.
        if (!database.adopted() && inside.finds(HAS_OLD_PUBLIC_SCHEMA)) {
            statements.add("ALTER SCHEMA public OWNER TO " + owner);
            statements.add("REVOKE CREATE ON SCHEMA public FROM PUBLIC");
        }
        for (String privilege :
                List.of("USAGE ON SCHEMAS", "SELECT ON TABLES", "SELECT ON SEQUENCES")) {
            statements.add(
                    "ALTER DEFAULT PRIVILEGES FOR ROLE %s GRANT %s TO %s"
                            .formatted(owner, privilege, identifier(database.reader())));
        }
        statements.addAll(inside.column(READER_GRANTS, database.reader(), database.owner()));
        return statements;
    }

    /// The poolers would notice the database only after several seconds, but its URL must work at
    /// once. They may be creating the same function at this moment.
    private static void allowPoolerLookups(SqlRunner inside) throws SqlFailure {
        try {
            inside.execute(PoolerRole.FUNCTION);
        } catch (SqlFailure _) {
            inside.execute(PoolerRole.FUNCTION);
        }
    }

    private void installExtensions(String database, List<String> extensions) throws SqlFailure {
        if (!extensions.isEmpty()) {
            List<String> statements =
                    extensions.stream().map(ExtensionScripts::installation).toList();
            session.changeInside(
                    session.access().connectForExtensions(database),
                    inside -> inside.transaction(statements));
        }
    }
}
