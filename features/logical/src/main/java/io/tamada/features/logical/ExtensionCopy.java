package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies what a dump omits about extensions: their versions, their owners, and the tables that
/// were added to them after their installation.

public record ExtensionCopy(DatabasePair pair) {

    private static final Logger LOG = LoggerFactory.getLogger(ExtensionCopy.class);

    private static final String OWNERS =
            """
            SELECT upper(replace(type, 'composite ', '')) || ' ' || identity, coalesce(
                CASE classid::regclass::text
                    WHEN 'pg_class' THEN (SELECT relowner FROM pg_class WHERE oid = objid)
                    WHEN 'pg_proc' THEN (SELECT proowner FROM pg_proc WHERE oid = objid)
                    WHEN 'pg_type' THEN (SELECT typowner FROM pg_type WHERE oid = objid) END,
                (SELECT refobjid FROM pg_shdepend AS s WHERE (s.classid, s.objid, s.deptype) = (d.classid, d.objid, 'o')
                    AND dbid = (SELECT oid FROM pg_database WHERE datname = current_database())), 10)::regrole::text
            FROM pg_depend AS d, pg_identify_object(classid, objid, 0)
            WHERE deptype = 'e' AND objid >= 16384 AND type NOT IN ('cast', 'access method', 'transform', 'text search parser', 'text search template')
                AND NOT EXISTS (SELECT FROM pg_depend AS i WHERE (i.classid, i.objid, i.deptype) = (d.classid, d.objid, 'i'))
            """;

    /// PostgreSQL has no statement that changes the owner of an extension.
    ///
    /// @param extension a literal with its name.
    /// @param owner a literal with the quoted name of a role.
    public static String newOwner(String extension, String owner) {
        return """
        BEGIN;
        UPDATE pg_extension SET extowner = %2$s::regrole WHERE extname = %1$s;
        DELETE FROM pg_shdepend USING pg_extension AS e, pg_database AS d
        WHERE (dbid, classid, objid, deptype) = (d.oid, e.tableoid, e.oid, 'o') AND extname = %1$s AND datname = current_database();
        INSERT INTO pg_shdepend SELECT d.oid, e.tableoid, e.oid, 0, 'pg_authid'::regclass, extowner, 'o' FROM pg_extension AS e, pg_database AS d
        WHERE extname = %1$s AND datname = current_database() AND extowner <> 10;
        COMMIT
        """
                .formatted(extension, owner);
    }

    private static final String MEMBER_RELATIONS =
            "SELECT c.oid::regclass::text FROM pg_class AS c JOIN pg_depend ON classid = c.tableoid AND objid = c.oid WHERE deptype = 'e' AND relkind IN ('r', 'p', 'S') ORDER BY relkind = 'S' DESC, c.oid";

