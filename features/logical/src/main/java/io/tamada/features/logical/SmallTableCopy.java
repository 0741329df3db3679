package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Copies the small tables that logical replication cannot follow, while the writes to a foreign
/// source are stopped. Only those that differ are sent, and one query compares many of them.
public record SmallTableCopy(DatabasePair pair) {

    /// An import plans to copy tables of at most this size together.
    public static final long MAX_BYTES = 8 << 20;

    /// The tables may grow by this factor until the import is finished.
    private static final int GROWTH = 2;

    private static final int BATCH_TABLES = 50;

    private record SmallTable(String name, String columns, String writableColumns) {}

    /// Returns the statement with which a superuser lets the owner switch off triggers and foreign
    /// keys for one transaction, as they are for a subscription.
    public static String permission(CopyScope scope) {
        return "CREATE OR REPLACE FUNCTION %s RETURNS text LANGUAGE sql SECURITY DEFINER AS $$SELECT pg_catalog.set_config('session_replication_role', 'replica', true)$$"
                .formatted(function(scope));
    }

    public static String function(CopyScope scope) {
        return "pg_catalog.%s_replica()".formatted(scope.name());
    }

    /// Copies the tables while the source still changes, and returns those that it cannot copy.
    List<String> rehearse(List<String> unpublished)
            throws IOException, SqlFailure, InterruptedException {
        return copy(unpublished, /* verifies= */ false);
    }

    /// Copies the tables, and returns those that it has not found equal afterward.
    List<String> finish(List<String> unpublished)
            throws IOException, SqlFailure, InterruptedException {
        return copy(unpublished, /* verifies= */ true);
    }

    private List<String> copy(List<String> unpublished, boolean verifies)
            throws IOException, SqlFailure, InterruptedException {
        List<String> rest = new ArrayList<>(unpublished);
        List<SmallTable> tables = smallOnes(unpublished);
        for (int first = 0; first < tables.size(); first += BATCH_TABLES) {
            List<SmallTable> batch =
                    tables.subList(first, Math.min(first + BATCH_TABLES, tables.size()));
            List<SmallTable> changed = differing(batch);
            for (SmallTable table : changed) {
                replace(table);
            }
            List<SmallTable> unequal = verifies ? differing(changed) : List.of();
            batch.stream()
                    .filter(it -> !unequal.contains(it))
                    .forEach(it -> rest.remove(it.name()));
        }
        return rest;
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    private List<SmallTable> smallOnes(List<String> names) throws IOException, SqlFailure {
        if (names.isEmpty()) {
            return List.of();
        }
        String query = tablesQuery(names);
        Set<SmallTable> copied =
                pair.target().rows(query).stream()
                        .map(SmallTableCopy::tableOf)
                        .collect(Collectors.toSet());
        List<SmallTable> small = new ArrayList<>();
        long bytes = 0;
        for (SqlRow row : pair.source().rows(query)) {
            bytes += row.number(2);
            if (bytes <= GROWTH * MAX_BYTES
                    && copied.contains(tableOf(row))
                    && !row.text(4).isEmpty()) {
                small.add(tableOf(row));
            }
        }
        return small;
    }

    /// Selects the name, the size, the columns, and the columns that can be written.
    private String tablesQuery(List<String> names) {
        return """
        SELECT name, pg_table_size(t.oid), string_agg(quote_ident(attname), ', ' ORDER BY attname),
            coalesce(string_agg(quote_ident(attname), ', ' ORDER BY attname) FILTER (WHERE coalesce(to_jsonb(a) ->> 'attgenerated', '') = ''), '')
        FROM (%s) AS t JOIN pg_attribute AS a ON attrelid = t.oid AND attnum > 0 AND NOT attisdropped
        WHERE NOT is_member AND name = ANY (%s) GROUP BY name, t.oid ORDER BY 2, 1
        """
                .formatted(CopiedTables.in(pair.scope()), CopyScope.array(names));
    }

    private static SmallTable tableOf(SqlRow row) {
        return new SmallTable(row.text(1), row.text(3), row.text(4));
    }

    /// The functions in the indexes and the constraints of a table can need the search path.
    private String beginning() {
        return "BEGIN; SELECT set_config('search_path', %s, true)"
                .formatted(SqlSession.literal(pair.scope().searchPath()));
    }

    private List<SmallTable> differing(List<SmallTable> tables)
            throws IOException, SqlFailure, InterruptedException {
        if (tables.isEmpty()) {
            return tables;
        }
        String query =
                IntStream.range(0, tables.size())
                        .mapToObj(i ->
                                "SELECT (%s), %d"
                                        .formatted(
                                                RelationReader.checksumQuery(
                                                        tables.get(i).name(),
                                                        tables.get(i).columns()),
                                                i))
                        .collect(Collectors.joining(" UNION ALL ", "", " ORDER BY 2"));
        SqlSession target = pair.target();
        try (var tasks = new CopyTasks<List<String>>()) {
            Future<List<String>> running = tasks.start(() -> checksums(target, query));
            List<String> expected = checksums(pair.source(), query);
            List<String> found = CopyTasks.resultOf(running);
            return IntStream.range(0, tables.size())
                    .filter(i -> !expected.get(i).equals(found.get(i)))
                    .mapToObj(tables::get)
                    .toList();
        }
    }

    private List<String> checksums(SqlSession session, String query) throws SqlFailure {
        session.execute(beginning());
        List<String> sums = session.column(query);
        session.execute("ROLLBACK");
        return sums;
    }

    private void replace(SmallTable table) throws IOException, SqlFailure {
        pair.target()
                .execute(
                        "%s; SELECT %s; DELETE FROM ONLY %s"
                                .formatted(beginning(), function(pair.scope()), table.name()));
        String copy = "COPY %s (%s) ".formatted(table.name(), table.writableColumns());
        pair.source().copyRows(copy + "TO STDOUT", pair.target(), copy + "FROM STDIN");
        pair.target().execute("COMMIT");
    }
}
