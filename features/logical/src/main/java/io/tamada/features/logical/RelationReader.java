package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads a table or a materialized view in the same way on both sides.

final class RelationReader {

    /// The number of rows, and the sum of their 64-bit hashes. Neither the order of the rows nor
    /// that of the columns matters.
    record RowChecksum(long rows, String sum) {

        static final RowChecksum EMPTY = new RowChecksum(0, "0");

        /// Returns how the rows of the copy differ from these, or null if they do not.
        @Nullable String differenceTo(RowChecksum copy) {
            if (rows != copy.rows()) {
                return "the source has %d, but the copy has %d".formatted(rows, copy.rows());
            }
            return equals(copy) ? null : "the copy has other values";
        }
    }

    /// Selects the owner and the schema of a table that has expressions which the planner
    /// simplifies.
    private static final String HAS_EXPRESSIONS =
            """
            SELECT pg_get_userbyid(relowner), relnamespace::regnamespace::text FROM pg_class AS c
            WHERE oid = ?::regclass AND (relchecks > 0 OR relispartition
                OR EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND (indexprs IS NOT NULL OR indpred IS NOT NULL))
                OR EXISTS (SELECT FROM pg_statistic_ext WHERE stxrelid = c.oid AND stxexprs IS NOT NULL))
            """;

    /// The planner calls the functions in those expressions, which must not run as a superuser.
    /// Unlike `SET ROLE`, a `SECURITY DEFINER` function keeps them from returning to the session's
    /// role. The view still reads all rows, whatever the privileges and policies of the table are.
    private static String asOwner(String query, TableOwner owner) {
        return """
        BEGIN;
        CREATE TEMPORARY VIEW tamada_read (result) AS %1$s;
        GRANT SELECT ON pg_temp.tamada_read TO %2$s;
        CREATE FUNCTION pg_temp.tamada_read() RETURNS SETOF text LANGUAGE plpgsql SECURITY DEFINER
            AS 'BEGIN RETURN QUERY SELECT result::pg_catalog.text FROM pg_temp.tamada_read; END';
        ALTER FUNCTION pg_temp.tamada_read() OWNER TO %2$s;
        SELECT set_config('search_path', %3$s, true)
        """
                .formatted(
                        query,
                        SqlSession.identifier(owner.role()),
                        SqlSession.literal(owner.searchPath()));
    }

    private static final String SCHEMA_AND_FILTER =
            """
            SELECT relnamespace::regnamespace::text, coalesce(
              (SELECT min(condition) FROM pg_extension, unnest(extconfig, extcondition) AS u (relation, condition) WHERE relation = c.oid), '')
            FROM pg_class AS c WHERE oid = ?::regclass
            """;

    private record TableOwner(String role, String searchPath) {}

    private final String relation;
    private final String columns;

    /// Null if the table has no expressions.
    private final @Nullable TableOwner owner;

    /// The search path of the queries in an import, whose sessions have no special rights; null in
    /// a changeover.
    private final @Nullable String searchPath;

    /// Selects the rows of an extension's table that a dump contains.
    private final String filter;

    RelationReader(DatabasePair pair, String relation) throws IOException, SqlFailure {
        SqlSession source = pair.source();
        this.relation = relation;
        this.columns =
                source
                        .column(
                                "SELECT attname FROM pg_attribute WHERE attrelid = ?::regclass AND attnum > 0 AND NOT attisdropped ORDER BY attname",
                                relation)
                        .stream()
                        .map(SqlSession::identifier)
                        .collect(Collectors.joining(", "));
        SqlRow foreign = pair.scope().isForeign() ? source.row(SCHEMA_AND_FILTER, relation) : null;
        this.searchPath =
                foreign == null ? null : pair.scope().searchPath() + ", " + foreign.text(1);
        this.filter = foreign == null ? "" : foreign.text(2);
        List<SqlRow> found = foreign == null ? source.rows(HAS_EXPRESSIONS, relation) : List.of();
        SqlRow row = found.isEmpty() ? null : found.getFirst();
        this.owner =
                row == null
                        ? null
                        : new TableOwner(
                                row.text(1),
                                OwnerSettings.searchPath(source, row.text(1), row.text(2)));
    }

    static String checksumQuery(String relation, String columns) {
        return "SELECT pg_catalog.concat(pg_catalog.count(*), ' ', coalesce(pg_catalog.sum(pg_catalog.hashtextextended(ROW(%s)::pg_catalog.text COLLATE pg_catalog.\"C\", 0)), 0)) FROM ONLY %s"
                .formatted(columns, relation);
    }

    /// This may roll back the transaction of the session.
    RowChecksum checksum(SqlSession session) throws SqlFailure, InterruptedException {
        String query = checksumQuery(relation, columns) + " " + filter;
        String[] parts = Objects.requireNonNull(read(session, query)).split(" ", -1);
        return new RowChecksum(Long.parseLong(parts[0]), parts[1]);
    }

    boolean hasRows(SqlSession session) throws SqlFailure, InterruptedException {
        return read(session, "SELECT 1 FROM %s LIMIT 1".formatted(relation)) != null;
    }

    private @Nullable String read(SqlSession session, String query)
            throws SqlFailure, InterruptedException {
        if (searchPath != null) {
            session.execute(
                    "BEGIN; SELECT set_config('search_path', %s, true)"
                            .formatted(SqlSession.literal(searchPath)));
            String result = session.runInterruptibly(query);
            session.execute("ROLLBACK");
            return result;
        } else if (owner == null) {
            return session.runInterruptibly(query);
        }
        // After a failure, the caller rolls the transaction back or closes the session.
        session.execute(asOwner(query, owner));
        String result = session.runInterruptibly("SELECT pg_temp.tamada_read()");
        session.execute("ROLLBACK");
        return result;
    }
}
