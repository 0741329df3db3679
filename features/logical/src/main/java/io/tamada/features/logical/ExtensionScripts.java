package io.tamada.features.logical;

import static io.tamada.postgres.sql.SqlSession.identifier;
import static io.tamada.postgres.sql.SqlSession.literal;

/// Builds the statements with which a superuser installs and updates extensions in a database that
/// belongs to an application.
///
/// The script of an extension runs with its schema in the search path, so it could call a function
/// or an operator that the application has put there. For the time of the script, each such schema
/// is therefore replaced by one of the same name that has only the objects of superusers. No other
/// session sees that schema, because it exists only within one transaction.
///
/// A trusted extension that requires no other needs no protection, because the application can run
/// its script too.
public final class ExtensionScripts {

    /// Selects the schemas that a script can have in its search path, and that an ordinary role can
    /// change.
    private static final String EXPOSED_SCHEMAS =
            """
            SELECT oid, nspname FROM pg_namespace AS n
            WHERE (nspname = 'public' OR oid IN (SELECT extnamespace FROM pg_extension)
                    OR nspname IN (SELECT schema FROM pg_available_extension_versions))
                AND nspname !~ '^pg_' AND EXISTS (
                    SELECT FROM pg_roles AS r WHERE NOT rolsuper AND rolname !~ '^pg_'
                        AND (pg_has_role(r.oid, nspowner, 'MEMBER') OR has_schema_privilege(r.oid, n.oid, 'CREATE')))
            """;

    /// Selects a statement for each catalog that moves its objects from the schema `$1` to `$2`,
    /// and the condition that restricts the statement to the objects of superusers. `ALTER
    /// EXTENSION ... SET SCHEMA` would refuse many extensions.
    ///
    /// The new extension may require one whose objects a superuser has given to the application.
    /// Such an extension is recognized by its C functions, and is moved too.
    private static final String MOVES =
            """
            SELECT format('UPDATE %s SET %I = $2 WHERE %2$I = $1', c.oid::regclass, a.attname) AS statement,
                CASE relname WHEN 'pg_extension' THEN '' WHEN 'pg_constraint' THEN ' AND false' ELSE coalesce((
                    SELECT format(' AND (%I IN (SELECT oid FROM pg_roles WHERE rolsuper) OR (tableoid, oid) IN (%s))', attname, $q$
                        SELECT classid, objid FROM pg_depend WHERE deptype = 'e' AND refobjid IN (
                            SELECT refobjid FROM pg_depend JOIN pg_proc AS p ON (classid, objid) = (p.tableoid, p.oid)
                            WHERE deptype = 'e' AND prolang = (SELECT oid FROM pg_language WHERE lanname = 'c')
                                AND proowner IN (SELECT oid FROM pg_roles WHERE NOT rolsuper))$q$)
                    FROM pg_attribute WHERE attrelid = c.oid AND attname ~ 'owner$'), '') END AS restriction
            FROM pg_class AS c JOIN pg_attribute AS a ON attrelid = c.oid
            WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r' AND c.oid < 16384
                AND attname ~ 'namespace$' AND atttypid = 'oid'::regtype
            """;

    private ExtensionScripts() {}

    /// Returns a statement that installs the extension and those that it requires, if it is
    /// missing. An extension that does not name its schema goes into `public`.
    public static String installation(String extension) {
        return shielded(
                extension,
                "installed_version IS NULL",
                "CREATE EXTENSION IF NOT EXISTS %s CASCADE");
    }

    /// Returns a statement that updates the extension to its default version. The statement fails
    /// for an untrusted extension of an ordinary role, which can have changed the extension's
    /// objects.
    public static String update(String extension) {
        return shielded(extension, "true", "ALTER EXTENSION %s UPDATE");
    }

    private static String shielded(String extension, String condition, String command) {
        return "DO "
                + literal(
                        """
                        DECLARE
                            extension text := %1$s;
                            script record;
                            exposed record;
                            catalog record;
                            originals oid[] := '{}';
                            substitutes oid[] := '{}';
                            schema_name name;
                            original oid;
                            substitute oid;
                        BEGIN
                            IF EXISTS (SELECT FROM pg_available_extensions WHERE name = extension AND NOT (%2$s)) THEN
                                RETURN;
                            END IF;
                            SELECT trusted, requires INTO script
                            FROM pg_available_extensions JOIN pg_available_extension_versions USING (name)
                            WHERE name = extension AND version = default_version;
                            IF NOT script.trusted OR script.requires IS NOT NULL THEN
                                IF NOT script.trusted AND EXISTS (SELECT FROM pg_extension JOIN pg_roles AS r ON r.oid = extowner WHERE extname = extension AND NOT rolsuper) THEN
                                    RAISE 'the extension %% does not belong to a superuser', extension;
                                END IF;
                                FOR exposed IN %4$s LOOP
                                    originals := originals || exposed.oid;
                                    UPDATE pg_namespace SET nspname = gen_random_uuid() WHERE oid = exposed.oid;
                                    EXECUTE format('CREATE SCHEMA %%I', exposed.nspname);
                                    substitute := quote_ident(exposed.nspname)::regnamespace;
                                    substitutes := substitutes || substitute;
                                    FOR catalog IN %5$s LOOP
                                        EXECUTE catalog.statement || catalog.restriction USING exposed.oid, substitute;
                                    END LOOP;
                                END LOOP;
                            END IF;
                            SET LOCAL search_path = public;
                            EXECUTE %3$s;
                            SET LOCAL search_path = pg_catalog, pg_temp;
                            FOR original, substitute IN SELECT * FROM unnest(originals, substitutes) LOOP
                                FOR catalog IN %5$s LOOP
                                    EXECUTE catalog.statement USING substitute, original;
                                END LOOP;
                                UPDATE pg_depend SET refobjid = original WHERE refclassid = 'pg_namespace'::regclass AND refobjid = substitute;
                                SELECT nspname INTO schema_name FROM pg_namespace WHERE oid = substitute;
                                EXECUTE format('DROP SCHEMA %%I', schema_name);
                                UPDATE pg_namespace SET nspname = schema_name WHERE oid = original;
                            END LOOP;
                        END
                        """
                                .formatted(
                                        literal(extension),
                                        condition,
                                        literal(command.formatted(identifier(extension))),
                                        EXPOSED_SCHEMAS,
                                        MOVES));
    }
}
