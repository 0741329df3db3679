package io.tamada.core.lease;

import java.time.Duration;

/// What etcd reports about a lease. It is shown to operators; no decision depends on it.
///
/// @param remaining in whole seconds, rounded down.
public record LeaseState(long leaseId, Duration granted, Duration remaining) {

    /// At least this much time has passed since the last renewal.
    public Duration sinceRenewal() {
        return granted.minus(remaining).minusSeconds(1);
    }
}
