package io.tamada.postgres.server;

import io.tamada.core.member.CollationVersions;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks a server for the versions of its collation libraries. The postmaster loads them when it
/// starts, so the answer is valid until the next restart, whatever is installed in the meantime.
final class CollationQuery {

    private static final Logger LOG = LoggerFactory.getLogger(CollationQuery.class);

    /// A locale that was installed after `initdb` is missing from `pg_collation`.
    private static final String OF_DATABASES =
            """
            (SELECT pg_catalog.pg_database_collation_actual_version(oid) FROM pg_catalog.pg_database
              WHERE datlocprovider = 'c' AND datcollversion IS NOT NULL LIMIT 1)
            """;

    private static final int FIRST_WITH_DATABASE_VERSIONS = 15;

    private CollationQuery() {}

    /// @throws SQLException only if the session has failed. An error of a library must not make
    ///     the server look unresponsive.
    static CollationVersions run(Statement statement) throws SQLException {
        int major = statement.getConnection().getMetaData().getDatabaseMajorVersion();
        // All collations of the C library have its version, except for C, C.UTF-8 and POSIX.
        String sql =
                """
                SELECT coalesce((SELECT pg_catalog.pg_collation_actual_version(oid)
                                   FROM pg_catalog.pg_collation
                                  WHERE collprovider = 'c' AND collversion IS NOT NULL LIMIT 1), %s),
                       (SELECT pg_catalog.pg_collation_actual_version(oid) FROM pg_catalog.pg_collation
                         WHERE collname = 'und-x-icu' LIMIT 1),
                       pg_catalog.substring(pg_catalog.version(), ' on ([a-z0-9_]+)-')
                """
                        .formatted(major < FIRST_WITH_DATABASE_VERSIONS ? "NULL" : OF_DATABASES);
        try (ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return new CollationVersions(row.getString(1), row.getString(2), row.getString(3));
        } catch (SQLException failure) {
            if (!Sessions.state(failure).matches("(0A|22|42|XX).*")) {
                throw failure;
            }
            LOG.warn("PostgreSQL does not report its collation versions: {}", failure.getMessage());
            return CollationVersions.UNKNOWN;
        }
    }
}
