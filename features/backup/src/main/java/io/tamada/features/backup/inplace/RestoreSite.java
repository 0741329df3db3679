package io.tamada.features.backup.inplace;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.rest.api.UnavailableException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the steps of an in-place restore observe and change on one member.
public interface RestoreSite {

    /// A restored copy that has been recovered, promoted and shut down.
    ///
    /// @param checkpoint the position of its shutdown checkpoint.
    /// @param notices what the operator must know about its recovery, in whole sentences.
    record RecoveredCopy(Timeline timeline, Lsn checkpoint, List<String> notices) {}

    /// The end of the WAL of a primary that was shut down cleanly.
    ///
    /// @param lastRecord the record before the shutdown checkpoint. Every commit precedes it.
    record WalEnd(int timeline, Lsn lastRecord) {}

    /// Returns why this member's files or another member's release prevent a restore, or null.
    @Nullable String obstacle(ClusterView view);

    /// Restores and recovers a copy on a newly claimed timeline. The cluster keeps running.
    void prepareCopy(String operation, InPlaceRestoreRequest request, boolean hasPrimary)
            throws BackupException, UnavailableException, InterruptedException;

    /// Returns null unless the copy is ready, and has not been installed completely.
    @Nullable RecoveredCopy copy(String operation) throws BackupException;

    /// Whether any files of the copy, or of the data that it has replaced, are left.
    boolean hasFiles(String operation);

    void removeFiles(String operation) throws BackupException;

    /// Lets the archive catch up and writes a checkpoint, so that the shutdown is short.
    void prepareShutdown() throws BackupException, InterruptedException;

    /// Whether the local server is down, and the HA loop keeps it down.
    boolean isStopped();

    /// Returns null unless the local server was a primary and has been shut down cleanly.
    @Nullable WalEnd walEnd() throws BackupException, InterruptedException;

    /// Archives the WAL that the stopped primary has left.
    void archive(WalEnd end) throws BackupException, InterruptedException;

    /// Whether a fresh listing of the repository has a backup and all WAL to reach this end.
    boolean isRestorable(WalEnd end) throws BackupException, InterruptedException;

    /// Replaces the local data with the copy, or completes an interrupted replacement.
    void install(String operation) throws BackupException, InterruptedException;

    void event(EventKind kind, String text, String actor);
}
