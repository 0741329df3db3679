package io.tamada.postgres.server;

import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.takeover.HeartbeatState;
import io.tamada.core.time.Monotonic;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends empty queries to the primary. PostgreSQL answers them itself, so a pause or a restart of
/// the primary's agent raises no suspicion, and the heartbeats need no port of their own.
final class HeartbeatSender {

    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatSender.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final String STARTING_OR_STOPPING = "57P03";

    private final InstanceParts instance;
    private final Upstream primary;
    private final TimeSource time;
    private final Runnable wake;

    private volatile @Nullable HeartbeatState state;
    private volatile boolean closed;

    HeartbeatSender(InstanceParts instance, Upstream primary, TimeSource time, Runnable wake) {
        this.instance = instance;
        this.primary = primary;
        this.time = time;
        this.wake = wake;
    }

    HeartbeatSender start() {
        Thread.ofPlatform().name("heartbeat").daemon().start(this::send);
        Thread.ofPlatform().name("heartbeat-timer").daemon().start(this::reportOverdue);
        return this;
    }

    Upstream primary() {
        return primary;
    }

    @Nullable HeartbeatState state() {
        return state;
    }

    void close() {
        closed = true;
    }

    private void send() {
        String lastError = "";
        while (!closed) {
            try (Connection connection =
                    instance.sessions()
                            .remote(
                                    primary,
                                    instance.settings().roles().forRewind(),
                                    Sessions.SessionKind.ORDINARY,
                                    RESPONSE_TIMEOUT)) {
                lastError = "";
                exchange(connection);
                pause(HeartbeatState.INTERVAL);
            } catch (SQLException failure) {
                if (failure instanceof PSQLException refusal
                        && refusal.getServerErrorMessage() != null
                        && !STARTING_OR_STOPPING.equals(refusal.getSQLState())) {
                    // A server that refuses only this login still serves its clients.
                    state = null;
                }
                String error = String.valueOf(failure.getMessage());
                if (!closed && !error.equals(lastError)) {
                    LOG.info("Cannot send heartbeats to {}: {}", primary, error);
                }
                lastError = error;
                pause(RETRY_INTERVAL);
            }
        }
    }

    private void exchange(Connection connection) throws SQLException {
        // The first query loads classes, so its response time says nothing about the primary.
        boolean _ = connection.isValid(0);
        for (Monotonic sentAt = time.now(); !closed && connection.isValid(0); sentAt = time.now()) {
            HeartbeatState before = state;
            Monotonic now = time.now();
            HeartbeatState after = HeartbeatState.answered(before, sentAt, now);
            state = after;
            // A deposed primary may respond long after this standby has stopped watching it.
            if (!closed && !after.isRegular() && (before == null || before.isRegular())) {
                LOG.warn(
                        "A heartbeat to {} took {} ms; this standby proposes no takeover for ten minutes",
                        primary,
                        after.slowest().toMillis());
            }
            if (before == null || now.isAtOrAfter(before.overdueAt())) {
                // Only a newer heartbeat can withdraw a proposal, so the next one follows now.
                wake.run();
            } else {
                pause(HeartbeatState.INTERVAL);
            }
        }
    }

    private void reportOverdue() {
        HeartbeatState reported = null;
        while (!closed) {
            HeartbeatState last = state;
            Duration left =
                    last == null || last.equals(reported)
                            ? HeartbeatState.INTERVAL
                            : time.now().until(last.overdueAt());
            if (left.isPositive()) {
                pause(left);
            } else {
                reported = last;
                wake.run();
            }
        }
    }

    private static void pause(Duration length) {
        LockSupport.parkNanos(length.toNanos());
    }
}
