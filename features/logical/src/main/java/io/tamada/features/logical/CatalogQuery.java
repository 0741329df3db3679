package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the query that describes all objects of a server in a form that does not depend on OIDs
/// or on its version. Each row has a sort key, the name of an object, the part of it, a JSON object
/// with the values, and the OID. A long row is followed by rows with an empty text instead of the
/// object, so that a batch of rows has a limited size.

final class CatalogQuery {

    /// Temporary objects, TOAST tables, and the objects of the copy itself are not compared.
    private static final String EXCLUDED =
            "(^| )(pg_temp(_[0-9]+)?|pg_toast(_temp_[0-9]+)?|tamada_changeover)([.]|$)";

    /// Selects what an import does not create: the schema `public`, invalid indexes, and the
    /// members of extensions with their parts.
    private static final String GIVEN_OBJECTS =
            """
            WITH RECURSIVE members AS (
              SELECT classid, objid FROM pg_depend WHERE deptype = 'e'
              UNION SELECT d.classid, d.objid FROM pg_depend AS d JOIN members AS m ON (refclassid, refobjid) = (m.classid, m.objid) WHERE deptype IN ('a', 'i')),
            given AS (TABLE members UNION ALL SELECT tableoid, oid FROM pg_namespace WHERE nspname = 'public'
              UNION ALL SELECT c.tableoid, c.oid FROM pg_class AS c JOIN pg_index ON indexrelid = c.oid WHERE relkind = 'i' AND NOT indisvalid)
            """;

    /// Before this version, the OID of a catalog's row is a system column.
    private static final int FIRST_WITH_VISIBLE_OIDS = 12;

    private static final String COLUMNS =
            """
            SELECT relname, attname, atttypid::regtype::text FROM pg_class AS c JOIN pg_attribute ON attrelid = c.oid
            WHERE c.oid < 16384 AND relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r' AND (attnum > 0 OR attname = 'oid') ORDER BY 1, attnum
            """;

    /// Lists the columns that refer to the OIDs of a catalog. The target has at least version 14.
    private static final String REFERENCES =
            "SELECT fktable || '.' || fkcols[1], pktable::text FROM pg_get_catalog_foreign_keys() WHERE pkcols = '{oid}'";

    /// The arguments of `acldefault`, which gives the privileges of an object whose list is NULL.
    private static final Map<String, String> DEFAULT_PRIVILEGES =
            Map.of(
                    "relacl", "CASE x.relkind WHEN 'S' THEN 's' ELSE 'r' END::\"char\", x.relowner",
                    "proacl", "'f', x.proowner",
                    "typacl", "'T', x.typowner",
                    "nspacl", "'n', x.nspowner",
                    "lanacl", "'l', x.lanowner",
                    "datacl", "'d', x.datdba",
                    "fdwacl", "'F', x.fdwowner",
                    "srvacl", "'S', x.srvowner");

    /// A database with the encoding `SQL_ASCII` can have any bytes in its texts, but the driver
    /// accepts only UTF-8. Such a value is marked, and each of its bytes becomes a character.
    private static final String READABLE_VALUE =
            """
            CASE WHEN getdatabaseencoding() <> 'SQL_ASCII' THEN value
                WHEN value COLLATE "C" ~ '^(?:[\\x01-\\x7f]|[\\xc2-\\xdf][\\x80-\\xbf]|[\\xe0-\\xef][\\x80-\\xbf]{2}|[\\xf0-\\xf4][\\x80-\\xbf]{3})*$' THEN value
                ELSE '{"encoding of a text": "not UTF-8", ' || convert_from(convert(convert_to(substr(value, 2), 'SQL_ASCII'), 'LATIN1', 'UTF8'), 'SQL_ASCII') END\
            """;

    private static final int BYTES_PER_ROW = 8 << 10;

    /// An application chooses the length of its definitions. A longer one is compared by its hash.
    private static final int MAX_VALUE_BYTES = 2 << 20;

    static final int FIRST_WITH_MAINTAIN = 17;

    private record CatalogColumn(String name, String type, @Nullable String refersTo) {}

    private final Map<String, List<CatalogColumn>> source;
    private final Map<String, List<CatalogColumn>> target;
    private final int major;
    private final String ownRoles;
    private final CopyScope scope;

    /// Matches the names of the objects that are not compared.
    private final String excluded;

