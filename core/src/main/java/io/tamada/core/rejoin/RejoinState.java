package io.tamada.core.rejoin;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.member.RejoinNote;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Timeline;
import org.jspecify.annotations.Nullable;

/// What the loop remembers of this member's way back. Streaming ends it: then all is forgotten.
///
/// @param progress of what is under way; null when nothing is watched.
/// @param lag null while the lag is within the limit.
/// @param stalls how often in a row an operation of this rejoin stage was canceled because it
///     made no progress.
/// @param unrecoverable why this directory will never stream; null when it may.
/// @param rewindsExhaustedOn the leader's timeline against which rewinding was given up; or null.
/// @param copies the new copies, one after the other, of which none has streamed yet.
/// @param note what is told to the others; null when all is well.
@RecordBuilder
public record RejoinState(
        @Nullable ProgressWatch progress,
        @Nullable StandbyLag lag,
        int stalls,
        @Nullable String unrecoverable,
        @Nullable Timeline rewindsExhaustedOn,
        Copies copies,
        @Nullable RejoinNote note)
        implements RejoinStateBuilder.With {

    /// How often a new copy may be tried before that is given up: the first may have been a bad
    /// one, or its WAL may have gone before it streamed; what spoils every one is elsewhere.
    public static final int MAX_COPIES = 3;

    /// @param inARow how many.
    /// @param lastAt when the latest of them was there; null when there is none.
    public record Copies(int inARow, @Nullable Monotonic lastAt) {
        public static final Copies NONE = new Copies(0, null);

        public boolean areExhausted() {
            return inARow >= MAX_COPIES;
        }
    }

    public static final RejoinState NONE =
            new RejoinState(null, null, 0, null, null, Copies.NONE, null);

    public RejoinState withProgress(@Nullable ProgressWatch next, @Nullable StandbyLag nextLag) {
        return new RejoinState(
                next, nextLag, stalls, unrecoverable, rewindsExhaustedOn, copies, note);
    }

    /// What was under way got no further and was called off.
    public RejoinState cancelled() {
        return with().stalls(stalls + 1).progress(null).build();
    }

    /// A new copy is there: what was wrong with the old directory says nothing about it.
    ///
    /// @param at when it ended; told once more, it is the same copy.
    public RejoinState afterCopy(Monotonic at) {
        return at.equals(copies.lastAt())
                ? this
                : new RejoinState(
                        progress, null, 0, null, null, new Copies(copies.inARow() + 1, at), note);
    }

    /// pg_rewind has ended well: the directory holds the leader's data now.
    public RejoinState afterRewind() {
        return new RejoinState(progress, lag, 0, null, null, copies, note);
    }

    /// It streams.
    public RejoinState arrived() {
        return new RejoinState(progress, lag, 0, null, null, Copies.NONE, note);
    }
}
