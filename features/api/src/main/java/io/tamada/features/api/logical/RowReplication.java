package io.tamada.features.api.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/// Replicates the rows of a database, with one publication, one slot and one subscription.

public final class RowReplication {

    /// The slots of the subscriptions, and those with which they copy single tables.
    public static final String SLOTS =
            "pg_replication_slots WHERE slot_type = 'logical' AND slot_name ~ '^(tamada_changeover_|pg_\\d+_sync_)'";

    private static final String SLOT_NAME =
            "SELECT 'tamada_changeover_' || oid FROM pg_database WHERE datname = current_database()";

    /// The workers get the settings of the database. With other values than these, they would
    /// misread rows, or be ended while they copy a large table. A value that the subscription's
    /// owner already has for this database is kept.
    private static final String WORKER_SETTINGS =
            """
            SELECT name, value FROM (VALUES ('array_nulls', 'on'), ('xmloption', 'content'), ('lock_timeout', '0'), ('transaction_timeout', '0')) AS t (name, value)
            WHERE name IN (SELECT name FROM pg_settings) AND name NOT IN (
                SELECT option_name FROM pg_db_role_setting JOIN pg_database AS d ON d.oid = setdatabase, pg_options_to_table(setconfig)
                WHERE datname = current_database() AND pg_get_userbyid(setrole) = session_user)
            """;

    /// The [CopyProgress] has this step, with the name of each setting that has to be reset.
    private static final String OVERRIDDEN = "overridden ";

    private RowReplication() {}

    private static String alterOwner(SqlSession target) throws SqlFailure {
        return "ALTER ROLE SESSION_USER IN DATABASE "
                + target.row("SELECT quote_ident(current_database())").text(1);
    }

    public static List<String> subscribedDatabases(SqlSession target) throws SqlFailure {
        return target.column(
                "SELECT datname FROM pg_subscription JOIN pg_database AS d ON d.oid = subdbid WHERE subname = 'tamada_changeover' ORDER BY 1");
    }

    /// Removes what an interrupted [#start] has left in the source.
    public static void discardPublication(SqlSession source) throws SqlFailure {
        source.execute("DROP PUBLICATION IF EXISTS tamada_changeover");
        dropSlots(source, "database = current_database()");
    }

    /// @param connection the connection string with which the target reaches the source.
    public static void start(DatabasePair pair, String connection)
            throws IOException, SqlFailure, InterruptedException {
        for (SqlRow setting : pair.target().rows(WORKER_SETTINGS)) {
            CopyProgress.record(pair.target(), OVERRIDDEN + setting.text(1));
            pair.target()
                    .execute(
                            "%s SET %s = %s"
                                    .formatted(
                                            alterOwner(pair.target()),
                                            setting.text(1),
                                            setting.text(2)));
        }
        publish(pair);
        var _ =
                pair.target()
                        .runInterruptibly(
                                "CREATE SUBSCRIPTION tamada_changeover CONNECTION %s PUBLICATION tamada_changeover WITH (slot_name = %s, streaming = off)"
                                        .formatted(
                                                SqlSession.literal(connection),
                                                SqlSession.literal(
                                                        pair.source().row(SLOT_NAME).text(1))));
    }

    private static void publish(DatabasePair pair)
            throws IOException, SqlFailure, InterruptedException {
        Set<String> members = Set.copyOf(CopiedTables.where(pair.source(), "is_member"));
        var _ =
                pair.source()
                        .runInterruptibly(
                                "CREATE PUBLICATION tamada_changeover FOR TABLE ONLY "
                                        + CopyProgress.MARKS);
        try (RelationBatches batches = CopiedTables.publishable(pair)) {
            for (var tables = batches.nextInTarget();
                    !tables.isEmpty();
                    tables = batches.nextInTarget()) {
                // The rows of the source replace those that an extension's script has inserted.
                for (String table : tables) {
                    if (members.contains(table)) {
                        pair.target().execute("DELETE FROM ONLY " + table);
                    }
                }
                var _ =
                        pair.source()
                                .runInterruptibly(
                                        "ALTER PUBLICATION tamada_changeover ADD TABLE ONLY "
                                                + String.join(", ONLY ", tables));
            }
        }
    }

    /// Returns the share of the tables whose initial copy is complete, from 0 to 100.
    public static long percentCopied(SqlSession target) throws SqlFailure {
        return target.row(
                        "SELECT 100 * count(*) FILTER (WHERE srsubstate = 'r') / greatest(count(*), 1) FROM pg_subscription_rel")
                .number(1);
    }

    /// Removes the subscription and the block of DDL. It does not need the source.
    public static void end(SqlSession target) throws SqlFailure {
        target.execute("ALTER SUBSCRIPTION tamada_changeover DISABLE");
        target.execute("ALTER SUBSCRIPTION tamada_changeover SET (slot_name = NONE)");
        if (DdlBlock.isInPlace(target)) {
            for (String setting : CopyProgress.startingWith(target, OVERRIDDEN)) {
                target.execute(
                        "%s RESET %s"
                                .formatted(alterOwner(target), SqlSession.identifier(setting)));
            }
        }
        DdlBlock.remove(target);
        target.execute("DROP SUBSCRIPTION tamada_changeover");
    }

    public static void dropSlots(SqlSession source, String condition) throws SqlFailure {
        source.execute(
                "SELECT pg_terminate_backend(active_pid, 5000) FROM %s AND %s"
                        .formatted(SLOTS, condition));
        source.execute(
                "SELECT pg_drop_replication_slot(slot_name) FROM %s AND %s"
                        .formatted(SLOTS, condition));
    }
}
