package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Records how far a copy has come, in tables that [DdlBlock] creates and the dump takes along.

public final class CopyProgress {

    /// The rows of this table are replicated. Transactions are applied in the order of their
    /// commits, so the target has all earlier ones as soon as it has a mark.
    static final String MARKS = "tamada_changeover.marks";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

    private CopyProgress() {}

    public static boolean has(SqlSession target, String step) throws SqlFailure {
        return !target.rows("SELECT FROM tamada_changeover.progress WHERE step = ?", step)
                .isEmpty();
    }

    public static void record(SqlSession target, String step) throws SqlFailure {
        target.execute(
                "INSERT INTO tamada_changeover.progress VALUES (%s) ON CONFLICT DO NOTHING"
                        .formatted(SqlSession.literal(step)));
    }

    /// Returns the rest of each recorded step that has this beginning.
    public static List<String> startingWith(SqlSession target, String beginning) throws SqlFailure {
        return target
                .column(
                        "SELECT step FROM tamada_changeover.progress WHERE starts_with(step, ?) ORDER BY 1",
                        beginning)
                .stream()
                .map(step -> step.substring(beginning.length()))
                .toList();
    }

    /// Commits a mark in the source.
    static String mark(SqlSession source) throws SqlFailure {
        return source.row(
                        "INSERT INTO %s VALUES (pg_current_xact_id()::text::bigint) RETURNING id"
                                .formatted(MARKS))
                .text(1);
    }

    /// Returns whether the mark has arrived within the timeout.
    static boolean awaitMark(SqlSession target, String mark, Duration timeout)
            throws SqlFailure, InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        while (target.rows("SELECT FROM %s WHERE id = ?::bigint".formatted(MARKS), mark)
                .isEmpty()) {
            if (System.nanoTime() - endNanos > 0) {
                return false;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return true;
    }

    /// Waits until the target has everything that the source has committed so far.
    public static void drain(DatabasePair pair)
            throws IOException, SqlFailure, InterruptedException {
        drain(pair, DRAIN_TIMEOUT);
    }

    static void drain(DatabasePair pair, Duration timeout)
            throws IOException, SqlFailure, InterruptedException {
        if (!awaitMark(pair.target(), mark(pair.source()), timeout)) {
            throw new IOException(
                    "The latest changes of the database %s have not arrived within %d s."
                            .formatted(pair.name(), timeout.toSeconds()));
        }
    }
}
