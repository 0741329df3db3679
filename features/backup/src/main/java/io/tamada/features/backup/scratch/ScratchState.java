package io.tamada.features.backup.scratch;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.RestoreTarget;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The point to which the server in a [ScratchDirectory] has been recovered.
///
/// @param backup the label of the backup from which the recovery has started.
/// @param position the end of the last record that was replayed.
/// @param timeline the timeline on which that record was written.
/// @param lastCommit null if no commit was replayed.
/// @param nextTransaction shows whether the user has written to the server since.
public record ScratchState(
        String systemId,
        String backup,
        String position,
        int timeline,
        @Nullable Instant lastCommit,
        long nextTransaction) {

    /// Returns the backup of this state if the plan's target is reached by replaying more WAL, and
    /// null if the target is earlier or belongs to another history.
    public @Nullable BackupEntry continuedBy(RestorePlan plan) {
        Lsn reached = Lsn.parse(position);
        boolean isLater =
                switch (plan.target()) {
                    case RestoreTarget.AtTime(Instant time) ->
                            lastCommit == null || !time.isBefore(lastCommit);
                    case RestoreTarget.AtLsn(Lsn lsn) -> !lsn.isBefore(reached);
                    case RestoreTarget.AtBackup _, RestoreTarget.EndOfDivergedWal _ -> false;
                    case RestoreTarget.Latest _ -> true;
                };
        return isLater
                        && systemId.equals(plan.catalog().systemId())
                        && plan.ancestry().timelineBefore(reached) == timeline
                ? plan.backups().stream()
                        .filter(it -> it.label().equals(backup))
                        .findFirst()
                        .orElse(null)
                : null;
    }
}
