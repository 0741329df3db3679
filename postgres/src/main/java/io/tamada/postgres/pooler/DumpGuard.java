package io.tamada.postgres.pooler;

/// Ends a `pg_dump` that runs through a pooler which resets its sessions.
///
/// A dump makes its settings before its transaction. Without them it silently omits the rows that
/// row-level security hides, rounds numbers, and writes names that cannot be restored. The pooler
/// cannot refuse a client by its name. But only a dump turns `synchronize_seqscans` off. The reset
/// of that connection waits until the dump has begun its transaction on another one, and terminates
/// that. It waits longer than the pooler lets the dump wait for a connection.
public final class DumpGuard {

    /// The statement that precedes a reset. It is cheap, and does not fail in a database that lacks
    /// the function. It also runs as the pooler's role, with a search path that the owner of the
    /// database chooses, so it uses no operator and no unqualified name.
    public static final String CALL =
            "SELECT pg_catalog.query_to_xml('SELECT pg_catalog.tamada_pooler_stop_dump()',true,true,'')"
                    + " WHERE NOT pg_catalog.current_setting('synchronize_seqscans')::boolean"
                    + " AND pg_catalog.to_regproc('pg_catalog.tamada_pooler_stop_dump') IS NOT NULL";

    /// It has only the rights of the client. A dump reads `pg_extension` before any rows. A client
    /// with another name may be no dump, and is awaited only briefly.
    ///
    /// A guard cannot tell its own dump from others. It therefore locks the one that it ends, so
    /// that as many dumps are ended as there are guards. A dump that began before the guard may be
    /// a direct one, and only shortens the wait.
    static final String FUNCTION =
            """
            CREATE OR REPLACE FUNCTION pg_catalog.tamada_pooler_stop_dump() RETURNS void LANGUAGE plpgsql
            SET search_path = pg_catalog, pg_temp AS $$
            DECLARE
                client text := current_setting('application_name');
                deadline timestamptz := now() + CASE client WHEN 'pg_dump' THEN interval '125 s' ELSE interval '20 s' END;
                dump record;
            BEGIN
                IF (SELECT NOT reset_val::boolean FROM pg_settings WHERE name = 'synchronize_seqscans') THEN
                    RETURN;
                END IF;
                SET LOCAL ROLE NONE;
                WHILE clock_timestamp() < deadline LOOP
                    PERFORM pg_stat_clear_snapshot();
                    FOR dump IN
                        SELECT pid, xact_start FROM pg_stat_activity
                        WHERE (datname, usename, application_name) = (current_database(), session_user, client)
                            AND client_addr IS NOT DISTINCT FROM inet_client_addr() AND xact_start > now() - interval '1 s'
                            AND pid <> pg_backend_pid() AND pid IN (SELECT pid FROM pg_locks WHERE relation = 'pg_extension'::regclass)
                    LOOP
                        CONTINUE WHEN NOT pg_try_advisory_xact_lock('pg_extension'::regclass::integer, dump.pid);
                        CONTINUE WHEN NOT pg_terminate_backend(dump.pid);
                        RAISE LOG 'a dump through a pooler was ended, because the pooler has reset its settings'
                            USING HINT = 'Use DATABASE_DIRECT_URL.';
                        WHILE clock_timestamp() < deadline AND EXISTS (SELECT FROM pg_locks WHERE pid = dump.pid) LOOP
                            PERFORM pg_sleep(0.001);
                        END LOOP;
                        IF dump.xact_start >= now() THEN
                            RETURN;
                        END IF;
                        deadline := least(deadline, clock_timestamp() + interval '4 s');
                    END LOOP;
                    PERFORM pg_sleep(0.001);
                END LOOP;
            END $$\
            """;

    private DumpGuard() {}
}