    /// @param ownRoles the roles that each side has for itself, as a list for SQL.
    CatalogQuery(SqlSession source, SqlSession target, String ownRoles, CopyScope scope)
            throws SqlFailure {
        this.scope = scope;
        this.excluded = scope.isForeign() ? excludedFromImport(source, scope) : EXCLUDED;
        Map<String, String> references = new HashMap<>();
        target.rows(REFERENCES).forEach(row -> references.put(row.text(1), row.text(2)));
        this.source = columns(source, references);
        this.target = columns(target, references);
        this.major = CopiedTables.major(source);
        this.ownRoles =
                "(SELECT rolname FROM pg_roles WHERE rolname IN %s OR %s)"
                        .formatted(ownRoles, SubscriberRole.IS_SUBSCRIBER);
    }

    private static String excludedFromImport(SqlSession source, CopyScope scope) throws SqlFailure {
        var pattern = new StringBuilder(EXCLUDED + "|(^|[ .])" + CopyScope.IMPORT_PREFIX);
        for (String schema :
                source.column(
                        "SELECT quote_ident(unnest(%s))"
                                .formatted(CopyScope.array(scope.omittedSchemas())))) {
            pattern.append("|(^| )%s([.]|$)".formatted(schema.replaceAll("\\p{Punct}", "\\\\$0")));
        }
        return pattern.toString();
    }

    private static Map<String, List<CatalogColumn>> columns(
            SqlSession session, Map<String, String> references) throws SqlFailure {
        Map<String, List<CatalogColumn>> catalogs = new TreeMap<>();
        for (SqlRow row : session.rows(COLUMNS)) {
            catalogs.computeIfAbsent(row.text(1), _ -> new ArrayList<>())
                    .add(
                            new CatalogColumn(
                                    row.text(2),
                                    row.text(3),
                                    references.get(row.text(1) + "." + row.text(2))));
        }
        return catalogs;
    }

    List<CatalogRule> databaseRules() {
        return scope.isForeign() ? CatalogRule.ofImport(major) : CatalogRule.ofDatabase(major);
    }

    List<CatalogRule> clusterRules() {
        return CatalogRule.ofCluster(ownRoles);
    }

    /// Returns the catalogs of the source for which there is no rule.
    List<String> unknownCatalogs() {
        if (scope.isForeign()) {
            return List.of();
        }
        Set<String> known = new HashSet<>(CatalogRule.DERIVED);
        // Large objects are an obstacle of their own.
        known.add("pg_largeobject_metadata");
        databaseRules().forEach(rule -> known.add(rule.catalog()));
        clusterRules().forEach(rule -> known.add(rule.catalog()));
        return source.keySet().stream().filter(name -> !known.contains(name)).toList();
    }

    /// Returns a query whose result changes with every change of a definition in the database.
    String fingerprint() {
        return Stream.concat(
                        databaseRules().stream().map(CatalogRule::catalog),
                        Stream.concat(Stream.of("pg_attrdef"), unknownCatalogs().stream()))
                .filter(name -> source.containsKey(name) && target.containsKey(name))
                .distinct()
                .map("SELECT xmin FROM %s"::formatted)
                .collect(
                        Collectors.joining(
                                " UNION ALL ",
                                "SELECT count(*) || ' ' || sum(xmin::text::bigint) FROM (",
                                ") AS t"));
    }

    String forSource(List<CatalogRule> rules) {
        return query(rules, source, major < FIRST_WITH_VISIBLE_OIDS);
    }

    String forTarget(List<CatalogRule> rules) {
        return query(rules, target, /* hidesOids= */ false);
    }

