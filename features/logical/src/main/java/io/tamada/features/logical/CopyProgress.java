package io.tamada.features.logical;

import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Records how far a copy has come, in tables that both sides have.
///
/// @param schema the schema of these tables.
public record CopyProgress(String schema) {

    public static final CopyProgress CHANGEOVER = new CopyProgress("tamada_changeover");

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

    /// The rows of this table are replicated. Transactions are applied in the order of their
    /// commits, so the target has all earlier ones as soon as it has a mark.
    public String marks() {
        return schema + ".marks";
    }

    /// Returns the statements that create the schema and its tables.
    public String definition() {
        return "CREATE SCHEMA %1$s; CREATE TABLE %1$s.marks (id bigint PRIMARY KEY); CREATE TABLE %1$s.progress (step text PRIMARY KEY)"
                .formatted(schema);
    }

    /// Returns the statement that forgets the steps with this beginning.
    String removal(String beginning) {
        return "DELETE FROM %s.progress WHERE starts_with(step, %s)"
                .formatted(schema, SqlSession.literal(beginning));
    }

    public void forget(SqlSession target, String beginning) throws SqlFailure {
        target.execute(removal(beginning));
    }

    /// Replaces all recorded steps in one transaction.
    public void replaceAll(SqlSession target, List<String> steps) throws SqlFailure {
        target.execute(
                Stream.concat(Stream.of(removal("")), steps.stream().map(this::insertion))
                        .collect(Collectors.joining("; ")));
    }

    String insertion(String step) {
        return "INSERT INTO %s.progress VALUES (%s) ON CONFLICT DO NOTHING"
                .formatted(schema, SqlSession.literal(step));
    }

    public boolean has(SqlSession target, String step) throws SqlFailure {
        return !target.rows("SELECT FROM %s.progress WHERE step = ?".formatted(schema), step)
                .isEmpty();
    }

    public void record(SqlSession target, String step) throws SqlFailure {
        target.execute(insertion(step));
    }

    /// Returns the rest of each recorded step that has this beginning.
    public List<String> startingWith(SqlSession target, String beginning) throws SqlFailure {
        return target
                .column(
                        "SELECT step FROM %s.progress WHERE starts_with(step, ?) ORDER BY 1"
                                .formatted(schema),
                        beginning)
                .stream()
                .map(step -> step.substring(beginning.length()))
                .toList();
    }

    /// Commits a mark in the source.
    String mark(SqlSession source) throws SqlFailure {
        return source.row("INSERT INTO %s VALUES (txid_current()) RETURNING id".formatted(marks()))
                .text(1);
    }

    /// Returns whether the mark has arrived within the timeout.
    boolean awaitMark(SqlSession target, String mark, Duration timeout)
            throws SqlFailure, InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        while (target.rows("SELECT FROM %s WHERE id = ?::bigint".formatted(marks()), mark)
                .isEmpty()) {
            if (deadline.hasPassed()) {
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

    public static void drain(DatabasePair pair, Duration timeout)
            throws IOException, SqlFailure, InterruptedException {
        CopyProgress progress = pair.progress();
        if (pair.scope().replicates()
                && !progress.awaitMark(pair.target(), progress.mark(pair.source()), timeout)) {
            throw new IOException(
                    "The latest changes of the database %s have not arrived within %d s."
                            .formatted(pair.name(), timeout.toSeconds()));
        }
    }
}
