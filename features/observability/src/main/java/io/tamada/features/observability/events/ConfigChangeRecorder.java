package io.tamada.features.observability.events;

import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.port.TimeSource;
import java.time.Instant;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Lets the leader add to the configuration history the changes that other tools have made. Tamada
/// records its own changes in the transaction that makes them.
final class ConfigChangeRecorder {

    private final Predicate<Instant> updateHistory;
    private final PendingWrites waiting;

    /// The configuration that this member last saw as the leader; null while it is not the leader.
    private @Nullable String lastSeen;

    /// @param updateHistory records a change at the given time, and returns whether it succeeded.
    ConfigChangeRecorder(Predicate<Instant> updateHistory, TimeSource clock) {
        this.waiting = new PendingWrites(1, clock);
        this.updateHistory = updateHistory;
    }

    void observed(Snapshot snapshot, Instant at) {
        if (!(snapshot.lease() instanceof LeaderLease.Held)) {
            lastSeen = null;
        } else if (snapshot.view() != null
                && snapshot.view().config() != null
                && !snapshot.view().config().json().equals(lastSeen)) {
            lastSeen = snapshot.view().config().json();
            waiting.add(() -> updateHistory.test(at));
        }
    }

    /// @return false if the write has to be retried.
    boolean flush() {
        return waiting.flush();
    }
}
