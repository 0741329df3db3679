package io.tamada.agent;

import io.tamada.agent.run.StandInMark;
import io.tamada.core.decision.Action;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.AgentRestart;
import io.tamada.core.loop.Snapshot;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.runtime.Deadline;
import io.tamada.rest.RestServer;
import io.tamada.rest.health.HealthFacts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements both sides of a hot restart, in which the agent restarts while the server keeps
/// running: how the old agent exits on SIGUSR1, and when the new agent starts its REST API.
final class HotRestart {

    /// `EX_TEMPFAIL`. It is not zero, so supervisors that restart only on failure also start the
    /// new agent.
    static final int EXIT_CODE = 75;

    private static final Logger LOG = LoggerFactory.getLogger(HotRestart.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration BIND_RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration FEATURE_TIMEOUT = Duration.ofSeconds(5);

    private final SharedState shared;
    private final StandInMark mark;
    private final AtomicBoolean asked = new AtomicBoolean();
    private boolean isLastCycle;

    HotRestart(SharedState shared, Path dataDirectory) {
        this.shared = shared;
        this.mark = StandInMark.of(dataDirectory);
    }

    /// Requests a hot restart. Called on SIGUSR1.
    void request() {
        asked.set(true);
        shared.waker.wake();
    }

    /// Called after every HA loop cycle. One complete cycle runs after the signal, so that the
    /// lease is renewed and the guard is armed before the agent exits.
    ///
    /// @return null if the agent keeps running.
    Action.@Nullable Exit afterCycle() {
        Snapshot last = shared.snapshots.latest();
        if (!isLastCycle || last == null) {
            isLastCycle = asked.getAndSet(false);
            if (isLastCycle) {
                shared.waker.wake();
            }
            return null;
        }
        isLastCycle = false;
        String whyNot =
                shared.isRestarting()
                        ? "a restart of PostgreSQL is in progress"
                        : AgentRestart.whyNot(last, shared.deadline.current(), shared.clock.now());
        if (whyNot != null) {
            LOG.warn("the hot restart of the agent is refused: {}", whyNot);
            return null;
        }
        return new Action.Exit(
                EXIT_CODE, "the agent is exiting for a hot restart; PostgreSQL keeps running");
    }

    boolean hasStandIn() {
        return mark.isTaken();
    }

    /// Starts the API once it can answer health checks correctly, because a proxy disconnects
    /// clients after only a few 503 responses.
    void relieveStandIn(RestServer rest) {
        Thread.ofPlatform().name("succession").daemon().start(() -> relieve(rest));
    }

    private void relieve(RestServer rest) {
        try {
            while (!isReadyToServe() && mark.isTaken()) {
                Thread.sleep(POLL_INTERVAL);
            }
            awaitFeatureHealthChecks();
            while (rest.startSharingPort() instanceof RestServer.ListenResult.Refused(String why)) {
                LOG.error("{}", why);
                Thread.sleep(BIND_RETRY_INTERVAL);
            }
            mark.remove();
        } catch (IOException failure) {
            LOG.warn("{}", FileFailure.text(failure));
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    /// A feature that hangs or has failed delays the API only for a limited time.
    private void awaitFeatureHealthChecks() throws InterruptedException {
        Deadline deadline = Deadline.after(FEATURE_TIMEOUT, shared.clock);
        while (!shared.featureHealth.areSettled() && mark.isTaken() && !deadline.hasPassed()) {
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private boolean isReadyToServe() {
        Snapshot last = shared.snapshots.latest();
        return last != null
                && last.self() != null
                && !(last.lease() instanceof LeaderLease.PreviousRun)
                && (last.postgres().isDown()
                        || HealthFacts.recentStatus(shared.probe.latest(), shared.clock.now())
                                != null);
    }
}
