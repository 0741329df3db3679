package io.tamada.rest.document;

import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.RejoinNote;
import io.tamada.core.rejoin.ProgressWatch;
import org.jspecify.annotations.Nullable;

/// The progress of a member that is rejoining the cluster.
///
/// @param rung the rejoin stage.
/// @param attempt the number of the attempt in this stage.
/// @param reason why the member is in this stage.
/// @param unchangedSeconds the time since the last progress. Only the member itself reports it.
public record RejoinStatus(
        String rung, int attempt, String reason, @Nullable Long unchangedSeconds) {

    static @Nullable RejoinStatus of(@Nullable RejoinNote note, @Nullable Long unchangedSeconds) {
        return note == null
                ? null
                : new RejoinStatus(
                        note.step().label(), note.attempt(), note.reason(), unchangedSeconds);
    }

    static @Nullable RejoinStatus ofThisMember(Snapshot snapshot) {
        return of(snapshot.rejoinState().note(), secondsWithoutProgress(snapshot));
    }

    /// Returns null if no progress is being watched.
    public static @Nullable Long secondsWithoutProgress(Snapshot snapshot) {
        ProgressWatch progress = snapshot.rejoinState().progress();
        return progress == null
                ? null
                : Math.max(0, progress.movedAt().until(snapshot.at()).toSeconds());
    }
}