    private String query(
            List<CatalogRule> rules, Map<String, List<CatalogColumn>> side, boolean hidesOids) {
        return (scope.isForeign() ? GIVEN_OBJECTS : "")
                + """
                SELECT key, name, part, CASE WHEN padding = 0 THEN %s ELSE '' END AS json, id
                FROM (SELECT *, generate_series(0, octet_length(value) / %d) AS padding FROM (
                    SELECT hashtextextended(regexp_replace(name || part, '%s', '\\1', 'g') COLLATE "C", 0) AS key, name, part, id,
                        CASE WHEN octet_length(value) > %d THEN json_build_object('long definition', hashtextextended(value COLLATE "C", 0))::text
                            ELSE value END COLLATE "C" AS value
                    FROM (%s) AS t ORDER BY key, value) AS t) AS t
                ORDER BY key, value
                """
                        .formatted(
                                READABLE_VALUE,
                                BYTES_PER_ROW,
                                ObjectSpelling.VARIATIONS,
                                MAX_VALUE_BYTES,
                                rules.stream()
                                        .filter(it -> source.containsKey(it.catalog()))
                                        .filter(it -> side.containsKey(it.catalog()))
                                        .map(rule ->
                                                select(
                                                        rule,
                                                        Objects.requireNonNull(
                                                                side.get(rule.catalog())),
                                                        hidesOids))
                                        .collect(Collectors.joining(" UNION ALL ")));
    }

    /// Compares the columns that the source has. One that the target lacks counts as NULL there.
    private String select(CatalogRule rule, List<CatalogColumn> present, boolean hidesOids) {
        Set<String> names = present.stream().map(CatalogColumn::name).collect(Collectors.toSet());
        String values =
                source.getOrDefault(rule.catalog(), List.of()).stream()
                        .filter(it ->
                                !it.name().matches(rule.omitted()) && names.contains(it.name()))
                        .map(it -> "'%s', %s".formatted(it.name(), value(it)))
                        .collect(Collectors.joining(", "));
        return """
        SELECT o.name, (%s)::text COLLATE "C" AS part, jsonb_strip_nulls(jsonb_build_object(%s) || jsonb_build_object(%s))::text AS value, o.id
        FROM (SELECT tableoid, %s FROM %s AS x WHERE %s OFFSET 0) AS x, LATERAL (
            SELECT (type || ' ' || identity) COLLATE "C" AS name, id::oid
            FROM (VALUES (%s)) AS v (class, id), pg_identify_object(class::regclass, id, 0) WHERE identity !~ %s AND %s OFFSET 0) AS o
        """
                .formatted(
                        rule.part(),
                        values,
                        rule.aspects(),
                        hidesOids && names.contains("oid") ? "oid, *" : "*",
                        rule.catalog(),
                        rule.condition(),
                        rule.object(),
                        SqlSession.literal(excluded),
                        scope.isForeign()
                                ? "(class::regclass::oid, id::oid) NOT IN (TABLE given)"
                                : "true");
    }

    private String value(CatalogColumn column) {
        String value = "x." + column.name();
        String identity = "(pg_identify_object('%s'::regclass, nullif(%s::oid, 0), 0)).identity";
        if (column.type().equals("aclitem[]")) {
            return privileges(column.name());
        } else if (column.refersTo() != null) {
            return column.type().matches("oidvector|oid\\[]")
                    ? "ARRAY(SELECT %s FROM unnest(%s) AS e)"
                            .formatted(identity.formatted(column.refersTo(), "e"), value)
                    : identity.formatted(column.refersTo(), value);
        } else if (column.name().matches("setconfig|proconfig")) {
            // A dump quotes the elements of a list in its own way.
            return "ARRAY(SELECT translate(e, '\"'' ', '') COLLATE \"C\" FROM unnest(%s) AS e WHERE e !~ '%s[0-9a-f]+$' ORDER BY 1)"
                    .formatted(value, CopyScope.IMPORT_PREFIX);
        } else if (column.name().matches(".*options|evttags")) {
            // Since 15.20, the server keeps a version number among the options of a column.
            return "ARRAY(SELECT e COLLATE \"C\" FROM unnest(%s) AS e WHERE e !~ '^pg_attver=' ORDER BY 1)"
                    .formatted(value);
        }
        return value;
    }

    private String privileges(String column) {
        String standard = DEFAULT_PRIVILEGES.get(column);
        String list =
                standard == null
                        ? "x." + column
                        : "coalesce(x.%s, acldefault(%s))".formatted(column, standard);
        return """
        ARRAY(SELECT row(grantee::regrole, grantor::regrole, privilege_type, is_grantable)::text COLLATE "C"
            FROM aclexplode(CASE WHEN cardinality(%s) > 0 THEN %1$s END)
            WHERE pg_get_userbyid(grantee) NOT IN %s AND (%b OR privilege_type <> 'MAINTAIN') ORDER BY 1)\
        """
                .formatted(list, ownRoles, major >= FIRST_WITH_MAINTAIN);
    }
}
