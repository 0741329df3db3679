package io.tamada.postgres.diverged;

import io.tamada.core.cluster.DivergedWalSettings;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory `DATA_DIR.tamada/diverged-wal`, which has a subdirectory for each [KeptWal]. Only
/// the owner of the data directory can read it.
public final class KeptWalStore {

    private static final Logger LOG = LoggerFactory.getLogger(KeptWalStore.class);

    /// Excludes a removal in the background while a task of the server adds WAL.
    static final Object LOCK = new Object();

    /// This file is written last, so a subdirectory without it is an interrupted copy.
    private static final String MANIFEST = "manifest";

    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss").withZone(ZoneOffset.UTC);

    /// Kept WAL leaves 1/RESERVE_FRACTION of the file system free, within the bounds below. The
    /// reserve must last from one check of the free space to the next.
    private static final long RESERVE_FRACTION = 100;

    private static final long MIN_RESERVE_BYTES = 64L << 20;
    private static final long MAX_RESERVE_BYTES = 1L << 30;

    /// The server allocates a whole segment at once, and frees it again if it does not fit. The
    /// reserve is therefore at least this many segments.
    private static final long MIN_RESERVE_SEGMENTS = 2;

    private static final long MAX_SEGMENT_BYTES = 1L << 30;

    private final Path stateDirectory;
    private final Path root;
    private final LongSupplier freeBytes;
    private final LongSupplier totalBytes;

    public KeptWalStore(Path stateDirectory) {
        this(
                stateDirectory,
                stateDirectory.toFile()::getUsableSpace,
                stateDirectory.toFile()::getTotalSpace);
    }

    KeptWalStore(Path stateDirectory, LongSupplier freeBytes, LongSupplier totalBytes) {
        this.stateDirectory = stateDirectory;
        this.root = stateDirectory.resolve("diverged-wal");
        this.freeBytes = freeBytes;
        this.totalBytes = totalBytes;
    }

    /// Whether this member has ever kept WAL.
    public boolean exists() {
        return Files.exists(root);
    }

    /// Returns what is kept, oldest first.
    public List<KeptWal> list() throws IOException {
        List<KeptWal> all = new ArrayList<>();
        for (Path directory : directories()) {
            KeptWal kept = read(directory);
            if (kept != null) {
                all.add(kept);
            }
        }
        return all;
    }

    private List<Path> directories() throws IOException {
        if (Files.notExists(root)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(root)) {
            return entries.filter(Files::isDirectory).sorted().toList();
        }
    }

    private static @Nullable KeptWal read(Path directory) throws IOException {
        String text = DurableFiles.readOrNull(directory.resolve(MANIFEST));
        if (text == null) {
            return null;
        }
        try {
            var fields = new Properties();
            fields.load(new StringReader(text));
            return new KeptWal(
                    directory,
                    fields.getProperty("system", ""),
                    new Timeline(Integer.parseInt(fields.getProperty("timeline", ""))),
                    Lsn.parse(fields.getProperty("fork", "")),
                    Boolean.parseBoolean(fields.getProperty("fork_is_exact")),
                    Instant.parse(fields.getProperty("kept_at", "")),
                    Long.parseLong(fields.getProperty("bytes", "")),
                    fields.getProperty("shortfall"));
        } catch (IllegalArgumentException | DateTimeException damaged) {
            return null;
        }
    }

    /// Creates the subdirectory for new WAL.
    Path create(Instant now) throws IOException {
        Files.createDirectories(root, DurableFiles.PRIVATE_DIRECTORY);
        Instant time = now;
        while (Files.exists(root.resolve(NAME.format(time)))) {
            time = time.plusSeconds(1);
        }
        return Files.createDirectory(
                root.resolve(NAME.format(time)), DurableFiles.PRIVATE_DIRECTORY);
    }

    /// Writes the manifest, which makes the WAL visible.
    void publish(KeptWal kept) throws IOException {
        DurableFiles.syncDirectory(kept.directory());
        DurableFiles.replace(
                kept.directory().resolve(MANIFEST),
                """
                system=%s
                timeline=%s
                fork=%s
                fork_is_exact=%s
                kept_at=%s
                bytes=%s
                """
                                .formatted(
                                        kept.system(),
                                        kept.timeline(),
                                        kept.fork(),
                                        kept.isForkExact(),
                                        kept.keptAt(),
                                        kept.bytes())
                        + (kept.shortfall() == null ? "" : "shortfall=" + kept.shortfall() + "\n"));
        DurableFiles.syncDirectory(root);
        DurableFiles.syncDirectory(stateDirectory);
    }

