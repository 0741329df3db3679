package io.tamada.dcs.grpc;

import io.tamada.dcs.kv.Bytes;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Wakes a listener when keys below a prefix change. Events only wake the listener, which then
/// reads the keys itself.
///
/// That makes the watch simple and robust. Every stream starts at the current revision and wakes
/// the listener once when etcd has confirmed it, so that earlier changes are read. No revision has
/// to be carried over, and no compaction can invalidate one. A stream that ends for any reason, or
/// that does not respond, is replaced by a new one.
public final class EtcdWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdWatch.class);

    /// How often the stream is asked for a sign of life while one is overdue.
    private static final Duration PROGRESS_REQUEST_INTERVAL = Duration.ofSeconds(1);

    /// A stream that has not answered for so long is given up.
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(50);
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final Endpoints endpoints;
    private final EtcdAuthToken credentials;
    private final Bytes prefix;
    private final ChangeListener listener;
    private final Runnable onStart;
    private final Thread thread;
    private volatile boolean closed;
    private volatile @Nullable String avoidedHost;
    private volatile Duration rest = Duration.ZERO;

    EtcdWatch(
            Endpoints endpoints,
            EtcdAuthToken credentials,
            Bytes prefix,
            ChangeListener listener,
            Runnable onStart) {
        this.endpoints = endpoints;
        this.credentials = credentials;
        this.prefix = prefix;
        this.listener = listener;
        this.onStart = onStart;
        thread = Thread.ofPlatform().name("tamada-etcd-watch").daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /// Sets how long a stream may be idle before a progress notification is requested.
    public void askAfter(Duration silence) {
        rest = silence;
    }

    /// Makes the watch leave this host whenever the other requests have left it.
    ///
    /// @param host null for none.
    void avoid(@Nullable String host) {
        avoidedHost = host;
    }

    private boolean followsRequests(Endpoint watched) {
        if (!watched.address().host().equals(avoidedHost)) {
            return false;
        }
        Endpoint next = endpoints.next(Set.of());
        return next != null && !next.address().host().equals(avoidedHost);
    }

    private void run() {
        Duration pause = MIN_RETRY_DELAY;
        while (!closed) {
            try {
                boolean lived = watchOnce();
                pause = lived ? MIN_RETRY_DELAY : longer(pause);
                Thread.sleep(pause);
            } catch (InterruptedException _) {
                if (!closed) {
                    LOG.warn("the etcd watch was interrupted and will be restarted");
                }
            } catch (RuntimeException bug) {
                LOG.error("the etcd watch failed and will be restarted", bug);
                LockSupport.parkNanos(MAX_RETRY_DELAY.toNanos());
            }
        }
    }

    private static Duration longer(Duration pause) {
        Duration doubled = pause.multipliedBy(2);
        return doubled.compareTo(MAX_RETRY_DELAY) < 0 ? doubled : MAX_RETRY_DELAY;
    }

    /// Watches until the stream ends.
    ///
    /// @return whether etcd had confirmed it.
    private boolean watchOnce() throws InterruptedException {
        endpoints.refresh();
        Endpoint endpoint = endpoints.next(Set.of());
        if (endpoint == null) {
            return false;
        }
        var refused = credentials.ensure(endpoint, IDLE_TIMEOUT);
        if (refused != null) {
            gaveUp(endpoint, refused.failure(), refused.reason());
            return false;
        }
        WatchStream stream = new WatchStream(prefix, listener, onStart);
        try {
            stream.open(endpoint.channel(), credentials.headers());

            boolean asked = false;
            while (!stream.endsWithin(
                    asked ? PROGRESS_REQUEST_INTERVAL : untilProgressRequest(stream))) {
                endpoints.refresh();
                if (!endpoints.has(endpoint) || followsRequests(endpoint)) {
                    return true;
                }
                Duration overdue =
                        stream.wasConfirmed() ? stream.idleTime().minus(rest) : stream.idleTime();
                if (overdue.compareTo(IDLE_TIMEOUT) > 0 && asked) {
                    endpoints.timedOut(endpoint, "the watch does not respond");
                    return stream.wasConfirmed();
                }
                asked = !overdue.isNegative();
                if (asked) {
                    stream.requestProgress();
                }
            }
            gaveUp(endpoint, stream.failure(), stream.reason());
            return stream.wasConfirmed();
        } finally {
            stream.close();
        }
    }

    private Duration untilProgressRequest(WatchStream stream) {
        Duration left = rest.minus(stream.idleTime());
        return stream.wasConfirmed() && left.compareTo(PROGRESS_REQUEST_INTERVAL) > 0
                ? left
                : PROGRESS_REQUEST_INTERVAL;
    }

    private void gaveUp(Endpoint endpoint, CallAttempt.CallFailure failure, String reason) {
        if (closed) {
            return;
        }
        LOG.debug("the etcd watch at {} ended ({}); starting a new watch", endpoint, reason);
        switch (failure) {
            case TOKEN_REFUSED -> credentials.drop();
            case NO_LEADER, LEARNER, UNAVAILABLE -> endpoints.refusing(endpoint, reason);
            case TIMED_OUT, LEASE_NOT_FOUND, REJECTED -> {}
        }
    }

    /// Ends the watch; nobody is woken after this returned.
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(CLOSE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
