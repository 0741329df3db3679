package io.tamada.features.backup.report;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The result of a test restore.
///
/// @param succeeded whether the backup was restored and has passed all checks.
/// @param member the member that has run the test.
/// @param backup the label of the backup; empty if none could be chosen.
/// @param timeline the timeline to which the backup was recovered.
/// @param seconds the time from the start of the restore to the end of the recovery.
/// @param bytes the size of the restored data directory.
/// @param message what was checked, or the cause of the failure.
/// @param lastSuccessAt when the latest successful test has finished.
public record ProofResult(
        boolean succeeded,
        Instant finishedAt,
        String member,
        String backup,
        int timeline,
        long seconds,
        long bytes,
        String message,
        @Nullable Instant lastSuccessAt) {

    /// The name of the latest result in etcd.
    public static final String RECORD = "proof";
}
