package io.tamada.features.logical;

import io.tamada.postgres.pooler.PoolerRole;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Says how the rows of one system catalog are compared. Every column takes part unless the rule
/// omits it, so a column that a later version adds is compared too. In the SQL of a rule, `x` is
/// the row of the catalog.
///
/// @param object the class and the OID of the object to which a row belongs.
/// @param part tells the rows of one object apart, and names them in a message.
/// @param condition selects the rows.
/// @param omitted matches the columns that describe storage or statistics, or that an aspect
///     replaces.
/// @param aspects further values by their names, as arguments of `jsonb_build_object`. A name that
///     ends with "expression" has a query as its value, and one that ends with "statement" has a
///     statement that replaces the object. The spelling of an "ICU locale" does not matter.

record CatalogRule(
        String catalog,
        String object,
        String part,
        String condition,
        String omitted,
        String aspects) {

    /// These catalogs are derived from others, or are examined through others.
    static final Set<String> DERIVED =
            Set.of(
                    "pg_attrdef",
                    "pg_init_privs",
                    "pg_largeobject",
                    "pg_replication_origin",
                    "pg_shdepend",
                    "pg_statistic",
                    "pg_statistic_ext_data",
                    "pg_subscription_rel");

    /// Returns the rule for a catalog whose rows are objects.
    private static CatalogRule of(String catalog) {
        return new CatalogRule(
                catalog, "'%s', x.oid".formatted(catalog), "''", "x.oid >= 16384", "oid", "");
    }

    /// Returns the rule for a catalog whose rows belong to the objects of another one.
    private static CatalogRule partOf(String parent, String catalog, String column, String part) {
        return new CatalogRule(
                catalog,
                "'%s', x.%s".formatted(parent, column),
                part,
                "x.%s >= 16384".formatted(column),
                "oid|" + column,
                "");
    }

    /// Returns the rule for a catalog that attaches a text to objects of any class.
    private static CatalogRule note(String catalog, String part) {
        return new CatalogRule(
                catalog,
                "x.classoid, x.objoid",
                part,
                "x.objoid >= 16384",
                "classoid|objoid|objsubid",
                "");
    }

    private CatalogRule only(String more) {
        return where(condition + " AND " + more);
    }

    private CatalogRule where(String other) {
        return new CatalogRule(catalog, object, part, other, omitted, aspects);
    }

    private CatalogRule without(String columns) {
        return new CatalogRule(catalog, object, part, condition, omitted + "|" + columns, aspects);
    }

    private CatalogRule with(String values) {
        return new CatalogRule(catalog, object, part, condition, omitted, values);
    }

    /// A query over a table that contains a stored expression; NULL if there is none.
    private static String query(String expression, String table) {
        return "'SELECT (' || pg_get_expr(%s, %s) || ') AS e FROM ONLY ' || %2$s::regclass"
                .formatted(expression, table);
    }

    private static String columnNames(String numbers, String table) {
        return "ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = %s AND attnum = ANY (%s) ORDER BY 1)"
                .formatted(table, numbers);
    }

    /// Returns the rules for the objects inside a database.
    ///
    /// @param major the version of the source.
    static List<CatalogRule> ofDatabase(int major) {
        List<CatalogRule> rules = ofUsers(major);
        Collections.addAll(
                rules,
                modified(of("pg_proc"), "x.oid", "x.proacl IS NULL"),
                modified(of("pg_ts_dict"), "x.oid", "true"),
                modified(
                        partOf("pg_ts_config", "pg_ts_config_map", "mapcfg", ""),
                        "x.mapcfg",
                        "true"),
                builtIn("pg_proc", "proacl", "acldefault('f', x.proowner)", "pronamespace"),
                // The initial privileges in information_schema are not recorded.
                builtIn(
                        "pg_class",
                        "relacl",
                        "acldefault('r', x.relowner) || CASE WHEN x.relnamespace <> 'pg_catalog'::regnamespace THEN ARRAY[makeaclitem(0, x.relowner, 'SELECT', false)] END",
                        "relnamespace"),
                builtIn("pg_namespace", "nspacl", "acldefault('n', x.nspowner)", "oid"));
        return rules;
    }

    /// Returns the rules for the objects that an import copies, without their owners and
    /// privileges. The import compares separately which policies apply to whom.
    static List<CatalogRule> ofImport(int major) {
        // The additional columns of version 11 repeat others or contain statistics, and later
        // versions have more kinds of those.
        String omitted =
                ".*owner|.*acl|reltablespace|relforcerowsecurity"
                        + (major < 12
                                ? "|consrc|protransform|relam|stxndistinct|stxdependencies|stxkind"
                                : "");
        return ofUsers(major).stream()
                .filter(rule ->
                        !rule.catalog()
                                .matches(
                                        "pg_(default_acl|publication.*|user_mapping|event_trigger|extension|seclabel|database)"))
                .map(rule ->
                        rule.catalog().equals("pg_policy") ? policies("x.polroles = '{0}'") : rule)
                .map(rule -> rule.without(omitted))
                .toList();
    }

    private static List<CatalogRule> ofUsers(int major) {
        List<CatalogRule> rules = new ArrayList<>(ofRelations(major));
        rules.addAll(ofTypesAndFunctions(major));
        Stream.of(
                        "pg_am",
                        "pg_amop",
                        "pg_amproc",
                        "pg_conversion",
                        "pg_default_acl",
                        "pg_foreign_data_wrapper",
                        "pg_foreign_server",
                        "pg_language",
                        "pg_opclass",
                        "pg_operator",
                        "pg_opfamily",
                        "pg_publication",
                        "pg_publication_namespace",
                        "pg_transform",
                        "pg_ts_config",
                        "pg_ts_dict",
                        "pg_ts_parser",
                        "pg_ts_template",
                        "pg_user_mapping")
                .map(CatalogRule::of)
                .forEach(rules::add);
        String column =
                "coalesce(' of column ' || (SELECT attname FROM pg_attribute WHERE attrelid = x.objoid AND attnum = x.objsubid AND attnum > 0), '')";
        Collections.addAll(
                rules,
                of("pg_namespace").where("(x.oid >= 16384 OR x.nspname = 'public')"),
                of("pg_event_trigger").only("x.evtname !~ '^tamada_changeover_'"),
                of("pg_extension"),
                of("pg_collation")
                        .only("x.collnamespace <> 'pg_catalog'::regnamespace")
                        .without(
                                "collversion|collencoding|collcollate|collctype|colliculocale|colllocale")
                        .with(
                                "CASE x.collprovider WHEN 'i' THEN 'ICU locale' ELSE 'locale' END, coalesce(to_jsonb(x) ->> 'colllocale', to_jsonb(x) ->> 'colliculocale', x.collcollate::text), 'ctype', CASE x.collprovider WHEN 'c' THEN x.collctype::text END"),
                partOf(
                        "pg_ts_config",
                        "pg_ts_config_map",
                        "mapcfg",
                        "format('mapping %s.%s', x.maptokentype, x.mapseqno)"),
                note("pg_description", "'comment' || " + column)
                        .where("(x.objoid >= 16384 OR x.objoid = to_regnamespace('public'))")
                        // The comment of an extension comes from its control file.
                        .only(
                                "x.classoid NOT IN ('pg_extension'::regclass, 'pg_largeobject'::regclass)"),
                note("pg_seclabel", "'security label of ' || x.provider || " + column),
                new CatalogRule(
                        "pg_depend",
                        "x.classid, x.objid",
                        "CASE x.deptype WHEN 'e' THEN 'membership in ' ELSE 'dependency on ' END || (pg_identify_object(x.refclassid, x.refobjid, x.refobjsubid)).identity",
                        """
                        x.objid >= 16384 AND CASE
                            WHEN x.classid = 'pg_type'::regclass THEN x.deptype = 'e' AND NOT EXISTS (
                                SELECT FROM pg_depend WHERE classid = x.classid AND objid = x.objid AND deptype = 'i')
                            WHEN x.deptype IN ('e', 'x') THEN true
                            ELSE x.classid = 'pg_class'::regclass AND x.refobjsubid > 0 AND x.objid IN (SELECT seqrelid FROM pg_sequence) END\
                        """,
                        ".*",
                        ""),
                // The databases that initdb creates matter only if they have tables.
                new CatalogRule(
                        "pg_database",
                        "'pg_database', x.oid",
                        "'encoding or locale'",
                        """
                        x.datname = current_database() AND (x.datname NOT IN ('postgres', 'template1') OR EXISTS (
                            SELECT FROM pg_tables WHERE schemaname !~ '^(pg_|information_schema$|tamada_)'))\
                        """,
                        ".*",
                        """
                        'encoding', x.encoding, 'locale', lower(translate(x.datcollate || ' ' || x.datctype, '-', '')),
                        'provider', coalesce(to_jsonb(x) ->> 'datlocprovider', 'c'), 'rules', to_jsonb(x) ->> 'daticurules',
                        CASE to_jsonb(x) ->> 'datlocprovider' WHEN 'i' THEN 'ICU locale' ELSE 'provider locale' END,
                        coalesce(to_jsonb(x) ->> 'datlocale', to_jsonb(x) ->> 'daticulocale')\
                        """));
        return rules;
    }

    /// Finds the built-in objects that a user has altered, which a dump omits. Their rows are newer
    /// than the last view that `initdb` has created.
    private static CatalogRule modified(CatalogRule rule, String oid, String condition) {
        return new CatalogRule(
                rule.catalog(),
                rule.object(),
                "'changes to the built-in definition'",
                """
                %s < (SELECT max(oid) FROM pg_rewrite WHERE oid < 16384) AND %s
                    AND x.xmin::text::bigint > (SELECT xmin::text::bigint FROM pg_rewrite WHERE oid < 16384 ORDER BY oid DESC LIMIT 1)
                    AND to_regnamespace('information_schema')::oid < 16384\
                """
                        .formatted(oid, condition),
                ".*",
                "");
    }

    /// Built-in objects differ between versions, so only the changes to their privileges count.
    private static CatalogRule builtIn(String catalog, String acl, String standard, String schema) {
        String changes =
                """
                ARRAY(SELECT grantee::regrole || ' ' || privilege_type COLLATE "C"
                    FROM (SELECT * FROM aclexplode(x.%s) UNION ALL SELECT * FROM aclexplode(coalesce(
                        (SELECT initprivs FROM pg_init_privs WHERE classoid = x.tableoid AND objoid = x.oid AND objsubid = 0), %s))) AS a
                    WHERE grantee <> 10 AND privilege_type <> 'MAINTAIN' GROUP BY 1 HAVING count(*) = 1 ORDER BY 1)\
                """
                        .formatted(acl, standard);
        return of(catalog)
                .where(
                        "x.oid < 16384 AND x.%s IN ('pg_catalog'::regnamespace, to_regnamespace('information_schema')) AND CASE WHEN x.%s IS NOT NULL THEN %s <> '{}' END"
                                .formatted(schema, acl, changes))
                .without(".*")
                .with("'privileges', " + changes);
    }

    /// @param roles describes the roles to which a policy applies.
    private static CatalogRule policies(String roles) {
        return of("pg_policy")
                .without("polqual|polwithcheck|polroles")
                .with(
                        "'roles', %s, 'USING expression', %s, 'WITH CHECK expression', %s"
                                .formatted(
                                        roles,
                                        query("x.polqual", "x.polrelid"),
                                        query("x.polwithcheck", "x.polrelid")));
    }

    private static List<CatalogRule> ofRelations(int major) {
        return List.of(
                of("pg_class")
                        .only("(x.relkind <> 'i' OR x.relname !~ '_cc(new|old)[0-9]*$')")
                        .without(
                                "reltype|relfilenode|relpages|reltuples|relall.*|reltoastrelid|relhas.*|relnatts|relfrozenxid|relminmxid|relrewrite|relispopulated|relpartbound")
                        .with(
                                """
                                'partition bound', pg_get_expr(x.relpartbound, x.oid),
                                'TOAST options', ARRAY(SELECT unnest(reloptions) FROM pg_class WHERE oid = x.reltoastrelid ORDER BY 1),
                                'order of the columns', ARRAY(SELECT attname FROM pg_attribute
                                    WHERE attrelid = x.oid AND attnum > 0 AND NOT attisdropped AND x.relkind NOT IN ('i', 'I') ORDER BY attnum),
                                'query expression', CASE WHEN x.relkind IN ('v', 'm') THEN pg_get_viewdef(x.oid) END\
                                """),
                partOf("pg_class", "pg_attribute", "attrelid", "'column ' || x.attname")
                        .only(
                                "x.attnum > 0 AND NOT x.attisdropped AND x.attrelid NOT IN (SELECT indexrelid FROM pg_index)")
                        .without(
                                "attnum|attlen|attalign|attbyval|attcacheoff|attndims|atthasmissing|attmissingval|attstattarget|attidentity")
                        .with(
                                // Since 17, a partition shares the identity column of its parent.
                                """
                                'identity', CASE WHEN x.attidentity <> '' THEN (SELECT x.attidentity FROM pg_depend
                                    WHERE (classid, refclassid, refobjid, refobjsubid, deptype) = ('pg_class'::regclass, 'pg_class'::regclass, x.attrelid, x.attnum, 'i')
                                        AND objid IN (SELECT seqrelid FROM pg_sequence)) END,
                                'statistics target', nullif(x.attstattarget, -1),
                                'default expression', (SELECT %s FROM pg_attrdef WHERE adrelid = x.attrelid AND adnum = x.attnum)\
                                """
                                        .formatted(query("adbin", "adrelid"))),
                partOf("pg_class", "pg_index", "indexrelid", "'definition'")
                        .only("x.indexrelid::regclass::text !~ '_cc(new|old)[0-9]*\"{0,1}$'")
                        .without("indkey|indcheckxmin|indexprs|indpred")
                        .with(
                                """
                                'key expression', (SELECT format('SELECT %%s FROM ONLY %%s', string_agg(format('%%s AS c%%s', pg_get_indexdef(x.indexrelid, n, false), n), ', ' ORDER BY n),
                                    x.indrelid::regclass) FROM generate_series(1, x.indnatts) AS n),
                                'options', ARRAY(SELECT row(nullif(attstattarget, -1), ARRAY(SELECT o FROM unnest(attoptions) AS o WHERE o !~ '^pg_attver='))::text
                                    FROM pg_attribute WHERE attrelid = x.indexrelid ORDER BY attnum),
                                'predicate expression', %s\
                                """
                                        .formatted(query("x.indpred", "x.indrelid"))),
                // The server names the constraints that it derives from a foreign key. NOT NULL has
                // been a constraint of its own since 17 for domains, and since 18 for tables.
                of("pg_constraint")
                        .only(
                                "NOT (x.contype = 'f' AND x.conparentid <> 0) AND NOT (x.contype = 'n' AND %d < CASE x.contypid WHEN 0 THEN 18 ELSE 17 END)"
                                        .formatted(major))
                        .without(
                                "conkey|confkey|confdelsetcols|conbin|conindid|conislocal|coninhcount|connoinherit|convalidated")
                        .with(
                                """
                                'validation', x.convalidated OR NOT x.conislocal, 'inheritance', x.connoinherit AND x.contype = 'c',
                                'definition', CASE WHEN x.contype NOT IN ('c', 'x') THEN pg_get_constraintdef(x.oid) END,
                                'disabled triggers', EXISTS (SELECT FROM pg_trigger WHERE tgconstraint = x.oid AND tgenabled <> 'O'),
                                'check expression', CASE WHEN x.contypid = 0 THEN %s ELSE 'SELECT (' || pg_get_expr(x.conbin, 0) || ') AS e FROM (SELECT NULL::'
                                    || (SELECT format_type(typbasetype, typtypmod) FROM pg_type WHERE oid = x.contypid) || ' AS value) AS t' END\
                                """
                                        .formatted(query("x.conbin", "x.conrelid"))),
                of("pg_trigger")
                        .only("x.tgname !~ '^(RI|PK|Unique)_ConstraintTrigger_'")
                        .without("tgisinternal|tgattr|tgqual")
                        .with(
                                """
                                'columns', %s, 'condition expression', CASE WHEN x.tgqual IS NOT NULL THEN format('SELECT (%%s) AS e FROM %%s AS old, %%2$s AS new',
                                    substring(pg_get_triggerdef(x.oid) FROM ' WHEN [(](.*)[)] EXECUTE (?:FUNCTION|PROCEDURE) '), x.tgrelid::regclass) END\
                                """
                                        .formatted(columnNames("x.tgattr", "x.tgrelid"))),
                of("pg_rewrite")
                        .only("x.rulename <> '_RETURN'")
                        .without("ev_qual|ev_action")
                        .with("'rule statement', " + RestatedDefinition.RULE.formatted("x.oid")),
                policies("ARRAY(SELECT unnest(x.polroles)::regrole::text ORDER BY 1)"),
                of("pg_statistic_ext")
                        .without("stxkeys|stxexprs|stxstattarget")
                        .with(
                                """
                                'statistics target', nullif(to_jsonb(x) ->> 'stxstattarget', '-1'), 'columns', %s,
                                'key expression', (SELECT 'SELECT ' || string_agg(format('%%s AS c%%s', e, n), ', ' ORDER BY n) || ' FROM ' || x.stxrelid::regclass
                                    FROM unnest(%s) WITH ORDINALITY AS u (e, n))\
                                """
                                        .formatted(
                                                columnNames("x.stxkeys", "x.stxrelid"),
                                                major < 14
                                                        ? "NULL::text[]"
                                                        : "pg_get_statisticsobjdef_expressions(x.oid)")),
                of("pg_publication_rel")
                        .without("prqual|prattrs")
                        .with(
                                major < 15
                                        ? ""
                                        : "'columns', %s, 'filter expression', %s"
                                                .formatted(
                                                        columnNames("x.prattrs", "x.prrelid"),
                                                        query("x.prqual", "x.prrelid"))),
                partOf("pg_class", "pg_inherits", "inhrelid", "'parent ' || x.inhparent::regclass")
                        .without("inhseqno"),
                partOf("pg_class", "pg_partitioned_table", "partrelid", "'partition key'")
                        .without("partattrs|partexprs")
                        .with("'definition', pg_get_partkeydef(x.partrelid)"),
                partOf("pg_class", "pg_sequence", "seqrelid", "'parameters'"),
                partOf("pg_class", "pg_foreign_table", "ftrelid", "'server'"));
    }

    private static List<CatalogRule> ofTypesAndFunctions(int major) {
        // Since 14, the server adds a multirange type with functions and a cast to each range type.
        String isOlderThanMultiranges =
                major >= 14
                        ? "true"
                        : "(x.tableoid, x.oid) NOT IN (SELECT classid, objid FROM pg_depend JOIN pg_type AS t ON refclassid = t.tableoid AND refobjid = t.oid WHERE typtype = 'm' OR typtype = 'r' AND classid = refclassid)";
        return List.of(
                of("pg_cast").only(isOlderThanMultiranges),
                // The server names array types, and the type of a table's rows adds nothing.
                of("pg_type")
                        .only(isOlderThanMultiranges)
                        .only(
                                "x.oid NOT IN (SELECT typarray FROM pg_type) AND (x.typacl IS NOT NULL OR x.typrelid NOT IN (SELECT oid FROM pg_class WHERE relkind <> 'c'))")
                        .without("typarray|typndims|typdefault|typdefaultbin")
                        .with(
                                "'default', CASE WHEN x.typdefaultbin IS NULL THEN x.typdefault END, 'default expression', 'SELECT (' || pg_get_expr(x.typdefaultbin, 0) || ') AS e'"),
                partOf("pg_type", "pg_enum", "enumtypid", "'label ' || x.enumlabel")
                        .without("enumsortorder")
                        .with(
                                "'position', (SELECT count(*) FROM pg_enum WHERE enumtypid = x.enumtypid AND enumsortorder < x.enumsortorder)"),
                partOf("pg_type", "pg_range", "rngtypid", "'range'"),
                of("pg_proc")
                        .only(isOlderThanMultiranges)
                        .only(
                                "(x.pronamespace <> 'pg_catalog'::regnamespace OR x.proname !~ '^tamada_pooler_')")
                        .without("prosqlbody|proargdefaults")
                        .with(
                                "'function statement', CASE WHEN %s IS NOT NULL OR x.proargdefaults IS NOT NULL THEN %s END"
                                        .formatted(
                                                major < 14 ? "NULL" : "x.prosqlbody",
                                                RestatedDefinition.FUNCTION.formatted("x.oid"))),
                partOf("pg_proc", "pg_aggregate", "aggfnoid", "'aggregation'"));
    }

    /// Returns the rules for the objects that belong to no database.
    ///
    /// @param ownRoles the roles that each side has for itself, as a list for SQL.
    static List<CatalogRule> ofCluster(String ownRoles) {
        String isUser =
                "pg_get_userbyid(%%1$s) !~ '^pg_' AND pg_get_userbyid(%%1$s) NOT IN %s"
                        .formatted(ownRoles.replace("%", "%%"));
        String isOfUser =
                "(x.classoid <> 'pg_authid'::regclass OR %s)"
                        .formatted(isUser.formatted("x.objoid"));
        String lock = "coalesce(to_regrole('%s'), 0::oid)".formatted(PoolerRole.LOCK);
        return List.of(
                of("pg_authid")
                        .where(isUser.formatted("x.oid") + " AND x.oid <> " + lock)
                        .without("rolcanlogin|rolvaliduntil")
                        .with(
                                "'expiry', extract(epoch FROM x.rolvaliduntil)::text, 'login', x.rolcanlogin OR x.oid IN (SELECT member FROM pg_auth_members WHERE roleid = %s)"
                                        .formatted(lock)),
                partOf(
                                "pg_authid",
                                "pg_auth_members",
                                "member",
                                "'membership in ' || x.roleid::regrole")
                        .where(isUser.formatted("x.member") + " AND x.roleid <> " + lock)
                        .without("grantor"),
                of("pg_database")
                        .where("x.datname <> 'template0'")
                        .without(
                                "datlastsysoid|datfrozenxid|datminmxid|dathasloginevt|encoding|datcoll.*|datctype|datloc.*|daticu.*"),
                new CatalogRule(
                        "pg_db_role_setting",
                        "CASE x.setrole WHEN 0 THEN 'pg_database' ELSE 'pg_authid' END::regclass, CASE x.setrole WHEN 0 THEN x.setdatabase ELSE x.setrole END",
                        "'settings' || coalesce((SELECT ' in ' || datname FROM pg_database WHERE oid = x.setdatabase AND x.setrole <> 0), '')",
                        "(x.setrole = 0 OR %s)".formatted(isUser.formatted("x.setrole")),
                        "setrole|setdatabase",
                        ""),
                note("pg_shdescription", "'comment'").where(isOfUser),
                note("pg_shseclabel", "'security label of ' || x.provider").where(isOfUser),
                of("pg_parameter_acl"),
                of("pg_tablespace").where("true"),
                of("pg_subscription").without(".*"));
    }
}
