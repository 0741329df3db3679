package io.tamada.features.imports.server;

import static io.tamada.postgres.sql.SqlSession.identifier;
import static io.tamada.postgres.sql.SqlSession.literal;

import io.tamada.command.ShellWord;
import io.tamada.features.imports.model.FunctionPaths;
import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.SourceExtension;
import io.tamada.features.logical.RowReplication;
import io.tamada.features.logical.SmallTableCopy;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.util.List;

/// Prepares the new database for a restore, and completes it afterward. The superuser's statements
/// contain text of the source only as quoted names and values, and read none of its tables.
public record TargetSchema(ImportPlan plan) {

    /// A restore and a replication worker call functions with an empty search path, so each
    /// function gets one for the time of the import. The name of the import at its end marks it.
    private String searchPaths(String condition) {
        return """
        UPDATE pg_proc SET proconfig = array_append(proconfig, format('search_path=%%s, %%s, %s', %s, pronamespace::regnamespace))
        WHERE %s AND prosqlbody IS NULL AND prolang NOT IN (SELECT oid FROM pg_language WHERE lanname IN ('c', 'internal'))
          AND NOT EXISTS (SELECT FROM unnest(proconfig) AS c WHERE c ~ '^search_path=')\
        """
                .formatted(plan.name(), literal(plan.searchPath()), condition);
    }

    /// Selects the functions that get a search path during the restore.
    private String restoredFunctions() {
        return switch (plan.functionPaths()) {
            case ALL -> "true";
            case EXCEPT_INLINED ->
                    "(provolatile = 'i' OR prolang <> (SELECT oid FROM pg_language WHERE lanname = 'sql'))";
            case NONE -> "false";
        };
    }

    /// Gives the other functions their search path for the replication, once the indexes exist.
    public void prepareReplication(SqlSession superuser, String owner) throws SqlFailure {
        superuser.execute(searchPaths("pg_get_userbyid(proowner) = " + literal(owner)));
    }

    /// Installs the extensions while the database has no code of the source yet.
    public void prepare(SqlSession superuser, String owner)
            throws SqlFailure, ImportFailure, InterruptedException {
        List<String> before = superuser.column("SELECT nspname FROM pg_namespace");
        for (SourceExtension extension : plan.extensions()) {
            try {
                if (!extension.schema().equals("pg_catalog")) {
                    superuser.execute(
                            "CREATE SCHEMA IF NOT EXISTS %s AUTHORIZATION %s"
                                    .formatted(identifier(extension.schema()), identifier(owner)));
                }
                var _ =
                        superuser.runInterruptibly(
                                "CREATE EXTENSION IF NOT EXISTS %s SCHEMA %s %s"
                                        .formatted(
                                                identifier(extension.name()),
                                                identifier(extension.schema()),
                                                plan.method() == ImportMethod.FILE
                                                        ? "CASCADE"
                                                        : ""));
                // A script can leave a search path in which the source's code will be.
                superuser.execute("SET search_path = pg_catalog");
            } catch (SqlFailure failure) {
                if (failure.state().matches("|08...|57...")) {
                    throw failure;
                }
                throw new ImportFailure(
                        "The extension %s cannot be installed here: %s. To leave it out, use --accept %s."
                                .formatted(
                                        extension.name(),
                                        ForeignServer.reason(failure),
                                        ShellWord.of(
                                                plan.differenceOf(
                                                        "extension " + extension.name()))));
            }
        }
        releaseSchemas(superuser, owner, before);
        // The worker of a preloaded extension could run the rows of its tables as a superuser.
        for (String grant :
                superuser.column(
                        """
                        SELECT format('GRANT %s ON %s TO %I; GRANT USAGE ON SCHEMA %s TO %3$I', CASE relkind WHEN 'S' THEN 'ALL' ELSE 'SELECT, INSERT, UPDATE, DELETE' END,
                          c.oid::regclass, ?::text, relnamespace::regnamespace)
                        FROM pg_extension JOIN pg_class AS c ON c.oid = ANY (extconfig) WHERE strpos(current_setting('shared_preload_libraries'), extname) = 0
                        """,
                        owner)) {
            superuser.execute(grant);
        }
        superuser.execute(
                searchPaths(
                        "oid >= 16384 AND NOT prosecdef AND pronamespace <> 'pg_catalog'::regnamespace AND "
                                + restoredFunctions()));
        // The source's functions run as the owner of the subscription, who could make it connect to
        // any server.
        String body =
                """
                BEGIN
                  IF tg_event = 'ddl_command_end' THEN
                    %s;
                  ELSIF session_user <> current_user THEN
                    RAISE insufficient_privilege;
                  END IF;
                END\
                """
                        .formatted(
                                searchPaths(
                                        "oid IN (SELECT objid FROM pg_event_trigger_ddl_commands()) AND "
                                                + restoredFunctions()));
        superuser.execute(
                """
                CREATE FUNCTION pg_catalog.%1$s() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS %2$s;
                CREATE EVENT TRIGGER %1$s_function ON ddl_command_end WHEN tag IN ('CREATE FUNCTION') EXECUTE FUNCTION pg_catalog.%1$s();
                CREATE EVENT TRIGGER %1$s_subscription ON ddl_command_start WHEN tag IN ('ALTER SUBSCRIPTION', 'DROP SUBSCRIPTION') EXECUTE FUNCTION pg_catalog.%1$s();
                ALTER EVENT TRIGGER %1$s_subscription ENABLE ALWAYS
                """
                        .formatted(plan.name(), literal(body)));
    }

