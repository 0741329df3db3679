package io.tamada.features.logical;

import io.tamada.features.api.Diagnosis;
import io.tamada.postgres.sql.SqlCursor;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What keeps logical replication from working, or what it is known to lose. Each query returns the
/// names of the objects. The comparisons find whatever else a copy lacks.
public enum CopyObstacle {
    TABLES_WITHOUT_IDENTITY(
            ObstacleScope.DATABASE,
            "UPDATE and DELETE would fail on tables without a replica identity",
            "add a primary key, or set REPLICA IDENTITY FULL",
            "SELECT name FROM (%s) AS t WHERE NOT has_identity AND NOT is_member AND relpersistence = 'p'"),
    GENERATED_IDENTITIES(
            ObstacleScope.DATABASE,
            "UPDATE and DELETE would fail on tables whose replica identity has a generated column",
            "choose another replica identity",
            """
            SELECT DISTINCT t.oid::regclass::text FROM (%s) AS t JOIN pg_attribute ON attrelid = t.oid
            WHERE attgenerated <> '' AND NOT attisdropped AND CASE relreplident
              WHEN 'f' THEN current_setting('server_version_num')::int >= 180000
              ELSE EXISTS (SELECT FROM pg_index WHERE indrelid = t.oid AND attnum = ANY (indkey)
                           AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END) END
            """),
    UNLOGGED_TABLES(
            ObstacleScope.DATABASE,
            "the rows of unlogged tables would be lost",
            "run ALTER TABLE ... SET LOGGED, drop the tables, or use --accept 'rows of table NAME in DATABASE' for each",
            "SELECT oid::regclass::text FROM (%s) AS t WHERE relpersistence = 'u' AND NOT is_member"),
    HASHED_ENUMS(
            ObstacleScope.DATABASE,
            "rows would belong to other partitions, because the hash of an enum value differs between clusters",
            "upgrade in place",
            """
            SELECT DISTINCT partrelid::regclass::text FROM pg_partitioned_table JOIN pg_opclass AS o ON o.oid = ANY (partclass)
            WHERE partstrat = 'h' AND opcintype = 'anyenum'::regtype
                AND EXISTS (SELECT FROM pg_partition_tree(partrelid) WHERE pg_relation_size(relid) > 0)
            """),
    LARGE_OBJECTS(
            ObstacleScope.DATABASE,
            "large objects would be lost",
            "upgrade in place, or use --accept 'large objects in DATABASE'",
            "SELECT oid::text FROM (SELECT oid FROM pg_largeobject_metadata LIMIT 5) AS t"),
    REPLICA_TRIGGERS(
            ObstacleScope.DATABASE,
            "triggers with ENABLE ALWAYS or ENABLE REPLICA would fire again in the new cluster",
            "run ALTER TABLE ... ENABLE TRIGGER for the time of the changeover",
            """
            SELECT format('%%I on %%s', tgname, t.oid::regclass) FROM (%s) AS t JOIN pg_trigger ON tgrelid = t.oid
            WHERE tgenabled IN ('A', 'R')
            """),
    EXTENSION_DATA(
            ObstacleScope.DATABASE,
            "the background workers of an extension would act on its rows in both clusters",
            "upgrade in place",
            """
            SELECT relation::regclass::text FROM pg_extension, unnest(extconfig, extcondition) AS u (relation, condition)
            WHERE strpos(current_setting('shared_preload_libraries'), extname) > 0 AND CASE WHEN (SELECT relkind FROM pg_class WHERE oid = relation) = 'r' THEN
              query_to_xml(format('SELECT 1 FROM %%s %%s LIMIT 1', relation::regclass, condition), true, true, '')::text <> '' END
            """),
    TEMPLATE_TABLES(
            ObstacleScope.TEMPLATE,
            "the tables in template1 would be lost",
            "move them to a database of their own",
            "SELECT name FROM (%s) AS t WHERE NOT is_member"),
    CLOSED_DATABASES(
            ObstacleScope.CLUSTER,
            "databases that accept no connections would be lost",
            "run ALTER DATABASE ... ALLOW_CONNECTIONS true, or drop them",
            "SELECT datname FROM pg_database WHERE NOT datallowconn AND datname NOT IN ('template0', 'template1')"),
    TABLESPACES(
            ObstacleScope.CLUSTER,
            "the new cluster would use the directories of the tablespaces",
            "move the data to the default tablespace, and drop the others",
            "SELECT spcname FROM pg_tablespace WHERE spcname NOT IN ('pg_default', 'pg_global')"),
    SUBSCRIPTIONS(
            ObstacleScope.CLUSTER,
            "subscriptions would not move to the new cluster",
            "drop them, and create them again after the changeover",
            "SELECT subname FROM pg_subscription"),
    LOGICAL_SLOTS(
            ObstacleScope.CLUSTER,
            "the consumers of logical slots would receive no more changes",
            "drop the slots, and set their consumers up again after the changeover",
            "SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'logical'"),
    GLOBAL_SETTINGS(
            ObstacleScope.CLUSTER,
            "the settings of ALTER ROLE ALL would be lost",
            "move them to the dynamic configuration",
            "SELECT split_part(unnest(setconfig), '=', 1) FROM pg_db_role_setting WHERE setrole = 0 AND setdatabase = 0");

