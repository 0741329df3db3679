package io.tamada.postgres.copy;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.platform.process.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The backup repository as a source of standbys. The backup feature implements it. Every method
/// has a timeout of its own, and ends when its thread is interrupted. The message of an
/// `IOException` is shown to users.
public interface CloneRepository {

    /// @param backup null if pg_basebackup is to be used.
    /// @param reason completes the sentence "This method is used, because ...".
    record CloneChoice(@Nullable ChosenBackup backup, String reason) {}

    /// The beginning of the first segment that the standby must receive from its upstream.
    record ArchiveEnd(Timeline timeline, Lsn position) {}

    /// A backup from which a standby can catch up with its upstream.
    interface ChosenBackup {

        String label();

        /// The name of the WAL segment in which the backup begins.
        String firstSegment();

        /// The OIDs of the tablespaces in the backup.
        Set<String> tablespaces();

        /// Whether data checksums were enabled in the backup.
        boolean hasChecksums();

        ArchiveEnd archiveEnd();

        /// How long the restore may make no progress.
        Duration stallTimeout();

        /// Starts to restore the files into the data directory.
        ///
        /// @param variables are added to the environment of the processes.
        Tool restore(CloneLinks links, boolean isDelta, Map<String, String> variables, Path log)
                throws IOException;

        /// Describes a failed restore, without secrets.
        String describe(Tool.ToolResult failure);

        /// Verifies the backup against the new facts, and copies the WAL from the beginning of the
        /// backup to the present end of the archive into the directory.
        ArchiveEnd fetchWal(CloneFacts facts, Path directory)
                throws IOException, InterruptedException;
    }

    /// Whether the cluster has a repository.
    boolean exists() throws IOException, InterruptedException;

    CloneChoice choose(CloneFacts facts) throws IOException, InterruptedException;

    /// Logs how this member is cloned, and adds it to the cluster's events.
    void announce(String text);
}
