package io.tamada.features.imports.server;

import io.tamada.features.logical.CopyScope;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.util.List;

/// A view or a function that reads a table with the rights of its owner.
///
/// @param name with its kind, as in a sentence.
/// @param owner the OID of that role.
record OwnersCode(String name, String owner, boolean isMaterialized) {

    /// Returns the OIDs of the roles that own such code.
    static List<String> owners(SqlSession session) throws SqlFailure {
        return session.column(
                "SELECT relowner::text FROM pg_class WHERE relkind IN ('v', 'm') AND oid >= 16384 UNION SELECT proowner::text FROM pg_proc WHERE prosecdef AND oid >= 16384");
    }

    static List<OwnersCode> reading(SqlSession session, String table, CopyScope scope)
            throws SqlFailure {
        return session.rows(readers(scope), table).stream()
                .map(row -> new OwnersCode(row.text(1), row.text(2), row.isTrue(3)))
                .toList();
    }

    /// Follows the callers of a table up to the first one that has the rights of its owner. A view
    /// has them only for the relations that it names, and the body of a function is only text.
    private static String readers(CopyScope scope) {
        return """
        WITH RECURSIVE code AS (
          SELECT c.tableoid AS catalog, c.oid, relname AS name, relowner AS owner, CASE relkind WHEN 'm' THEN 'materialized view' ELSE 'view' END AS kind, c.oid::regclass::text AS label,
            coalesce(reloptions::text, '') !~* 'security_invoker=(t|on|y|1)' AS is_definer, '{}'::text[] AS words,
            ARRAY(SELECT refclassid || ' ' || refobjid FROM pg_rewrite AS r JOIN pg_depend ON (classid, objid) = (r.tableoid, r.oid) WHERE ev_class = c.oid AND refobjid <> c.oid) AS used
          FROM pg_class AS c WHERE relkind IN ('v', 'm') AND %s
          UNION ALL SELECT p.tableoid, p.oid, proname, proowner, 'function', p.oid::regprocedure::text, prosecdef,
            regexp_split_to_array(lower(CASE prosrc WHEN '' THEN pg_get_functiondef(p.oid) ELSE prosrc END COLLATE "default"), '\\W+'), '{}'
          FROM pg_proc AS p WHERE p.oid >= 16384 AND prokind IN ('f', 'p') AND pronamespace IN (SELECT oid FROM pg_namespace WHERE %s)
            AND NOT EXISTS (SELECT FROM pg_depend WHERE (classid, objid, deptype) = (p.tableoid, p.oid, 'e'))),
        readers AS (
          SELECT tableoid AS catalog, oid, relname AS name, true AS is_table, false AS has_owners_rights FROM pg_class WHERE oid = to_regclass(?)
          UNION SELECT code.catalog, code.oid, code.name, false, is_definer AND (kind <> 'view' OR is_table) FROM readers AS r JOIN code
            ON NOT has_owners_rights AND (r.catalog || ' ' || r.oid = ANY (used) OR cardinality(words) > 0 AND words @> array_remove(regexp_split_to_array(lower(r.name::text) COLLATE "default", '\\W+'), '')))
        SELECT DISTINCT format('the %%s %%s', kind, label), owner::text, kind = 'materialized view' FROM readers JOIN code USING (catalog, oid) WHERE has_owners_rights ORDER BY 1 LIMIT 100
        """
                .formatted(scope.relations(), scope.schemas());
    }
}
