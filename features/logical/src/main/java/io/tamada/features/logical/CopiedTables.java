package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/// Finds the tables whose rows a copy has to have.

public final class CopiedTables {

    /// Selects these tables from `pg_class`.
    static final String ALL =
            """
            SELECT c.oid, relnamespace, relowner, relacl, relpersistence, relreplident, relforcerowsecurity, c.oid::regclass::text AS name,
                EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e') AS is_member,
                relreplident = 'f' OR EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid AND indimmediate
                    AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END) AS has_identity
            FROM pg_class AS c WHERE relkind = 'r' AND relpersistence <> 't' AND c.oid >= 16384
                AND relnamespace::regnamespace::text NOT IN ('information_schema', 'tamada_changeover')
            """;

    /// A published table without a replica identity would reject `UPDATE` and `DELETE`. The
    /// operator cannot change a table of an extension, so such a table is only compared.
    private static final String IS_PUBLISHABLE =
            "relpersistence = 'p' AND (has_identity OR NOT is_member)";

    private CopiedTables() {}

    /// Returns the query for the tables that the copy covers.
    public static String in(CopyScope scope) {
        return ALL + " AND " + scope.relations();
    }

    /// An import leaves some tables out of its publication, and removes others from it later.
    private static String isPublished(CopyScope scope) {
        return scope.isForeign()
                ? "oid IN (SELECT prrelid FROM pg_publication_rel JOIN pg_publication AS p ON p.oid = prpubid WHERE pubname = '%s')"
                        .formatted(scope.name())
                : IS_PUBLISHABLE;
    }

    public static int major(SqlSession session) throws SqlFailure {
        return (int)
                session.row("SELECT current_setting('server_version_num')::int / 10000").number(1);
    }

    static List<String> where(SqlSession session, String condition) throws SqlFailure {
        return session.column(
                "SELECT name FROM (%s) AS t WHERE %s ORDER BY 1".formatted(ALL, condition));
    }

    /// Returns the OIDs that the source's tables have in the target, separated by commas. The names
    /// of all tables of a large database would not fit into the heap.
    static String targetOids(DatabasePair pair, String condition) throws IOException, SqlFailure {
        var oids = new StringJoiner(",");
        try (var batches = new RelationBatches(pair, ALL, condition)) {
            for (var batch = batches.nextOids(); !batch.isEmpty(); batch = batches.nextOids()) {
                oids.add(String.join(",", batch));
            }
        }
        return oids.toString();
    }

    /// Returns the tables that logical replication copies if the target has them.
    static RelationBatches publishable(DatabasePair pair) throws IOException, SqlFailure {
        return new RelationBatches(pair, in(pair.scope()), isPublished(pair.scope()));
    }

    /// Returns the tables that logical replication does not copy.
    static List<String> unpublished(DatabasePair pair) throws IOException, SqlFailure {
        List<String> tables =
                new ArrayList<>(
                        pair.source()
                                .column(
                                        "SELECT name FROM (%s) AS t WHERE NOT (%s) ORDER BY 1"
                                                .formatted(
                                                        in(pair.scope()),
                                                        isPublished(pair.scope()))));
        try (RelationBatches batches = publishable(pair)) {
            for (var names = batches.nextMissing();
                    !names.isEmpty();
                    names = batches.nextMissing()) {
                tables.addAll(names);
            }
        }
        return tables;
    }
}
