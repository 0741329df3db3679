package io.tamada.rest.control;

import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Limits how many requests change or check the dynamic configuration at a time. Each of them
/// parses the stored configuration several times, however small its own body is.
public final class ConfigMemory {

    public static final String BUSY =
            "Other changes of the configuration are in progress. Retry later.";

    private static final int MAX_RUNNING = 4;

    /// While the configuration is longer than this, one request runs at a time.
    private static final int SMALL_CONFIG_LENGTH = 16 * 1024;

    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(10);
    private static final Semaphore FREE = new Semaphore(MAX_RUNNING, /* fair= */ true);

    private ConfigMemory() {}

    /// @param refusal gives the response if the request has waited too long.
    public static <T> T run(SnapshotHolder snapshots, Supplier<T> request, Supplier<T> refusal) {
        Snapshot now = snapshots.latest();
        boolean isSmall = now != null && now.config().json().length() <= SMALL_CONFIG_LENGTH;
        int share = isSmall ? 1 : MAX_RUNNING;
        try {
            if (!FREE.tryAcquire(share, WAIT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                return refusal.get();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return refusal.get();
        }
        try {
            return request.get();
        } finally {
            FREE.release(share);
        }
    }
}
