package io.tamada.agent;

import io.tamada.agent.fencing.Deadman;
import io.tamada.agent.run.Version;
import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsInForce;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.failsafe.FailsafeBoard;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotBoard;
import io.tamada.core.order.Order;
import io.tamada.core.order.OrderBoard;
import io.tamada.core.postgres.ProbeBoard;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.runtime.SystemClock;
import io.tamada.platform.runtime.Waker;
import io.tamada.rest.RestSettings;
import io.tamada.rest.control.RestartSchedule;
import io.tamada.rest.health.FeatureHealthChecks;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The state that the agent's threads share: the HA loop, the REST API, the fencing thread and the
/// server monitor. Any thread may use any part of it at any time.
final class Shared {

    final SystemClock clock = new SystemClock();
    final Waker waker = new Waker();
    final ProbeBoard probe = new ProbeBoard();

    final WriteDeadline deadline = new WriteDeadline(this::wakeDeadman);
    final FailsafeBoard consent = new FailsafeBoard();
    final FeatureHealthChecks featureHealth = new FeatureHealthChecks();
    final OrderBoard orders = new OrderBoard();
    final RestartSchedule restarts = new RestartSchedule(waker::wake);
    final SnapshotBoard snapshots;
    final SettingsInForce settings;
    /// Null until the fencing layers have been created.
    volatile @Nullable Deadman deadman;

    private volatile RestSettings rest;

    /// @param onSnapshot receives the result of every HA loop cycle.
    Shared(AgentSettings settings, Consumer<Snapshot> onSnapshot) {
        this.snapshots = new SnapshotBoard(onSnapshot);
        this.settings = new SettingsInForce(settings);
        this.rest = SettingsMapping.rest(settings, Version.text());
    }

    RestSettings rest() {
        return rest;
    }

    void reloaded(AgentSettings next) {
        settings.reloaded(next);
        rest = SettingsMapping.rest(next, Version.text());
        waker.wake();
    }

    void serverChanged() {
        waker.wake();
        wakeDeadman();
    }

    void wakeDeadman() {
        if (deadman != null) {
            deadman.wake();
        }
    }

    boolean mayWrite() {
        return deadline.covers(clock.now());
    }

    boolean isPaused() {
        Snapshot snapshot = snapshots.latest();
        return snapshot != null && snapshot.config().pause();
    }

    /// Whether a requested restart of the server is pending or in progress.
    boolean isRestarting() {
        OrderBoard.Ticket ticket = orders.latest();
        return ticket != null && ticket.isOpen() && ticket.order() instanceof Order.Restart;
    }

    /// Returns 0 if the DCS has not been read yet.
    long storeLastSeenEpochSeconds() {
        Snapshot snapshot = snapshots.latest();
        Monotonic seenAt = snapshot == null ? null : snapshot.viewAt();
        return seenAt == null ? 0 : Instant.now().minus(seenAt.until(clock.now())).getEpochSecond();
    }
}
