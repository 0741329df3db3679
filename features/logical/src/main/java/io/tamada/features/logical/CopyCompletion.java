package io.tamada.features.logical;

import io.tamada.command.ShellWord;
import io.tamada.features.api.Diagnosis;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Completes the copy of one database after the writes to its source have stopped, and compares it
/// a last time. Everything that takes long is done beforehand, by [#prepare].

public final class CopyCompletion {

    private final DatabasePair pair;
    private final DefinitionComparison definitions;
    private final boolean hasRows;

    /// What the latest comparison of the definitions has found.
    private record ComparedState(
            String fingerprint, String restoration, List<String> unpublished) {}

    private @Nullable ComparedState compared;

    /// @param pair should have a short timeout, because the applications wait for its responses.
    /// @param hasRows false for a database of which only the definitions are copied.
    public CopyCompletion(DatabasePair pair, DefinitionComparison definitions, boolean hasRows) {
        this.pair = pair;
        this.definitions = definitions;
        this.hasRows = hasRows;
    }

    /// Brings the materialized views up to date, and compares the definitions. The views of the
    /// source cannot be refreshed from then on, until the pair is closed.
    ///
    /// @param withLongTimeout the same database with a long timeout.
    /// @return false if the source is refreshing a view, so that this has to be repeated later.
    /// @throws IOException if the copy differs.
    public boolean prepare(DatabasePair withLongTimeout)
            throws IOException, SqlFailure, InterruptedException {
        // This shows before the writes stop whether the tables can be copied. Views may read them.
        List<String> large =
                pair.scope().isForeign()
                        ? new SmallTableCopy(withLongTimeout)
                                .rehearse(new RowComparison(withLongTimeout).unpublished())
                        : List.of();
        var views = new MaterializedViews(withLongTimeout);
        if (hasRows && views.exist()) {
            // The first round keeps the time short in which the source refuses a refresh.
            CopyDifference.requireNone(views.refresh());
            if (!DdlBlock.blockRefreshes(pair.source())) {
                return false;
            }
            CopyDifference.requireNone(views.refresh());
            CopyDifference.requireNone(views.compare());
        }
        compared = compare(withLongTimeout);
        requireRest(withLongTimeout, pair.scope().isForeign() ? large : compared.unpublished());
        return true;
    }

    private ComparedState compare(DatabasePair sessions) throws IOException, SqlFailure {
        // A change during the comparison must not become part of the fingerprint.
        String fingerprint = definitions.fingerprint(pair);
        String restoration = new CopyRelaxation(sessions).restoration();
        CopyDifference.requireNone(definitions.ofDatabase(sessions, restoration));
        return new ComparedState(
                fingerprint, restoration, new RowComparison(sessions).unpublished());
    }

    private static void requireRest(DatabasePair sessions, List<String> tables)
            throws IOException, SqlFailure, InterruptedException {
        CopyDifference.requireNone(new RowComparison(sessions).of(tables));
        // Creating a large object is not DDL, so it was not blocked.
        Diagnosis.DoctorFinding lost =
                CopyObstacle.LARGE_OBJECTS.find(
                        sessions.source(), sessions.name(), sessions.accepted());
        if (lost != null) {
            throw new IOException(
                    sessions.scope().isForeign()
                            ? "The source has large objects now, which logical replication does not copy. Cancel the import and use --method dump, or do without them with --accept %s."
                                    .formatted(ShellWord.of(sessions.nameOf("large objects")))
                            : lost.line());
        }
    }

    /// Waits until the target has everything that the source has committed so far.
    public void drain() throws IOException, SqlFailure, InterruptedException {
        if (hasRows) {
            CopyProgress.drain(pair);
        }
    }

    /// Waits for the last commits, and copies the sequences. The definitions are compared again
    /// only if a row of a catalog has changed.
    ///
    /// @throws IOException if the copy differs.
    public void finish() throws IOException, SqlFailure, InterruptedException {
        drain();
        if (compared == null || !compared.fingerprint().equals(definitions.fingerprint(pair))) {
            compared = compare(pair);
        }
        requireRest(
                pair,
                pair.scope().isForeign()
                        ? new SmallTableCopy(pair).finish(compared.unpublished())
                        : compared.unpublished());
        var sequences = new SequenceCopy(pair);
        sequences.copy();
        // The clients of a foreign source stay connected, and can still take numbers there.
        if (!pair.scope().isForeign()) {
            CopyDifference.requireNone(sequences.compare());
        }
    }

    /// Ends the relaxation, after which the target may reject replicated rows.
    public void restore() throws IOException, SqlFailure {
        pair.target()
                .execute(
                        "BEGIN;%s;COMMIT"
                                .formatted(Objects.requireNonNull(compared).restoration()));
    }
}
