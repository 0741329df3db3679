package io.tamada.features.logical;

/// Keeps the code of applications from running while a superuser restores their schemas.
///
/// The server calls an immutable function with constant arguments when it examines a generated
/// column, a constraint or a partition key, and it evaluates the checks of a domain when it reads a
/// constant of that domain. It stores no result of these calls. For the time of the restore, an
/// event trigger therefore gives each new immutable function a body that does nothing, and disables
/// the checks of each new domain. `SECURITY DEFINER` would not be enough, because such a function
/// can still leave objects and settings behind for the superuser's next statement.
public final class RestoreGuard {

    /// The server evaluates only the constraints of the type `c`. No domain has one of the type
    /// `t`.
    static final String DISABLE_DOMAIN_CHECKS =
            "UPDATE pg_constraint SET contype = 't' WHERE contypid <> 0 AND contype = 'c'";

    static final String ENABLE_DOMAIN_CHECKS =
            "UPDATE pg_constraint SET contype = 'c' WHERE contypid <> 0 AND contype = 't'";

    /// A literal of the type `t`, or null. A domain has the output function of its base type.
    private static final String SAMPLE =
            """
            CASE WHEN t.typcategory IN ('N', 'S', 'B', 'T', 'V') OR t.typoutput IN ('json_out'::regproc, 'jsonb_out', 'byteaout') THEN '1'
                WHEN t.typoutput = 'uuid_out'::regproc THEN repeat('0', 32)
                WHEN t.typoutput = 'range_out'::regproc THEN (SELECT CASE typcategory WHEN 'D' THEN '[2000-01-01 00:00,)' ELSE '[1,)' END
                    FROM pg_range JOIN pg_type ON oid = rngsubtype WHERE rngtypid IN (t.oid, t.typbasetype))
                WHEN t.typcategory IN ('A', 'R') THEN '{}'
                WHEN t.typcategory = 'D' THEN '2000-01-01 00:00'
                WHEN t.typcategory = 'I' THEN '::'
                ELSE (SELECT min(enumlabel::text) FROM pg_enum WHERE enumtypid IN (t.oid, t.typbasetype)) END\
            """;

    /// The substitute for the body of a function with the result type `t`. It returns null, except
    /// for a partition key, which the server rejects if it turns into a constant. It names
    /// everything with its schema and calls no cast, because the function keeps its search path.
    ///
    /// An index is built by the owner of its table, who has no privileges on schemas yet. The null
    /// therefore names its type only for a domain that may forbid nulls, which an empty subquery
    /// does not check. The server looks for no cast from `record`.
    private static final String SUBSTITUTE =
            """
            CASE WHEN t.typtype = 'p' AND (t.typname !~ '^any' OR proargmodes && '{o,b}') THEN 'BEGIN END'
                WHEN t.typtype = 'p' THEN 'BEGIN RETURN $0; END'
                ELSE format('BEGIN IF pg_catalog.textregexeq(pg_catalog.current_query(), ''PARTITION BY'') THEN '
                        || 'BEGIN %%s %%L::%%s.%%I; EXCEPTION WHEN data_exception OR not_null_violation THEN END; END IF; '
                        || CASE WHEN proargmodes && '{o,b}' THEN ''
                            WHEN t.typnotnull OR (SELECT typtype FROM pg_type WHERE oid = t.typbasetype) = 'd' THEN 'RETURN (SELECT NULL::%%3$s.%%4$I WHERE false);'
                            ELSE 'RETURN NULL::pg_catalog.record;' END || ' END',
                    coalesce('$' || coalesce(array_position(proargmodes, 'o'), array_position(proargmodes, 'b')) || ' :=', 'RETURN'),
                    %s, t.typnamespace::regnamespace, t.typname) END\
            """
                    .formatted(SAMPLE);

    /// Protects the database in which it runs, and every database that is later created from it.
    /// The original language and body of a function are kept in `probin`, which only C functions
    /// use. The guard has a language of its own, because a restore may replace `plpgsql`. Only a
    /// superuser can exempt a database, with a setting that a dump restores before any object.
    public static final String INSTALLATION =
            """
            BEGIN;
            CREATE FUNCTION pg_catalog.tamada_restore_handler() RETURNS language_handler LANGUAGE c AS '$libdir/plpgsql', 'plpgsql_call_handler';
            CREATE LANGUAGE tamada_restore HANDLER pg_catalog.tamada_restore_handler;
            CREATE FUNCTION pg_catalog.tamada_restore_guard() RETURNS event_trigger LANGUAGE tamada_restore SET search_path = pg_catalog, pg_temp AS $guard$
            DECLARE
                created oid;
            BEGIN
                FOR created IN SELECT objid FROM pg_event_trigger_ddl_commands()
                    WHERE current_setting('tamada.trusted_schema', true) IS DISTINCT FROM 'on'
                LOOP
                    IF tg_tag <> 'CREATE FUNCTION' THEN
                        %s AND contypid = created;
                    ELSE
                        UPDATE pg_proc AS p SET probin = prolang || ' ' || prosrc, prosrc = %s,
                            prolang = (SELECT oid FROM pg_language WHERE lanname = 'tamada_restore')
                        FROM pg_type AS t
                        WHERE p.oid = created AND t.oid = prorettype AND provolatile = 'i' AND NOT proretset AND probin IS NULL
                            AND prolang <> (SELECT oid FROM pg_language WHERE lanname = 'internal');
                    END IF;
                END LOOP;
            END $guard$;
            CREATE EVENT TRIGGER tamada_restore ON ddl_command_end WHEN tag IN ('CREATE FUNCTION', 'CREATE DOMAIN', 'ALTER DOMAIN')
                EXECUTE FUNCTION pg_catalog.tamada_restore_guard();
            ALTER EVENT TRIGGER tamada_restore ENABLE ALWAYS;
            COMMIT
            """
                    .formatted(DISABLE_DOMAIN_CHECKS, SUBSTITUTE);

    /// Restores the functions and the checks, and removes the guard, if the database has one. The
    /// database's own event triggers do not notice that, so only catalogs are written.
    public static final String REMOVAL =
            """
            BEGIN;
            SET LOCAL client_min_messages = error;
            UPDATE pg_proc SET prolang = split_part(probin, ' ', 1)::oid, prosrc = substr(probin, strpos(probin, ' ') + 1), probin = NULL
            WHERE prolang = (SELECT oid FROM pg_language WHERE lanname = 'tamada_restore') AND probin IS NOT NULL;
            %s;
            SELECT set_config('tamada.event_triggers', jsonb_object_agg(oid::text, evtenabled::text)::text, true) FROM pg_event_trigger;
            UPDATE pg_event_trigger SET evtenabled = 'D';
            DROP FUNCTION IF EXISTS pg_catalog.tamada_restore_handler() CASCADE;
            UPDATE pg_event_trigger SET evtenabled = (current_setting('tamada.event_triggers')::jsonb ->> oid::text)::"char";
            COMMIT
            """
                    .formatted(ENABLE_DOMAIN_CHECKS);

    private RestoreGuard() {}
}