    /// Returns the statements for one table or sequence. Those with a rank below 10 have to run
    /// before other tables are created.
    private static final String DEFINITION =
            """
            WITH c AS (SELECT *, oid::regclass AS name, CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END AS kind FROM pg_class WHERE oid = ?::regclass),
            a AS (SELECT name, pg_attribute.*, pg_get_expr(adbin, adrelid) AS value FROM c JOIN pg_attribute ON attrelid = c.oid
                LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum) WHERE attnum > 0 AND NOT attisdropped AND relkind <> 'S'),
            s AS (SELECT seqrelid, seqtypid, deptype, refobjid, refobjsubid, format('INCREMENT %s MINVALUE %s MAXVALUE %s START %s CACHE %s %sCYCLE',
                    seqincrement, seqmin, seqmax, seqstart, seqcache, CASE WHEN NOT seqcycle THEN 'NO ' END) AS options
                FROM pg_sequence LEFT JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = seqrelid AND refobjsubid > 0)
            SELECT 0, format('CREATE SEQUENCE %s AS %s %s', name, seqtypid::regtype, options) FROM c JOIN s ON seqrelid = c.oid WHERE deptype IS DISTINCT FROM 'i'
            UNION ALL SELECT 1, format('CREATE %s TABLE %s (%s) %s %s', CASE relpersistence WHEN 'u' THEN 'UNLOGGED' END, name,
                (SELECT string_agg(concat_ws(' ', quote_ident(attname), format_type(atttypid, atttypmod), 'COLLATE ' || nullif(attcollation, 0)::regcollation,
                    CASE WHEN attnotnull THEN 'NOT NULL' END, CASE attgenerated WHEN 's' THEN format('GENERATED ALWAYS AS (%s) STORED', value) END), ', ' ORDER BY attnum) FROM a),
                'PARTITION BY ' || pg_get_partkeydef(c.oid), 'WITH (' || array_to_string(reloptions, ', ') || ')') FROM c WHERE relkind <> 'S'
            UNION ALL SELECT 2, format('ALTER TABLE %s OWNER TO %s', name, relowner::regrole) FROM c WHERE c.oid NOT IN (SELECT seqrelid FROM s WHERE deptype = 'i')
            UNION ALL SELECT CASE WHEN contype IN ('p', 'u') THEN 3 ELSE 12 END, format('ALTER TABLE %s ADD CONSTRAINT %I %s', name, conname, pg_get_constraintdef(k.oid))
                FROM c JOIN pg_constraint AS k ON conrelid = c.oid WHERE contype IN ('p', 'u', 'c', 'f', 'x') AND conparentid = 0
            UNION ALL SELECT 4, pg_get_indexdef(indexrelid) FROM c JOIN pg_index ON indrelid = c.oid
                WHERE NOT EXISTS (SELECT FROM pg_constraint WHERE conindid = indexrelid AND contype <> 'f')
            UNION ALL SELECT 10, format('ALTER TABLE ONLY %s ALTER %I SET DEFAULT %s', name, attname, value) FROM a WHERE value IS NOT NULL AND attgenerated = ''
            UNION ALL SELECT 11, CASE deptype WHEN 'a' THEN format('ALTER SEQUENCE %s OWNED BY %s.%I', seqrelid::regclass, name, attname)
                ELSE format('ALTER TABLE %s ALTER %I ADD GENERATED %s AS IDENTITY (SEQUENCE NAME %s %s)', name, attname,
                    CASE attidentity WHEN 'a' THEN 'ALWAYS' ELSE 'BY DEFAULT' END, seqrelid::regclass, options) END
                FROM a JOIN s ON (refobjid, refobjsubid) = (attrelid, attnum)
            UNION ALL SELECT 13, pg_get_triggerdef(t.oid) FROM c JOIN pg_trigger AS t ON tgrelid = c.oid WHERE NOT tgisinternal
            UNION ALL SELECT 13, format('ALTER TABLE %s REPLICA IDENTITY FULL', name) FROM c WHERE relreplident = 'f'
            UNION ALL SELECT 13, format('ALTER TABLE %s ENABLE ROW LEVEL SECURITY', name) FROM c WHERE relrowsecurity
            UNION ALL SELECT 13, format('COMMENT ON %s %s%s IS %L', CASE objsubid WHEN 0 THEN kind ELSE 'COLUMN' END, c.name, '.' || quote_ident(attname), description)
                FROM c JOIN pg_description ON classoid = 'pg_class'::regclass AND objoid = c.oid LEFT JOIN a ON attnum = objsubid
            UNION ALL SELECT 14, format('GRANT %s ON %s %s TO %s %s', privilege_type, kind, name, coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'),
                CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END) FROM c, aclexplode(relacl) WHERE grantee <> relowner
            UNION ALL SELECT 15, format('ALTER EXTENSION %I ADD %s %s', extname, kind, name)
                FROM c JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e' JOIN pg_extension AS e ON e.oid = refobjid
            """;

    private static final int FIRST_LATE_RANK = 10;

    /// @param creation the statements that create the tables.
    /// @param completion the statements that may refer to any other object.
    record AddedTables(String creation, String completion) {}

