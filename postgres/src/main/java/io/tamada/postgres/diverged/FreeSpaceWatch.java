package io.tamada.postgres.diverged;

import io.tamada.platform.os.FileFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes kept WAL as soon as a tool that fills the data directory needs its space.
///
/// It would be too late to remove the WAL after the tool has failed. A pg_rewind that fails halfway
/// has already replaced the local WAL, so it usually cannot be repeated.
public final class FreeSpaceWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FreeSpaceWatch.class);

    /// A tool that writes 1 GB per second uses less than a sixth of the reserve in this time.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private final KeptWalStore store;
    private volatile boolean isClosed;

    FreeSpaceWatch(KeptWalStore store) {
        this.store = store;
        Thread.ofPlatform().name("diverged-wal-space").daemon().start(this::watch);
    }

    private void watch() {
        boolean hasWarned = false;
        while (!isClosed) {
            try {
                store.releaseIfDiskIsFull();
            } catch (IOException failure) {
                if (!hasWarned) {
                    LOG.warn("Cannot remove the diverged WAL: {}", FileFailure.text(failure));
                }
                hasWarned = true;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
