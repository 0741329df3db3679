package io.tamada.core.postgres;

import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// The result of the last write to the instance's storage. The agent writes and flushes a small
/// file in the data directory, and another in the WAL directory if that is on a different file
/// system.
///
/// A responding server proves nothing about its disk. A backend that reads from memory, or a WAL
/// sender, can run without a disk for a long time.
///
/// @param data the space in the data directory's file system; null if it is not known.
/// @param wal the space in the WAL's file system; null if it is the same file system.
public record Storage(StorageHealth verdict, @Nullable Space data, @Nullable Space wal) {

    /// No write was attempted yet, or there is no data directory.
    public static final Storage UNPROBED = new Storage(new Unprobed(), null, null);

    /// A server that starts or is promoted needs a new WAL segment; this is their usual size.
    private static final long WAL_SEGMENT_BYTES = 16L << 20;

    public sealed interface StorageHealth {}

    public record Unprobed() implements StorageHealth {}

    /// The storage accepts writes.
    ///
    /// @param confirmedAt when the last successful write started.
    public record Good(Monotonic confirmedAt) implements StorageHealth {}

    /// The storage has refused a write: full, read-only, broken.
    ///
    /// @param since when the first of these writes was begun.
    public record Failing(String reason, Monotonic since) implements StorageHealth {}

    /// A write was begun and has not returned.
    ///
    /// @param since when it was begun, or the failing one before it.
    public record Stalled(Monotonic since) implements StorageHealth {}

    /// The space in bytes that the file system offers to the server's user.
    public record Space(long freeBytes, long totalBytes) {}

    /// Returns the problem as a text that stays the same while the problem lasts, or null if none
    /// is known.
    public @Nullable String problem() {
        return switch (verdict) {
            case Failing(String reason, _) -> "its storage rejects writes: " + reason;
            case Stalled _ -> "its storage hangs: a write has not completed";
            case Unprobed _, Good _ -> null;
        };
    }

    /// Returns why no server may become a primary here, or null if it may. The reason is a storage
    /// problem, or too little free space for a WAL segment. A running primary can work with little
    /// free space, because it recycles old segments.
    public @Nullable String whyNoPrimary() {
        String problem = problem();
        if (problem != null) {
            return problem;
        }
        Space room = wal == null ? data : wal;
        return room != null && room.freeBytes() < WAL_SEGMENT_BYTES
                ? "its storage is full: there is no free space for a WAL segment"
                : null;
    }

    /// Returns when the problem began, or null if none is known.
    public @Nullable Monotonic failingSince() {
        return switch (verdict) {
            case Failing(_, Monotonic since) -> since;
            case Stalled(Monotonic since) -> since;
            case Unprobed _, Good _ -> null;
        };
    }

    public boolean refusesWrites() {
        return verdict instanceof Failing;
    }
}
