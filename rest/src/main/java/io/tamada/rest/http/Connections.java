package io.tamada.rest.http;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// All open connections and the bounds on them.
///
/// Intuition: whoever holds a connection without using it must not keep others out. When there
/// are too many, the one that has been silent longest goes, and those that have never sent a
/// whole request go before those that have. So a new health check always gets in, and no client
/// can tie up more than a bounded amount of memory or time.
///
/// Confined to the event loop of the server, which has only one.
final class Connections {

    private final ConnectionLimits limits;
    private final LinkedHashSet<Connection> unused = new LinkedHashSet<>();
    private final LinkedHashSet<Connection> used = new LinkedHashSet<>();
    private @Nullable Future<?> sweeping;

    Connections(ConnectionLimits limits) {
        this.limits = limits;
    }

    ConnectionLimits limits() {
        return limits;
    }

    /// Looks at the timeouts, until no connection is left.
    void watch(EventLoop loop) {
        if (sweeping == null) {
            sweeping =
                    loop.schedule(
                            () -> sweepAndContinue(loop), untilNextSweep(), TimeUnit.NANOSECONDS);
        }
    }

    private void sweepAndContinue(EventLoop loop) {
        try {
            sweep(System.nanoTime());
        } finally {
            sweeping = null;
            if (open() > 0) {
                watch(loop);
            }
        }
    }

    /// A phase that begins later cannot time out before the shortest limit has passed.
    private long untilNextSweep() {
        long nowNanos = System.nanoTime();
        long nanos =
                Collections.min(List.of(limits.request(), limits.idle(), limits.unread()))
                        .toNanos();
        for (Set<Connection> connections : List.of(unused, used)) {
            for (Connection connection : connections) {
                nanos = Math.min(nanos, connection.nanosLeft(nowNanos));
            }
        }
        return Math.max(nanos, ConnectionLimits.SWEEP_INTERVAL.toNanos());
    }

    void opened(Connection connection) {
        if (open() >= limits.connections()) {
            Connection oldest = oldest();
            if (oldest != null) {
                closed(oldest);
                oldest.close();
            }
        }
        unused.add(connection);
    }

    void closed(Connection connection) {
        if (!unused.remove(connection)) {
            used.remove(connection);
        }
    }

    /// A whole request has come in: this client means it.
    void used(Connection connection) {
        unused.remove(connection);
        used.addLast(connection);
    }

    int open() {
        return unused.size() + used.size();
    }

    /// Closes whatever has waited too long.
    void sweep(long nowNanos) {
        List<Connection> late = new ArrayList<>();
        for (Connection connection : unused) {
            if (connection.isLate(nowNanos)) {
                late.add(connection);
            }
        }
        for (Connection connection : used) {
            if (connection.isLate(nowNanos)) {
                late.add(connection);
            }
        }
        for (Connection connection : late) {
            closed(connection);
            connection.expire();
        }
    }

    private @Nullable Connection oldest() {
        if (!unused.isEmpty()) {
            return unused.getFirst();
        }
        return used.isEmpty() ? null : used.getFirst();
    }
}
