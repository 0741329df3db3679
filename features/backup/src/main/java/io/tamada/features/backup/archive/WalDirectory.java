package io.tamada.features.backup.archive;

import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads `pg_wal`, and changes the archive status of its files.
record WalDirectory(Path path, long segmentSize) {

    private static final String READY = ".ready";

    /// The offset of `xlp_pageaddr` in the header of a WAL page.
    private static final int PAGE_ADDRESS_OFFSET = 8;

    /// Returns the names of all files that wait for the archiver, in ascending order.
    List<String> waiting() throws IOException {
        return names(statusDirectory()).stream()
                .filter(name -> name.endsWith(READY))
                .map(name -> name.substring(0, name.length() - READY.length()))
                .toList();
    }

    /// Returns the segments that wait for the archiver, oldest first.
    List<WalSegment> backlog() throws IOException {
        return segmentsAmong(waiting());
    }

    List<WalSegment> segments() throws IOException {
        return segmentsAmong(names(path));
    }

    List<WalSegment> segmentsAmong(List<String> names) {
        return names.stream()
                .map(name -> WalSegment.parse(name, segmentSize))
                .filter(Objects::nonNull)
                .toList();
    }

    /// Returns how long the segment has been waiting. The time of the file is used, because the
    /// wait may have begun before the agent was started.
    Duration waitingTime(WalSegment segment) {
        long since = statusDirectory().resolve(segment + READY).toFile().lastModified();
        return Duration.ofMillis(since == 0 ? 0 : Math.max(0, System.currentTimeMillis() - since));
    }

    /// Marks the segments as archived, so that the next checkpoint can remove them.
    void discard(List<WalSegment> segments) throws IOException {
        for (WalSegment segment : segments) {
            try {
                Files.move(
                        statusDirectory().resolve(segment + READY),
                        statusDirectory().resolve(segment + ".done"),
                        StandardCopyOption.ATOMIC_MOVE);
            } catch (NoSuchFileException _) {
                // The segment has been archived in the meantime.
            }
        }
    }

    long freeBytes() throws IOException {
        return Files.getFileStore(path).getUsableSpace();
    }

    Path historyFile(int timeline) {
        return path.resolve(Ancestry.fileName(timeline));
    }

    /// Returns null if the timeline has no history file here, or only a placeholder.
    @Nullable Ancestry history(int timeline) throws IOException {
        String text = DurableFiles.readOrNull(historyFile(timeline));
        return text == null ? null : Ancestry.parse(timeline, text);
    }

    /// Copies a segment that the server may recycle at any time.
    ///
    /// @return false if the segment no longer exists, or if its file has other contents.
    boolean copy(WalSegment segment, Path target) throws IOException {
        Path source = path.resolve(segment.toString());
        try {
            Files.copy(source, target, StandardCopyOption.REPLACE_EXISTING);
        } catch (NoSuchFileException missing) {
            if (Files.exists(source)) {
                throw missing;
            }
        }
        // The server renames a segment before it overwrites the contents.
        if (!Files.exists(source) || Files.size(target) != segmentSize) {
            return false;
        }
        try (InputStream in = Files.newInputStream(target)) {
            ByteBuffer header = ByteBuffer.wrap(in.readNBytes(PAGE_ADDRESS_OFFSET + Long.BYTES));
            return header.order(ByteOrder.nativeOrder()).getLong(PAGE_ADDRESS_OFFSET)
                    == segment.start().value();
        }
    }

    private Path statusDirectory() {
        return path.resolve("archive_status");
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
        }
    }
}