    /// Returns the statement that installs an extension, in the source's version if the target has
    /// that version.
    String creation(String oid) throws IOException, SqlFailure {
        SqlRow extension =
                pair.source()
                        .row(
                                "SELECT extname, extversion, extnamespace::regnamespace::text FROM pg_extension WHERE oid = ?::oid",
                                oid);
        boolean isAvailable =
                !pair.target()
                        .rows(
                                "SELECT FROM pg_available_extension_versions WHERE name = ? AND version = ?",
                                extension.text(1),
                                extension.text(2))
                        .isEmpty();
        return "CREATE EXTENSION IF NOT EXISTS %s SCHEMA %s %s;"
                .formatted(
                        SqlSession.identifier(extension.text(1)),
                        extension.text(3),
                        isAvailable ? "VERSION " + SqlSession.literal(extension.text(2)) : "");
    }

    void restoreOwners() throws IOException, SqlFailure {
        String extensions =
                "SELECT extname, extowner::regrole::text FROM pg_extension WHERE oid >= 16384";
        for (SqlRow row : withOtherOwner(extensions)) {
            pair.target()
                    .execute(
                            newOwner(
                                    SqlSession.literal(row.text(1)),
                                    SqlSession.literal(row.text(2))));
        }
        for (SqlRow row : withOtherOwner(OWNERS)) {
            try {
                pair.target()
                        .execute(
                                "ALTER %s OWNER TO %s"
                                        .formatted(
                                                row.text(1)
                                                        .replaceFirst(
                                                                "^FOREIGN-DATA", "FOREIGN DATA"),
                                                row.text(2)));
            } catch (SqlFailure failure) {
                // The comparison reports the owner.
                LOG.debug(
                        "The owner of {} cannot be changed: {}", row.text(1), failure.getMessage());
            }
        }
    }

    /// Returns the source's rows for the objects that the target has with another owner.
    private List<SqlRow> withOtherOwner(String query) throws IOException, SqlFailure {
        Map<String, String> owners = new HashMap<>();
        pair.target().rows(query).forEach(row -> owners.put(row.text(1), row.text(2)));
        return pair.source().rows(query).stream()
                .filter(row -> !row.text(2).equals(owners.getOrDefault(row.text(1), row.text(2))))
                .toList();
    }

    /// Returns the statements for the tables and sequences that the installation has not created.
    AddedTables addedTables() throws IOException, SqlFailure {
        Predicate<String> isPresent = ObjectSpelling.among(pair.target().column(MEMBER_RELATIONS));
        List<SqlRow> statements = new ArrayList<>();
        for (String relation : pair.source().column(MEMBER_RELATIONS)) {
            if (!isPresent.test(relation)) {
                statements.addAll(pair.source().rows(DEFINITION, relation));
            }
        }
        Map<Boolean, String> scripts =
                statements.stream()
                        .sorted(Comparator.comparingLong(row -> row.number(1)))
                        .collect(
                                Collectors.partitioningBy(
                                        row -> row.number(1) < FIRST_LATE_RANK,
                                        Collectors.mapping(
                                                row -> row.text(2) + ";\n", Collectors.joining())));
        return new AddedTables(scripts.getOrDefault(true, ""), scripts.getOrDefault(false, ""));
    }

    /// Updates the extensions of a finished copy to the default versions of its server. One that
    /// cannot be updated keeps working in its present version.
    public static void update(SqlSession target) throws SqlFailure {
        for (String extension :
                target.column(
                        "SELECT name FROM pg_available_extensions WHERE installed_version <> default_version")) {
            try {
                target.execute(
                        "BEGIN; SET LOCAL lock_timeout = '1s'; %s; COMMIT"
                                .formatted(ExtensionScripts.update(extension)));
            } catch (SqlFailure failure) {
                target.execute("ROLLBACK");
                LOG.warn("The extension {} keeps its version: {}", extension, failure.getMessage());
            }
        }
    }
}
