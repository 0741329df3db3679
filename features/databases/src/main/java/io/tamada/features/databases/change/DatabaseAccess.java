package io.tamada.features.databases.change;

import static io.tamada.postgres.sql.SqlSession.identifier;
import static io.tamada.postgres.sql.SqlSession.literal;

import io.tamada.features.databases.catalog.SqlRunner;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import java.util.List;
import org.slf4j.LoggerFactory;

/// Alters and enters a database, whatever its owner does to it.
///
/// @param sql a session in another database.
record DatabaseAccess(PrimarySite site, SqlRunner sql) {

    /// Returns a statement that must precede each change of the database in a transaction. Without
    /// it, the change fails with "tuple concurrently updated" when the owner commits another one.
    static String lock(String database) {
        return "SELECT FROM pg_database WHERE datname = %s FOR UPDATE".formatted(literal(database));
    }

    static List<String> alteration(String database, String clause) {
        return List.of(
                lock(database), "ALTER DATABASE %s %s".formatted(identifier(database), clause));
    }

    /// A database that accepts no connections is opened only for the login.
    SqlRunner connect(String database) throws SqlFailure {
        return connect(database, site::connect);
    }

    SqlRunner connectForExtensions(String database) throws SqlFailure {
        return connect(database, site::connectForExtensions);
    }

    private interface SessionOpener {
        SqlRunner open(String database) throws SqlFailure;
    }

    private SqlRunner connect(String database, SessionOpener opener) throws SqlFailure {
        if (!sql.finds(
                "SELECT FROM pg_database WHERE datname = ? AND NOT datallowconn", database)) {
            return opener.open(database);
        }
        sql.transaction(alteration(database, "ALLOW_CONNECTIONS true"));
        try {
            return opener.open(database);
        } finally {
            sql.transaction(alteration(database, "ALLOW_CONNECTIONS false"));
        }
    }

    /// Rolls back the prepared transactions of ordinary roles that match a condition on
    /// `pg_prepared_xacts`.
    void rollBackPrepared(String condition) throws SqlFailure {
        for (SqlRow prepared :
                sql.rows(
                        "SELECT database, gid, owner FROM pg_prepared_xacts WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = owner AND rolsuper) AND "
                                + condition)) {
            try (SqlRunner inside = connect(prepared.text(1))) {
                inside.execute("ROLLBACK PREPARED " + literal(prepared.text(2)));
            }
            LoggerFactory.getLogger(DatabaseAccess.class)
                    .warn(
                            "A prepared transaction of the role {} in the database {} was rolled back, because it blocked the change of a database",
                            prepared.textOrNull(3),
                            prepared.text(1));
        }
    }
}
