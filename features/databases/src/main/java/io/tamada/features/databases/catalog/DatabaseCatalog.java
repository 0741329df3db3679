package io.tamada.features.databases.catalog;

import static io.tamada.postgres.sql.SqlSession.literal;

import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.databases.model.NameRule;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The schema `tamada_catalog` in the database `postgres`. The first change creates it.
public final class DatabaseCatalog {

    public static final String DATABASE = "postgres";

    private static final List<String> DEFINITION =
            List.of(
                    "CREATE SCHEMA tamada_catalog",
                    "COMMENT ON SCHEMA tamada_catalog IS 'The databases that tamada db manages. Do not change this schema.'",
                    "CREATE TABLE tamada_catalog.databases (name text PRIMARY KEY, document jsonb NOT NULL)",
                    "CREATE TABLE tamada_catalog.keys (name text PRIMARY KEY, copy text NOT NULL)",
                    "REVOKE ALL ON SCHEMA tamada_catalog FROM PUBLIC");

    private final SqlRunner sql;
    private boolean exists;

    public DatabaseCatalog(SqlRunner sql) throws SqlFailure {
        this.sql = sql;
        List<SqlRow> schema =
                sql.rows(
                        "SELECT r.rolsuper FROM pg_namespace n JOIN pg_roles r ON r.oid = n.nspowner WHERE n.nspname = 'tamada_catalog'");
        this.exists = !schema.isEmpty();
        // The owner of the schema could make the agent run any code as a superuser.
        if (exists && !schema.getFirst().isTrue(1)) {
            throw new ProblemException(
                    409,
                    "catalog_not_trusted",
                    "The schema tamada_catalog in the database postgres does not belong to a superuser. Rename or drop that schema.");
        }
    }

    public SqlRunner sql() {
        return sql;
    }

    public boolean exists() {
        return exists;
    }

    void create() throws SqlFailure {
        if (!exists) {
            sql.transaction(DEFINITION);
            exists = true;
        }
    }

    /// Returns all records in the order of their names.
    public List<ManagedDatabase> all() throws SqlFailure {
        return select("true");
    }

    public List<ManagedDatabase> disabled() throws SqlFailure {
        return select("document -> 'drop' IS NOT NULL");
    }

    /// Whether a record or a database has this name.
    public boolean isTaken(String name) throws SqlFailure {
        return find(name) != null || sql.finds("SELECT FROM pg_database WHERE datname = ?", name);
    }

    public @Nullable ManagedDatabase find(String name) throws SqlFailure {
        List<ManagedDatabase> found = select("name = " + literal(name));
        return found.isEmpty() ? null : found.getFirst();
    }

    /// @throws ProblemException if Tamada does not manage the database.
    public ManagedDatabase get(String name) throws SqlFailure {
        ManagedDatabase found = find(NameRule.check("database", name));
        if (found == null) {
            throw new ProblemException(
                    404,
                    "database_not_found",
                    (sql.finds("SELECT FROM pg_database WHERE datname = ?", name)
                                    ? "The database %1$s is not managed by Tamada. Use SQL to change or drop it, or adopt it with tamada db create %1$s --adopt."
                                    : "There is no database %s. Run tamada db list to see the databases. If it is listed in tamada.databases, tamada doctor shows why it is missing.")
                            .formatted(name));
        }
        return found;
    }

    private List<ManagedDatabase> select(String condition) throws SqlFailure {
        if (!exists) {
            return List.of();
        }
        return sql
                .column(
                        "SELECT document::text FROM tamada_catalog.databases WHERE %s ORDER BY name COLLATE \"C\""
                                .formatted(condition))
                .stream()
                .map(text -> ApiJson.convert(ApiJson.parse(text), ManagedDatabase.class))
                .toList();
    }

    /// Stores the record, in one transaction with the statements that it describes.
    public void save(ManagedDatabase database, List<String> statements) throws SqlFailure {
        commit(
                database,
                statements,
                "INSERT INTO tamada_catalog.databases VALUES (%s, %s) ON CONFLICT (name) DO UPDATE SET document = excluded.document"
                        .formatted(literal(database.name()), literal(ApiJson.text(database))));
    }

    /// Removes the record, in one transaction with the statements.
    public void remove(ManagedDatabase database, List<String> statements) throws SqlFailure {
        commit(
                database,
                statements,
                "DELETE FROM tamada_catalog.databases WHERE name = " + literal(database.name()));
    }

    private void commit(ManagedDatabase database, List<String> statements, String change)
            throws SqlFailure {
        if (database.version() > ManagedDatabase.IMPORT_VERSION) {
            throw new ProblemException(
                    409,
                    "catalog_too_new",
                    "A later release of Tamada has written the record of the database %s. Upgrade the leader."
                            .formatted(database.name()));
        }
        create();
        sql.transaction(Stream.concat(statements.stream(), Stream.of(change)).toList());
    }
}
