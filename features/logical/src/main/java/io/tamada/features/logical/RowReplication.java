package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

/// Replicates the rows of a database, with one publication, one slot and one subscription.

public final class RowReplication {

    /// The slots of the subscriptions, and those with which they copy single tables.
    public static final String SLOTS =
            "pg_replication_slots WHERE slot_type = 'logical' AND slot_name ~ '^(tamada_changeover_|pg_\\d+_sync_)'";

    private static final String SLOT_NAME =
            "SELECT 'tamada_changeover_' || oid FROM pg_database WHERE datname = current_database()";

    /// The workers get the settings of the database. With other values than these, they would
    /// misread rows, be ended while they copy a large table, or fail without being counted. A
    /// worker that already has the role of a table's owner would let that owner's code return to
    /// the superuser. The third column says whether the superuser already has a value for this
    /// database, which is kept.
    private static final String WORKER_SETTINGS =
            """
            SELECT name, value, name IN (
                    SELECT option_name FROM pg_db_role_setting JOIN pg_database AS d ON d.oid = setdatabase, pg_options_to_table(setconfig)
                    WHERE datname = current_database() AND pg_get_userbyid(setrole) = session_user)
            FROM (VALUES ('array_nulls', 'on'), ('xmloption', 'content'), ('lock_timeout', '0'), ('transaction_timeout', '0'), ('role', 'none'), ('exit_on_error', 'off')) AS t (name, value)
            WHERE current_setting(name, true) IS NOT NULL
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
        SqlSession target = pair.target();
        List<SqlRow> settings = target.rows(WORKER_SETTINGS);
        String slot = SqlSession.literal(pair.source().row(SLOT_NAME).text(1));

        publish(pair);
        if (SubscriberRole.isNeeded(target)) {
            // No worker may start before the owner has changed, and a transaction creates no slot.
            var _ =
                    pair.source()
                            .runInterruptibly(
                                    "SELECT pg_create_logical_replication_slot(%s, 'pgoutput')"
                                            .formatted(slot));
            var _ =
                    target.runInterruptibly(
                            "BEGIN; %s; %s; COMMIT"
                                    .formatted(
                                            subscription(
                                                    connection, slot, /* createsSlot= */ false),
                                            new SubscriberRole(target)
                                                    .takeOver(
                                                            CopyScope.CHANGEOVER.name(),
                                                            settings)));
            return;
        }
        for (SqlRow setting : settings) {
            if (!setting.isTrue(3)) {
                CopyProgress.CHANGEOVER.record(target, OVERRIDDEN + setting.text(1));
                target.execute(
                        "%s SET %s = %s"
                                .formatted(alterOwner(target), setting.text(1), setting.text(2)));
            }
        }
        var _ = target.runInterruptibly(subscription(connection, slot, /* createsSlot= */ true));
    }

    /// Subscribes a copy that was made from the snapshot of the slot. The subscription has the name
    /// of the slot and of the publication.
    ///
    /// @param target a superuser's session.
    public static void attach(SqlSession target, String name, String connection)
            throws SqlFailure, InterruptedException {
        var _ =
                target.runInterruptibly(
                        "BEGIN; CREATE SUBSCRIPTION %1$s CONNECTION %2$s PUBLICATION %1$s WITH (create_slot = false, copy_data = false, streaming = off); %3$s; COMMIT"
                                .formatted(
                                        name,
                                        SqlSession.literal(connection),
                                        new SubscriberRole(target)
                                                .takeOver(name, target.rows(WORKER_SETTINGS))));
    }

    /// Returns the statements that remove a subscription and its role. They do not need the source.
    public static List<String> detachment(String name) {
        return List.of(
                "ALTER SUBSCRIPTION %s DISABLE".formatted(name),
                "ALTER SUBSCRIPTION %s SET (slot_name = NONE)".formatted(name),
                "BEGIN; DROP SUBSCRIPTION %s; %s; COMMIT".formatted(name, SubscriberRole.REMOVAL));
    }

    private static String subscription(String connection, String slot, boolean createsSlot) {
        return "CREATE SUBSCRIPTION tamada_changeover CONNECTION %s PUBLICATION tamada_changeover WITH (slot_name = %s, create_slot = %b, streaming = off)"
                .formatted(SqlSession.literal(connection), slot, createsSlot);
    }

    private static void publish(DatabasePair pair)
            throws IOException, SqlFailure, InterruptedException {
        // The rows of the source replace those that an extension's script has inserted. A table
        // that an application has added to an extension is empty, and its rules must not run.
        Predicate<String> isFilled =
                ObjectSpelling.among(
                        CopiedTables.where(
                                pair.target(), "is_member AND pg_relation_size(oid) > 0"));
        var _ =
                pair.source()
                        .runInterruptibly(
                                "CREATE PUBLICATION tamada_changeover FOR TABLE ONLY "
                                        + CopyProgress.CHANGEOVER.marks());
        try (RelationBatches batches = CopiedTables.publishable(pair)) {
            for (var tables = batches.nextInTarget();
                    !tables.isEmpty();
                    tables = batches.nextInTarget()) {
                for (String table : tables) {
                    if (isFilled.test(table)) {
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
        List<String> detachment = detachment(CopyScope.CHANGEOVER.name());
        for (String statement : detachment.subList(0, detachment.size() - 1)) {
            target.execute(statement);
        }
        if (DdlBlock.isInPlace(target)) {
            for (String setting : CopyProgress.CHANGEOVER.startingWith(target, OVERRIDDEN)) {
                target.execute(
                        "%s RESET %s"
                                .formatted(alterOwner(target), SqlSession.identifier(setting)));
            }
        }
        DdlBlock.remove(target);
        target.execute(detachment.getLast());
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
