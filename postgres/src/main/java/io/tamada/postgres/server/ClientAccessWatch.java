package io.tamada.postgres.server;

import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.ClientAccess;
import io.tamada.core.postgres.ClientAccess.Serving;
import io.tamada.core.postgres.LoginFailure;
import io.tamada.core.postgres.ProbeResultHolder;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.time.Monotonic;
import io.tamada.postgres.server.LoginProbe.LoginProbeResult;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks what new clients experience, by logging in regularly, and publishes it for the health
/// checks. The status query can answer while every login fails, and can time out while clients are
/// served.
final class ClientAccessWatch {

    private static final Logger LOG = LoggerFactory.getLogger(ClientAccessWatch.class);

    /// Each login is a line in the log of a server with `log_connections`.
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final Duration RESTING_INTERVAL = Duration.ofSeconds(10);

    /// While the status query is slow, or after a failed login.
    private static final Duration URGENT_INTERVAL = Duration.ofSeconds(1);

    private final TimeSource time;
    private final ProbeResultHolder probeResults;
    private final Runnable wake;
    private final ProbeInterval pace = new ProbeInterval();

    /// Counts the resets, so that a login to an earlier postmaster is ignored.
    private long generation;

    private boolean acceptsConnections;
    private @Nullable ServerStatus lastStatus;
    private @Nullable Serving serving;
    private boolean isStatusSlow;
    private boolean isConfirmedByLogin;

    /// When the first of the current series of failed logins began; null after a success.
    private @Nullable Monotonic failingSince;

    private @Nullable LoginFailure failure;

    /// @param wake wakes the HA loop.
    ClientAccessWatch(TimeSource time, ProbeResultHolder probeResults, Runnable wake) {
        this.time = time;
        this.probeResults = probeResults;
        this.wake = wake;
    }

    /// Forgets everything, because the server is stopping, has exited or is not ready.
    synchronized void reset() {
        generation++;
        acceptsConnections = false;
        lastStatus = null;
        failingSince = null;
        failure = null;
        endFallback();
    }

    synchronized void statusAnswered(ServerStatus status) {
        acceptsConnections = true;
        lastStatus = status;
        endFallback();
    }

    /// The last status stays valid for a moment, during which a login has to confirm it.
    synchronized void statusTimedOut(Monotonic askedAt) {
        acceptsConnections = true;
        if (!isStatusSlow) {
            isStatusSlow = true;
            confirm(askedAt);
            pace.poke();
        }
    }

    synchronized void statusFoundServerFull() {
        acceptsConnections = true;
        isStatusSlow = false;
        confirm(time.now());
    }

    /// An administrator has terminated the session, which does not change the role of the server.
    /// The last status is kept, because a client may take the slot that has become free.
    synchronized void statusTerminated() {
        acceptsConnections = true;
        endFallback();
    }

    /// The status query has failed for another reason, so the role of the server is no longer
    /// known.
    synchronized void statusFailed() {
        acceptsConnections = true;
        lastStatus = null;
        endFallback();
    }

    /// Whether a recent login has shown that only the status query is slow.
    synchronized boolean isOnlyStatusSlow() {
        return isStatusSlow
                && isConfirmedByLogin
                && probeResults.access().confirmedStatus(time.now()) != null;
    }

    private void confirm(Monotonic at) {
        serving = lastStatus == null ? null : new Serving(lastStatus, at);
        publish();
    }

    private void endFallback() {
        serving = null;
        isStatusSlow = false;
        isConfirmedByLogin = false;
        publish();
    }

    private void publish() {
        probeResults.publishAccess(new ClientAccess(serving, failure));
    }

    /// Runs until the monitor is closed.
    void run(LoginProbe probe, BooleanSupplier rests, BooleanSupplier closed) {
        try {
            while (true) {
                pace.await(
                        isUrgent()
                                ? URGENT_INTERVAL
                                : rests.getAsBoolean() ? RESTING_INTERVAL : INTERVAL,
                        Duration.ZERO);
                if (closed.getAsBoolean()) {
                    return;
                }
                try {
                    check(probe);
                } catch (RuntimeException bug) {
                    LOG.error("The login check has failed", bug);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean isUrgent() {
        return isStatusSlow || failingSince != null;
    }

    private void check(LoginProbe probe) {
        long asked;
        boolean wasFailing;
        synchronized (this) {
            if (!acceptsConnections) {
                return;
            }
            asked = generation;
            wasFailing = failingSince != null;
        }
        Monotonic began = time.now();
        LoginProbeResult result = probe.check();
        if (result instanceof LoginProbeResult.Full && wasFailing && !probe.isOnlyFull()) {
            return;
        }
        if (record(asked, began, result)) {
            wake.run();
        }
    }

    /// @return whether logins have begun to fail, or work again.
    private synchronized boolean record(long asked, Monotonic began, LoginProbeResult result) {
        if (asked != generation) {
            return false;
        }
        boolean hadFailed = failure != null;
        if (result instanceof LoginProbeResult.Fails fails) {
            failingSince = failingSince == null ? began : failingSince;
            // A brief failure is not enough, because a 503 makes the proxy close every session.
            if (time.now().isAtOrAfter(failingSince.plus(URGENT_INTERVAL))) {
                failure = new LoginFailure(fails.remedy(), fails.reason(), failingSince);
            }
        } else {
            failingSince = null;
            failure = null;
        }
        if (isStatusSlow
                && lastStatus != null
                && result instanceof LoginProbeResult.Works works
                && works.inRecovery() == lastStatus.inRecovery()) {
            lastStatus = lastStatus.withReplayed(works.replayed());
            isConfirmedByLogin = true;
            confirm(time.now());
        }
        publish();
        if (failure != null && !hadFailed) {
            LOG.error(
                    "Every new login to PostgreSQL fails, and the health checks answer 503: {}",
                    failure.reason());
        } else if (failure == null && hadFailed) {
            LOG.info("New logins to PostgreSQL no longer fail");
        }
        return hadFailed != (failure != null);
    }
}