    /// Where the query runs.
    public enum ObstacleScope {
        DATABASE,
        TEMPLATE,
        CLUSTER
    }

    private static final int MAX_NAMES = 1000;

    private final ObstacleScope scope;
    private final String consequence;
    private final String remedy;
    private final String query;

    CopyObstacle(ObstacleScope scope, String consequence, String remedy, String query) {
        this.scope = scope;
        this.consequence = consequence;
        this.remedy = remedy;
        this.query = query;
    }

    /// Returns the finding, or null if there is no such object whose loss has not been accepted.
    Diagnosis.@Nullable DoctorFinding find(
            SqlSession session, String database, AcceptedDifferences accepted) throws SqlFailure {
        List<String> names = new ArrayList<>();
        try (var cursor =
                new SqlCursor(session, query.formatted(CopiedTables.ALL) + " ORDER BY 1")) {
            for (var rows = cursor.fetch();
                    !rows.isEmpty() && names.size() <= MAX_NAMES;
                    rows = cursor.fetch()) {
                rows.stream()
                        .map(row -> row.text(1))
                        .filter(name -> !isAccepted(name, database, accepted))
                        .forEach(names::add);
            }
        }
        return names.isEmpty()
                ? null
                : new Diagnosis.DoctorFinding(
                        Diagnosis.Grade.FAIL,
                        scope == ObstacleScope.DATABASE ? "database " + database : "cluster",
                        consequence + ": " + abbreviated(names),
                        remedy.replace(" in DATABASE'", " in " + database + "'")
                                .replace("table NAME in ", "table " + names.getFirst() + " in "));
    }

    /// Returns the query that finds the objects among the tables that a copy covers.
    public String queryIn(CopyScope covered) {
        return query.formatted(CopiedTables.in(covered));
    }

    public String consequence() {
        return consequence;
    }

    /// The other obstacles would harm the source, or corrupt the copy.
    private boolean isAccepted(String name, String database, AcceptedDifferences accepted) {
        return switch (this) {
            case UNLOGGED_TABLES ->
                    accepted.has("rows of table %s in %s".formatted(name, database));
            case LARGE_OBJECTS -> accepted.has("large objects in " + database);
            default -> false;
        };
    }

    /// @param database the one to which the session is connected.
    public static List<Diagnosis.DoctorFinding> findAll(
            ObstacleScope scope, SqlSession session, String database, AcceptedDifferences accepted)
            throws SqlFailure {
        List<Diagnosis.DoctorFinding> findings = new ArrayList<>();
        for (CopyObstacle obstacle : values()) {
            Diagnosis.DoctorFinding finding =
                    obstacle.scope == scope ? obstacle.find(session, database, accepted) : null;
            if (finding != null) {
                findings.add(finding);
            }
        }
        return findings;
    }

    public static String abbreviated(Collection<String> names) {
        return names.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMES ? " and others" : "");
    }
}
