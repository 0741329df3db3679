package io.tamada.postgres.diverged;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies the WAL after a fork from `pg_wal` into the [KeptWalStore]. If not all of it fits, the
/// beginning is kept, because a recovery cannot skip WAL. An instance serves one attempt.
final class WalCopy {

    static final String DISK_IS_FULL = "the disk is almost full";
    static final String TOO_LARGE = "it exceeds tamada.diverged_wal_max_size";

    private static final Logger LOG = LoggerFactory.getLogger(WalCopy.class);

    /// Commits in strict synchronous mode may be waiting for this member to rejoin.
    private static final Duration COPY_TIMEOUT = Duration.ofSeconds(30);

    /// This much WAL before the fork is kept too, because it has the first changes of transactions
    /// that have committed after the fork.
    private static final long LEAD_BYTES = 16L << 20;

    /// The WAL of a stopped server.
    ///
    /// @param directory its `pg_wal`.
    record LocalWal(Path directory, String system, Timeline timeline, TimelineHistory history) {}

    /// Is called before each segment, and throws in order to cancel the copy.
    interface ProgressListener {
        void copying(String segment) throws InterruptedException;
    }

    private final KeptWalStore store;
    private final LocalWal wal;
    private final ForkPoint fork;
    private final ProgressListener listener;
    private final Deadline deadline = Deadline.after(COPY_TIMEOUT);

    /// The number of bytes that are kept of each segment.
    private final Map<String, Long> kept = new HashMap<>();

    private long sizeRoom;
    private long diskRoom;
    private boolean hasAdded;

    WalCopy(KeptWalStore store, LocalWal wal, ForkPoint fork, ProgressListener listener) {
        this.store = store;
        this.wal = wal;
        this.fork = fork;
        this.listener = listener;
    }

    /// Returns null if there is no WAL after the fork, or if an earlier attempt has kept all of it.
    ///
    /// @param maxBytes the limit for the whole store.
    /// @param spareBytes the disk space that the copy may take.
    @Nullable KeptWal run(long maxBytes, long spareBytes, Instant now)
            throws IOException, InterruptedException {
        List<SegmentFile> local = SegmentFile.list(wal.directory(), wal.timeline(), wal.history());
        List<SegmentFile> diverged =
                local.stream().filter(it -> it.writtenEnd().isAfter(fork.position())).toList();
        if (diverged.isEmpty()) {
            return null;
        }
        synchronized (KeptWalStore.LOCK) {
            store.removeInterrupted();
            // A failed rewind is repeated, and its crash recovery may have removed the beginning.
            KeptWal earlier = store.list().stream().filter(this::isSame).findAny().orElse(null);
            Path directory = earlier == null ? store.create(now) : earlier.directory();
            if (earlier != null) {
                earlier.segments().forEach(it -> kept.put(it.name(), it.written()));
            }
            long missing = diverged.stream().mapToLong(this::missingBytes).sum();
            // Older WAL is not given up for WAL that the disk cannot take anyway.
            long needed = keptBytes() + Math.min(missing, spareBytes);
            sizeRoom = maxBytes - keptBytes() - store.shrinkTo(maxBytes - needed, directory);
            diskRoom = spareBytes;
            String shortfall = copyAll(diverged, directory);
            if (shortfall == null && earlier == null) {
                copyLead(local.subList(0, local.indexOf(diverged.getFirst())), directory);
            }
            if (earlier != null && !hasAdded) {
                return null;
            }
            var result =
                    new KeptWal(
                            directory,
                            wal.system(),
                            wal.timeline(),
                            fork.position(),
                            fork.isExact(),
                            now,
                            keptBytes(),
                            shortfall);
            store.publish(result);
            return result;
        }
    }

    private boolean isSame(KeptWal other) {
        return other.system().equals(wal.system())
                && other.timeline().equals(wal.timeline())
                && other.fork().equals(fork.position());
    }

    private long keptBytes() {
        return kept.values().stream().mapToLong(Long::longValue).sum();
    }

    private long missingBytes(SegmentFile segment) {
        return Math.max(0, segment.written() - kept.getOrDefault(segment.name(), 0L));
    }

    /// Returns why the copy has ended early, or null.
    private @Nullable String copyAll(List<SegmentFile> diverged, Path directory)
            throws InterruptedException {
        try {
            String name = KeptWal.historyFileName(wal.timeline());
            String history = DurableFiles.readOrNull(wal.directory().resolve(name));
            if (history != null) {
                DurableFiles.replace(directory.resolve(name), history);
            }
            for (SegmentFile segment : diverged) {
                String shortfall = copy(segment, directory);
                if (shortfall != null) {
                    return shortfall;
                }
            }
            return null;
        } catch (IOException failure) {
            LOG.warn("Cannot copy all of the diverged WAL: {}", FileFailure.text(failure));
            return "the copy has failed, as the agent's log explains";
        }
    }

    /// Also copies the segments that are not archived yet, without which no backup reaches the
    /// fork.
    private void copyLead(List<SegmentFile> shared, Path directory) throws InterruptedException {
        Lsn leadStart = new Lsn(Math.max(0, fork.position().value() - LEAD_BYTES));
        Path status = wal.directory().resolve("archive_status");
        try {
            for (SegmentFile segment : shared.reversed()) {
                boolean isWanted =
                        new Lsn(segment.start().value() + segment.size()).isAfter(leadStart)
                                || Files.exists(status.resolve(segment.name() + ".ready"));
                // A part of a segment would hide the complete one in the archive.
                if (!isWanted
                        || segment.written() > Math.min(sizeRoom, diskRoom)
                        || copy(segment, directory) != null) {
                    return;
                }
            }
        } catch (IOException failure) {
            LOG.info("The WAL before the fork is not kept: {}", FileFailure.text(failure));
        }
    }

    /// Returns why the segment was not copied completely, or null.
    private @Nullable String copy(SegmentFile segment, Path directory)
            throws IOException, InterruptedException {
        listener.copying(segment.name());
        if (deadline.hasPassed()) {
            return "the copy has taken more than %d s".formatted(COPY_TIMEOUT.toSeconds());
        }
        Path target = directory.resolve(segment.name());
        long present = kept.getOrDefault(segment.name(), 0L);
        long room = Math.max(0, Math.min(sizeRoom, diskRoom));
        long length = Math.min(segment.written(), present + room - room % segment.pageSize());
        if (length > present || (length == present && differs(segment.path(), target, length))) {
            segment.copyTo(target, length);
            kept.put(segment.name(), length);
            sizeRoom -= length - present;
            diskRoom -= length - present;
            hasAdded = true;
        }
        if (length == segment.written()) {
            return null;
        }
        return sizeRoom <= diskRoom ? TOO_LARGE : DISK_IS_FULL;
    }

    /// Records can have been added to the last page that was kept.
    private static boolean differs(Path original, Path copy, long length) throws IOException {
        long offset = length == 0 ? -1 : Files.mismatch(original, copy);
        return offset >= 0 && offset < length;
    }
}
