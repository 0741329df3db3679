package io.tamada.features.backup.proof;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Decides whether a proof is due. A new leader reaches the same decision as its predecessor.
final class ProofRules {

    private static final Duration FAILOVER_INTERVAL = Duration.ofDays(1);
    private static final Duration RETRY_INTERVAL = Duration.ofDays(1);

    /// A new backup may have removed the cause of a failure.
    private static final Duration RETRY_INTERVAL_AFTER_BACKUP = Duration.ofHours(1);

    enum ProofReason {
        FIRST_BACKUP,
        SCHEDULE,
        RETRY,
        FAILOVER
    }

    /// The present state of the cluster.
    ///
    /// @param newestBackupAt null if no backup is known, also if the repository is unreachable.
    /// @param timeline 0 if it is unknown.
    record ProofSubject(String repository, @Nullable Instant newestBackupAt, int timeline) {}

    private ProofRules() {}

    /// Returns null if no proof is due.
    static @Nullable ProofReason due(
            Duration interval, @Nullable ProofAttempt last, ProofSubject subject, Instant now) {
        Instant backupAt = subject.newestBackupAt();
        if (interval.isZero()) {
            return null;
        } else if (last == null || !last.repository().equals(subject.repository())) {
            return backupAt == null ? null : ProofReason.FIRST_BACKUP;
        }
        boolean hasNewBackup = backupAt != null && backupAt.isAfter(last.endedAt());
        Duration retry = hasNewBackup ? RETRY_INTERVAL_AFTER_BACKUP : RETRY_INTERVAL;
        Instant failoverProofAt = last.lastFailoverProofAt();
        if (last.timeline() != 0
                && subject.timeline() > last.timeline()
                && (failoverProofAt == null
                        || hasPassed(FAILOVER_INTERVAL, failoverProofAt, now))) {
            return ProofReason.FAILOVER;
        } else if (!last.succeeded() && hasPassed(retry, last.endedAt(), now)) {
            return ProofReason.RETRY;
        }
        return hasPassed(interval, last.endedAt(), now) ? ProofReason.SCHEDULE : null;
    }

    /// A record from the distant future, which a wrong clock has written, must not suspend proofs.
    private static boolean hasPassed(Duration interval, Instant since, Instant now) {
        return Duration.between(since, now).abs().compareTo(interval) >= 0;
    }
}
