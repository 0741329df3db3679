package io.tamada.core.quorum;

import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerStatus.ReplicationConnection;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Notices a standby that is connected but confirms nothing, as after a power failure or a cut
/// link. PostgreSQL would keep its connection, and commits would wait, for `wal_sender_timeout`.
public final class StandbySilence {

    /// A standby that another one can replace is given up after this time.
    public static final Duration TIMEOUT = Duration.ofMillis(900);

    /// Without its last standby, the cluster cannot fail over, so that one gets more time.
    public static final Duration LAST_STANDBY_TIMEOUT = Duration.ofMillis(2800);

    /// A longer time between two queries means that this machine has paused, and with it the WAL
    /// senders.
    private static final Duration MAX_INTERVAL = Duration.ofMillis(1200);

    private StandbySilence() {}

    /// Returns the status with the time for which each standby has been silent.
    ///
    /// @param before the previous result of this method; null if there is none.
    public static ServerStatus measured(@Nullable ServerStatus before, ServerStatus now) {
        if (before == null || before.inRecovery() || now.inRecovery()) {
            return now;
        }
        Duration interval =
                Collections.min(List.of(before.askedAt().until(now.askedAt()), MAX_INTERVAL));
        List<ReplicationConnection> connections = new ArrayList<>();
        for (ReplicationConnection connection : now.replication()) {
            connections.add(
                    before.replication().stream()
                            .filter(it -> isStuck(it, connection, before.position()))
                            .map(it -> connection.withSilentFor(it.silentFor().plus(interval)))
                            .findFirst()
                            .orElse(connection));
        }
        return now.withReplication(connections);
    }

    private static boolean isStuck(
            ReplicationConnection before, ReplicationConnection now, Lsn due) {
        Lsn flushed = now.flushed();
        return before.pid() == now.pid()
                && before.applicationName().equals(now.applicationName())
                && flushed != null
                && flushed.isBefore(due)
                && flushed.equals(before.flushed())
                && Objects.equals(now.written(), before.written());
    }

    /// Returns the lower-case names of the standbys that have been silent for this long.
    public static Set<String> names(ServerStatus status, Duration timeout) {
        return status.replication().stream()
                .filter(it -> it.silentFor().compareTo(timeout) >= 0)
                .map(it -> it.applicationName().toLowerCase(Locale.ROOT))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Returns those of [#names] for which commits can wait. A logical consumer is often silent.
    public static Set<String> listedNames(ServerStatus status, Duration timeout) {
        return names(
                status.withReplication(
                        status.replication().stream().filter(it -> it.syncPriority() > 0).toList()),
                timeout);
    }

    /// Returns whether a standby for which commits can wait has passed a timeout, or has recovered.
    public static boolean hasChanged(ServerStatus before, ServerStatus after) {
        return Stream.of(TIMEOUT, LAST_STANDBY_TIMEOUT)
                .anyMatch(timeout ->
                        !listedNames(before, timeout).equals(listedNames(after, timeout)));
    }
}