    /// The script of an extension can create an empty schema that is not a member of the extension,
    /// such as `tiger_data`. The output of `pg_dump` creates that schema too.
    private void releaseSchemas(SqlSession superuser, String owner, List<String> before)
            throws SqlFailure {
        for (String schema :
                superuser.column(
                        """
                        SELECT nspname FROM pg_namespace AS n WHERE nspname !~ '^pg_' AND NOT EXISTS (SELECT FROM pg_depend
                          WHERE (classid, objid, deptype) = (n.tableoid, n.oid, 'e') OR (refclassid, refobjid) = (n.tableoid, n.oid))\
                        """)) {
            if (!before.contains(schema) && !plan.providesSchema(schema)) {
                superuser.execute(
                        plan.functionPaths() == FunctionPaths.NONE
                                ? "ALTER SCHEMA %s OWNER TO %s"
                                        .formatted(identifier(schema), identifier(owner))
                                : "DROP SCHEMA " + identifier(schema));
            }
        }
    }

    /// Ends the replication, and removes what [#prepare] has added. This can be repeated.
    public void complete(SqlSession superuser, SqlSession owner) throws SqlFailure {
        if (!superuser
                .rows("SELECT FROM pg_subscription WHERE subname = ?", plan.name())
                .isEmpty()) {
            for (String statement : RowReplication.detachment(plan.name())) {
                superuser.execute(statement);
            }
        }
        superuser.execute(
                """
                DROP FUNCTION IF EXISTS pg_catalog.%1$s(), %2$s CASCADE;
                UPDATE pg_proc SET proconfig = nullif(ARRAY(SELECT c FROM unnest(proconfig) AS c WHERE c !~ '%1$s$'), '{}') WHERE proconfig::text ~ '%1$s'
                """
                        .formatted(plan.name(), SmallTableCopy.function(plan.scope())));
        for (String reversal : plan.identityReversals()) {
            owner.execute(reversal);
        }
        // Without the privileges of the source, a read-only login could write through these
        // functions.
        owner.execute(
                """
                DO $$ DECLARE routine regprocedure; BEGIN
                  FOR routine IN SELECT oid FROM pg_proc WHERE prosecdef AND provolatile = 'v' AND pg_get_userbyid(proowner) = current_user LOOP
                    EXECUTE format('REVOKE EXECUTE ON ROUTINE %s FROM PUBLIC', routine);
                  END LOOP;
                END $$\
                """);
    }
}
