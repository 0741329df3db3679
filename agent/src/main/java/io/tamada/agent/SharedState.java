package io.tamada.agent;

import io.tamada.agent.fencing.FencingThread;
import io.tamada.agent.run.Version;
import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.EffectiveSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.failsafe.FailsafeState;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.order.ServerRequest;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.postgres.ProbeResultHolder;
import io.tamada.core.region.RegionInquiry;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.runtime.SystemClock;
import io.tamada.platform.runtime.Waker;
import io.tamada.rest.MonitoringState;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.control.RestartSchedule;
import io.tamada.rest.health.FeatureHealthChecks;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The state that the agent's threads share: the HA loop, the REST API, the fencing thread and the
/// server monitor. Any thread may use any part of it at any time.
final class SharedState {

    final SystemClock clock = new SystemClock();
    final Waker waker = new Waker();
    final ProbeResultHolder probe = new ProbeResultHolder();

    final WriteDeadline deadline = new WriteDeadline(this::wakeFencingThread);
    final FailsafeState failsafeState = new FailsafeState();
    final FeatureHealthChecks featureHealth = new FeatureHealthChecks();
    final MonitoringState monitoring = new MonitoringState();
    final ServerRequestSlot serverRequests = new ServerRequestSlot();
    final RestartSchedule restarts = new RestartSchedule(waker::wake);
    final RegionInquiry regionInquiry = new RegionInquiry(waker::wake);
    final SnapshotHolder snapshots;
    final EffectiveSettings settings;

    /// Null until the fencing layers have been created.
    volatile @Nullable FencingThread fencingThread;

    private volatile RestServerSettings rest;

    /// @param onSnapshot receives the result of every HA loop cycle.
    SharedState(AgentSettings settings, Consumer<Snapshot> onSnapshot) {
        this.snapshots = new SnapshotHolder(onSnapshot);
        this.settings = new EffectiveSettings(settings);
        this.rest = SettingsMapping.rest(settings, Version.text());
    }

    RestServerSettings rest() {
        return rest;
    }

    void reloaded(AgentSettings next) {
        settings.reloaded(next);
        rest = SettingsMapping.rest(next, Version.text());
        waker.wake();
    }

    void serverChanged() {
        waker.wake();
        wakeFencingThread();
    }

    void wakeFencingThread() {
        if (fencingThread != null) {
            fencingThread.wake();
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
        ServerRequestSlot.Ticket ticket = serverRequests.latest();
        return ticket != null
                && ticket.isOpen()
                && ticket.request() instanceof ServerRequest.Restart;
    }

    /// Whether an operator has requested a re-clone that copies the leader's own files.
    boolean isReinitializingFromLeader() {
        ServerRequestSlot.Ticket ticket = serverRequests.latest();
        return ticket != null
                && ticket.isOpen()
                && ticket.request() instanceof ServerRequest.Reinitialize(boolean fromLeader)
                && fromLeader;
    }

    /// Returns 0 if the DCS has not been read yet.
    long storeLastSeenEpochSeconds() {
        Snapshot snapshot = snapshots.latest();
        Monotonic seenAt = snapshot == null ? null : snapshot.viewAt();
        return seenAt == null ? 0 : Instant.now().minus(seenAt.until(clock.now())).getEpochSecond();
    }
}
