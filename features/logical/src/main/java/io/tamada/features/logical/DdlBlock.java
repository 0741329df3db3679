package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import org.jspecify.annotations.Nullable;

/// Refuses DDL in the source while its rows are replicated. A refused statement changes nothing.

public final class DdlBlock {

    /// The key of the advisory lock that keeps materialized views from being refreshed.
    private static final long REFRESH_LOCK = 0x74616d6164615f72L;

    /// Only the end of a statement reveals whether its object is temporary. A statement that
    /// commits earlier, or that acts on another server, has to be refused at its start. Only a
    /// top-level statement can commit earlier. A concurrent refresh of a materialized view runs a
    /// nested `ALTER TABLE`, which must pass.
    ///
    /// The dump takes these objects along, so they block DDL in the target too. `progress` is used
    /// only in the target, and `grants` only in the source.
    private static String objects(String exemptRole, long refreshLock) {
        return """
        BEGIN;
        %s;
        CREATE TABLE tamada_changeover.grants (name text PRIMARY KEY, former_value text NOT NULL);
        CREATE FUNCTION tamada_changeover.block_ddl() RETURNS event_trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
        DECLARE
            stack text;
        BEGIN
            IF tg_tag = 'REINDEX' OR (session_user = %s AND current_setting('application_name') = 'tamada') THEN
                RETURN;
            ELSIF tg_tag = 'REFRESH MATERIALIZED VIEW' THEN
                PERFORM WHERE tg_event = 'ddl_command_start' AND NOT pg_try_advisory_xact_lock_shared(%d);
            ELSIF tg_event = 'ddl_command_start' THEN
                GET DIAGNOSTICS stack = PG_CONTEXT;
                PERFORM WHERE tg_tag ~ 'SUBSCRIPTION'
                    OR (tg_tag IN ('CREATE INDEX', 'DROP INDEX', 'ALTER TABLE') AND strpos(stack, chr(10)) = 0
                        AND current_query() COLLATE "C" ~* '[[:<:]]concurrently[[:>:]]');
            ELSIF tg_event = 'sql_drop' THEN
                PERFORM FROM pg_event_trigger_dropped_objects() WHERE original AND NOT is_temporary;
            ELSE
                PERFORM FROM pg_event_trigger_ddl_commands() WHERE schema_name IS DISTINCT FROM 'pg_temp';
            END IF;
            IF FOUND THEN
                RAISE EXCEPTION '%% is not allowed while the cluster is upgraded by changeover', tg_tag
                    USING ERRCODE = 'object_in_use', HINT = 'See tamada operation list.';
            END IF;
        END $$;
        CREATE EVENT TRIGGER tamada_changeover_start ON ddl_command_start EXECUTE FUNCTION tamada_changeover.block_ddl();
        CREATE EVENT TRIGGER tamada_changeover_ddl ON ddl_command_end EXECUTE FUNCTION tamada_changeover.block_ddl();
        CREATE EVENT TRIGGER tamada_changeover_drop ON sql_drop EXECUTE FUNCTION tamada_changeover.block_ddl();
        ALTER EVENT TRIGGER tamada_changeover_start ENABLE ALWAYS;
        ALTER EVENT TRIGGER tamada_changeover_ddl ENABLE ALWAYS;
        ALTER EVENT TRIGGER tamada_changeover_drop ENABLE ALWAYS;
        COMMIT
        """
                .formatted(CopyProgress.CHANGEOVER.definition(), exemptRole, refreshLock);
    }

    /// A transaction that began before the block may still commit DDL. A statement with
    /// `CONCURRENTLY` has no transaction ID while it waits between its commits.
    private static final String OLDER_WORK =
            """
            SELECT pid::text FROM pg_stat_activity, pg_event_trigger AS t
            WHERE evtname = 'tamada_changeover_ddl' AND datname = current_database() AND pid <> pg_backend_pid()
                AND (age(backend_xid) > age(t.xmin) OR state = 'active' AND query ~* '(\\mindex|\\mdetach)\\M.*\\mconcurrently\\M' AND query !~* '\\mreindex\\M')
            ORDER BY 1
            """;

    private DdlBlock() {}

    /// A schema of that name that a user has created must not be trusted.
    public static boolean isInPlace(SqlSession session) throws SqlFailure {
        return !session.rows(
                        "SELECT FROM pg_namespace WHERE nspname = 'tamada_changeover' AND pg_get_userbyid(nspowner) = session_user")
                .isEmpty();
    }

    /// The sessions of this role are exempt if their application is `tamada`.
    public static void create(SqlSession source) throws SqlFailure {
        if (!isInPlace(source)) {
            String role = source.row("SELECT session_user").text(1);
            source.execute(objects(SqlSession.literal(role), REFRESH_LOCK));
        }
    }

    /// Returns a process that may still complete DDL, or null.
    public static @Nullable String olderWork(SqlSession source) throws SqlFailure {
        return source.value(OLDER_WORK);
    }

    /// Refuses `REFRESH MATERIALIZED VIEW` too, until the session ends.
    ///
    /// @return false if a refresh is running.
    public static boolean blockRefreshes(SqlSession source) throws SqlFailure {
        return source.row("SELECT pg_try_advisory_lock(%d)".formatted(REFRESH_LOCK)).isTrue(1);
    }

    /// Removes the block and the publication.
    public static void remove(SqlSession session) throws SqlFailure {
        session.execute(
                "DROP PUBLICATION IF EXISTS tamada_changeover; DROP SCHEMA IF EXISTS tamada_changeover CASCADE");
    }
}