    /// Whether no WAL has been added or removed since `kept` was read.
    public boolean isCurrent(KeptWal kept) throws IOException {
        synchronized (LOCK) {
            return kept.equals(read(kept.directory()));
        }
    }

    /// Does nothing if WAL has been added since `kept` was read.
    ///
    /// @param reason completes the sentence "The WAL is removed, because ...".
    public void remove(KeptWal kept, String reason) throws IOException {
        synchronized (LOCK) {
            if (isCurrent(kept)) {
                LOG.info("Removing the diverged WAL in {}, because {}", kept.directory(), reason);
                Files.delete(kept.directory().resolve(MANIFEST));
                DurableFiles.deleteTree(kept.directory());
            }
        }
    }

    /// Removes interrupted copies, and the oldest WAL that exceeds a limit.
    public void enforce(DivergedWalSettings limits, Instant now) throws IOException {
        synchronized (LOCK) {
            removeInterrupted();
            for (KeptWal kept : list()) {
                if (kept.keptAt().plus(limits.maxAge()).isBefore(now)) {
                    remove(kept, "it is older than tamada.diverged_wal_max_age");
                }
            }
            long _ = shrinkTo(limits.maxBytes(), null);
        }
    }

    void removeInterrupted() throws IOException {
        for (Path directory : directories()) {
            if (Files.notExists(directory.resolve(MANIFEST))) {
                DurableFiles.deleteTree(directory);
            }
        }
    }

    /// Removes the oldest WAL until the rest fits, and returns the size of the rest.
    ///
    /// @param spared a subdirectory that is neither counted nor removed.
    long shrinkTo(long maxBytes, @Nullable Path spared) throws IOException {
        List<KeptWal> all = list().stream().filter(it -> !it.directory().equals(spared)).toList();
        long total = all.stream().mapToLong(KeptWal::bytes).sum();
        for (KeptWal kept : all) {
            if (total > maxBytes && kept.bytes() > 0) {
                remove(kept, "the kept WAL would exceed tamada.diverged_wal_max_size");
                total -= kept.bytes();
            }
        }
        return total;
    }

    /// Returns how many bytes a copy may write. It takes half of the space beyond the reserve, so
    /// that the next writes of the server do not displace it at once.
    long spareBytes(long segmentBytes) {
        return Math.max(0, freeBytes.getAsLong() - reserve(segmentBytes)) / 2;
    }

    private long reserve(long segmentBytes) {
        return Math.max(
                MIN_RESERVE_SEGMENTS * segmentBytes,
                Math.clamp(
                        totalBytes.getAsLong() / RESERVE_FRACTION,
                        MIN_RESERVE_BYTES,
                        MAX_RESERVE_BYTES));
    }

    /// Removes the oldest WAL for as long as less than the reserve is free. This reads no file
    /// unless space is scarce, so it can be called often.
    public void releaseIfDiskIsFull() throws IOException {
        if (freeBytes.getAsLong() >= reserve(MAX_SEGMENT_BYTES)) {
            return;
        }
        for (KeptWal kept : list()) {
            if (kept.bytes() > 0
                    && freeBytes.getAsLong() < reserve(SegmentFile.sizeIn(kept.directory()))) {
                release(kept);
            }
        }
    }

    /// Removes the WAL if it takes space on the same file system as a directory that lacks space.
    void releaseFor(Path directory) throws IOException {
        if (Files.getFileStore(directory).equals(Files.getFileStore(stateDirectory))) {
            for (KeptWal kept : list()) {
                release(kept);
            }
        }
    }

    /// Leaves the manifest, so that the loss is still reported.
    private void release(KeptWal kept) throws IOException {
        synchronized (LOCK) {
            if (kept.bytes() == 0 || !isCurrent(kept)) {
                return;
            }
            SegmentFile.deleteAll(kept.directory());
            LOG.warn(
                    "Removed the diverged WAL in {}, because {}",
                    kept.directory(),
                    WalCopy.DISK_IS_FULL);
            publish(
                    new KeptWal(
                            kept.directory(),
                            kept.system(),
                            kept.timeline(),
                            kept.fork(),
                            kept.isForkExact(),
                            kept.keptAt(),
                            0,
                            WalCopy.DISK_IS_FULL));
        }
    }
}
