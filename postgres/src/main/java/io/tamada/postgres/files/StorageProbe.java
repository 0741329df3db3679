package io.tamada.postgres.files;

import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.Storage;
import io.tamada.core.postgres.Storage.Space;
import io.tamada.core.time.Monotonic;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes to the server's storage every few seconds, on a separate thread that may hang
/// indefinitely. Readers of the result never block, and can see that the write hangs.
public final class StorageProbe {

    private static final Logger LOG = LoggerFactory.getLogger(StorageProbe.class);

    public static final Duration INTERVAL = Duration.ofSeconds(2);
    public static final Duration RESTING_INTERVAL = Duration.ofSeconds(10);

    /// A write that takes longer than this is reported as stalled. The cluster setting
    /// `storage_timeout` determines how long a stall is tolerated.
    static final Duration LATE_AFTER = Duration.ofSeconds(2);

    /// Where to write.
    interface ProbeTarget {

        /// Returns when what it has written is on the disk.
        void write() throws IOException;

        /// The free space of the data directory's file system; null if it is unknown.
        @Nullable Space data() throws IOException;

        /// The free space of the WAL's file system, if that is a separate one; null otherwise.
        @Nullable Space wal() throws IOException;
    }

    private final TimeSource time;
    private final ProbeTarget target;
    private final BooleanSupplier mayWrite;
    private final Supplier<Duration> interval;
    private final Runnable onChange;
    private final Thread thread;

    private volatile Storage latest = Storage.UNPROBED;
    private volatile @Nullable Monotonic startedAt;
    private volatile boolean closed;

    /// @param mayWrite whether there is a data directory on which no task is running.
    /// @param onChange called when a problem begins or ends.
    public StorageProbe(
            TimeSource time,
            ProbeTarget target,
            BooleanSupplier mayWrite,
            Supplier<Duration> interval,
            Runnable onChange) {
        this.time = time;
        this.target = target;
        this.mayWrite = mayWrite;
        this.interval = interval;
        this.onChange = onChange;
        this.thread = Thread.ofPlatform().name("storage-probe").daemon(true).unstarted(this::probe);
    }

    public void start() {
        thread.start();
    }

    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }

    public Storage observe() {
        Storage known = latest;
        Monotonic begun = startedAt;
        if (begun == null || time.now().isBefore(begun.plus(LATE_AFTER))) {
            return known;
        }
        Monotonic since = known.failingSince();
        return new Storage(
                new Storage.Stalled(since == null ? begun : since), known.data(), known.wal());
    }

    private void probe() {
        while (!closed) {
            if (mayWrite.getAsBoolean()) {
                write();
            } else {
                latest = Storage.UNPROBED;
            }
            LockSupport.parkNanos(interval.get().toNanos());
        }
    }

    private void write() {
        Monotonic begun = time.now();
        startedAt = begun;
        Storage before = latest;
        Storage after;
        try {
            target.write();
            after = new Storage(new Storage.Good(begun), target.data(), target.wal());
        } catch (IOException failure) {
            Monotonic since = before.failingSince();
            after =
                    new Storage(
                            new Storage.Failing(reason(failure), since == null ? begun : since),
                            space(target::data, before.data()),
                            space(target::wal, before.wal()));
        }
        latest = after;
        startedAt = null;
        report(before, after, begun);
        if ((before.problem() == null) != (after.problem() == null)) {
            onChange.run();
        }
    }

    private interface SpaceQuery {

        @Nullable Space query() throws IOException;
    }

    /// Returns the current free space after a failed write, or the last known value.
    private static @Nullable Space space(SpaceQuery place, @Nullable Space before) {
        try {
            return place.query();
        } catch (IOException silent) {
            return before;
        }
    }

    private void report(Storage before, Storage after, Monotonic begun) {
        if (!time.now().isBefore(begun.plus(LATE_AFTER))) {
            LOG.warn("A write to the storage took {} ms", begun.until(time.now()).toMillis());
        }
        if (after.problem() != null && before.problem() == null) {
            LOG.warn("{}", after.problem());
        } else if (after.problem() == null && before.problem() != null) {
            LOG.info("The storage accepts writes again");
        }
    }

    /// Uses only the operating system's reason of a file system exception, so that the text is
    /// stable.
    private static String reason(IOException failure) {
        String text =
                failure instanceof java.nio.file.FileSystemException named
                                && named.getReason() != null
                        ? named.getReason()
                        : failure.getMessage();
        return text == null || text.isEmpty() ? failure.getClass().getSimpleName() : text;
    }
}
