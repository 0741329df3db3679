package io.tamada.features.rotation;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// One account's entry in the secret store.
///
/// @param generation increases with every change. It is derived from the time, so that it also
///     increases after etcd has lost its data.
/// @param other the next password in the phase `ANNOUNCED`, and afterwards the previous one.
/// @param operation the ID of the rotation that has written the entry; empty if none has.
/// @param changedAt when `password` was set; null if it has never been rotated.
record ClusterPassword(
        long generation,
        String password,
        @Nullable String other,
        RotationPhase phase,
        String operation,
        @Nullable Instant changedAt) {

    enum RotationPhase {
        /// The members know the next password, but still present the present one.
        ANNOUNCED,
        /// The members present the new password, and still accept the previous one.
        SWITCHED,
        SETTLED
    }

    boolean hasReached(String rotation, RotationPhase wanted) {
        return operation.equals(rotation) && phase.compareTo(wanted) >= 0;
    }

    @Override
    public String toString() {
        return "ClusterPassword[%d, %s]".formatted(generation, phase);
    }
}
