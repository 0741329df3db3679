package io.tamada.features.backup.scratch;

import io.tamada.command.ReadableUnits;
import io.tamada.features.backup.repository.BackupException;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Keeps a temporary server from filling a disk, which the member may share with it.
public final class DiskSpaceWatch {

    private static final long MIN_RESERVE = 256L << 20;
    private static final long MAX_RESERVE = 10L << 30;

    /// The space for the WAL that a recovery keeps at least.
    private static final long WAL_ALLOWANCE = 256L << 20;

    private static final Duration INTERVAL = Duration.ofMillis(500);

    /// Work that ends promptly if its thread is interrupted.
    public interface WatchedWork<T> {
        T run() throws BackupException, InterruptedException;
    }

    private DiskSpaceWatch() {}

    /// Returns the space that must stay free on a file system of this size.
    static long reserve(long totalBytes) {
        return Math.clamp(totalBytes / 10, MIN_RESERVE, MAX_RESERVE);
    }

    /// Returns null if a backup of this size fits.
    static @Nullable String shortage(
            Path place, long backupBytes, long freeBytes, long totalBytes) {
        long reserve = reserve(totalBytes);
        return freeBytes >= backupBytes + WAL_ALLOWANCE + reserve
                ? null
                : "There is too little disk space in %s: %s is free, but the restore needs %s, and %s must stay free."
                        .formatted(
                                place,
                                ReadableUnits.bytes(freeBytes),
                                ReadableUnits.bytes(backupBytes + WAL_ALLOWANCE),
                                ReadableUnits.bytes(reserve));
    }

    /// Runs the work if the backup fits, and interrupts it if the free space falls below the
    /// reserve. The size of the backup does not tell how much the WAL will add.
    public static <T> T run(Path place, long backupBytes, WatchedWork<T> work)
            throws BackupException, InterruptedException {
        File disk = place.toFile();
        String shortage = shortage(place, backupBytes, disk.getUsableSpace(), disk.getTotalSpace());
        if (shortage != null) {
            throw new BackupException(shortage);
        }
        return run(place, reserve(disk.getTotalSpace()), disk::getUsableSpace, work);
    }

    /// Runs the work, and interrupts it if the free space falls below this reserve.
    public static <T> T run(Path place, long reserve, LongSupplier freeBytes, WatchedWork<T> work)
            throws BackupException, InterruptedException {
        Thread worker = Thread.currentThread();
        AtomicBoolean isDecided = new AtomicBoolean();
        Thread watcher =
                Thread.ofPlatform()
                        .daemon()
                        .name("disk-space-watch")
                        .start(() -> {
                            while (!isDecided.get() && freeBytes.getAsLong() >= reserve) {
                                LockSupport.parkNanos(INTERVAL.toNanos());
                            }
                            synchronized (isDecided) {
                                if (!isDecided.getAndSet(true)) {
                                    worker.interrupt();
                                }
                            }
                        });
        T result;
        try {
            result = work.run();
        } catch (BackupException | InterruptedException | RuntimeException failure) {
            end(isDecided, watcher, place, reserve);
            throw failure;
        }
        end(isDecided, watcher, place, reserve);
        return result;
    }

    private static void end(AtomicBoolean isDecided, Thread watcher, Path place, long reserve)
            throws BackupException {
        synchronized (isDecided) {
            if (isDecided.getAndSet(true)) {
                boolean _ = Thread.interrupted();
                throw new BackupException(
                        "There is too little disk space in %s: the restore was stopped when less than %s was free."
                                .formatted(place, ReadableUnits.bytes(reserve)));
            }
        }
        LockSupport.unpark(watcher);
    }
}
