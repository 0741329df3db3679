package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlCursor;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

/// Reads the names of relations in the source a few at a time, and finds each in the target.
final class RelationBatches implements AutoCloseable {

    private final DatabasePair pair;
    private final String relations;
    private final SqlCursor cursor;

    /// @param relations selects rows of `pg_class`, with the additional column `name`.
    /// @param condition applies only to the source.
    RelationBatches(DatabasePair pair, String relations, String condition)
            throws IOException, SqlFailure {
        this.pair = pair;
        this.relations = relations;
        this.cursor =
                new SqlCursor(
                        pair.source(),
                        "SELECT name FROM (%s) AS t WHERE %s ORDER BY 1"
                                .formatted(relations, condition));
    }

    /// Returns the next relations that the target has too, or an empty list at the end.
    List<String> nextInTarget() throws IOException, SqlFailure {
        return next("wanted", "IS NOT NULL");
    }

    /// Returns the OIDs that the next relations have in the target, or an empty list at the end.
    List<String> nextOids() throws IOException, SqlFailure {
        return next("to_regclass(wanted)::oid", "IS NOT NULL");
    }

    /// Returns the next relations that the target lacks, or an empty list at the end.
    List<String> nextMissing() throws IOException, SqlFailure {
        return next("wanted", "IS NULL");
    }

    /// The target resolves the names, because its version may print them differently.
    private List<String> next(String result, String test) throws IOException, SqlFailure {
        for (List<SqlRow> rows = cursor.fetch(); !rows.isEmpty(); rows = cursor.fetch()) {
            List<String> names =
                    pair.target()
                            .column(
                                    "SELECT %s FROM unnest(ARRAY[%s]) AS wanted WHERE (SELECT t.oid FROM (%s) AS t WHERE t.oid = to_regclass(wanted)) %s"
                                            .formatted(
                                                    result,
                                                    String.join(
                                                            ", ",
                                                            Collections.nCopies(
                                                                    rows.size(), "?::text")),
                                                    relations,
                                                    test),
                                    rows.stream().map(row -> row.text(1)).toArray(String[]::new));
            if (!names.isEmpty()) {
                return names;
            }
        }
        return List.of();
    }

    @Override
    public void close() throws SqlFailure {
        cursor.close();
    }
}
