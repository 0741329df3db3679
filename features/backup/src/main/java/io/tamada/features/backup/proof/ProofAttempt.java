package io.tamada.features.backup.proof;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The latest proof that has ended, even by a cancellation. It is stored in etcd for the schedule.
///
/// @param operation the ID of the operation.
/// @param repository the location of the repository at that time.
/// @param timeline the timeline of the primary at that time; 0 if it is unknown.
/// @param lastFailoverProofAt the end of the latest proof that a failover has caused.
record ProofAttempt(
        String operation,
        Instant endedAt,
        boolean succeeded,
        String repository,
        int timeline,
        @Nullable Instant lastFailoverProofAt) {

    static final String RECORD = "proof-attempt";
}
