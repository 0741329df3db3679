package io.tamada.postgres.diverged;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.files.WalSegments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A WAL segment that has been written to. A file that PostgreSQL has only preallocated or recycled
/// has the name of a future segment, but none of its pages has the matching address.
///
/// @param size the value of `wal_segment_size` in bytes.
/// @param written the length of the pages that have been written.
public record SegmentFile(Path path, Lsn start, long size, int pageSize, long written) {

    /// These are the offsets of `xlp_pageaddr`, `xlp_seg_size` and `xlp_xlog_blcksz`.
    private static final int ADDRESS_OFFSET = 8;

    private static final int SEGMENT_SIZE_OFFSET = 32;
    private static final int PAGE_SIZE_OFFSET = 36;
    private static final int HEADER_BYTES = 40;

    private static final int MIN_SEGMENT_BYTES = 1 << 20;

    private static final String NAME_GLOB = "[0-9A-F]".repeat(24);

    /// Returns the segments of a directory that belong to a timeline's history, in order.
    static List<SegmentFile> list(Path directory, Timeline timeline, TimelineHistory history)
            throws IOException {
        List<SegmentFile> segments = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, NAME_GLOB)) {
            for (Path file : files) {
                SegmentFile segment = read(file, timeline, history);
                if (segment != null) {
                    segments.add(segment);
                }
            }
        }
        segments.sort(Comparator.comparing(SegmentFile::start));
        return segments;
    }

    /// Returns the size of the segments in a directory, or zero if it has none.
    static long sizeIn(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, NAME_GLOB)) {
            Iterator<Path> found = files.iterator();
            return found.hasNext() ? Files.size(found.next()) : 0;
        } catch (NoSuchFileException removed) {
            return 0;
        }
    }

    /// Also deletes segments that are damaged.
    static void deleteAll(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, NAME_GLOB)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    private static @Nullable SegmentFile read(Path file, Timeline timeline, TimelineHistory history)
            throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer header = header(channel, 0);
            int size = header.getInt(SEGMENT_SIZE_OFFSET);
            int pageSize = header.getInt(PAGE_SIZE_OFFSET);
            if (size < MIN_SEGMENT_BYTES || size != channel.size() || pageSize < HEADER_BYTES) {
                return null;
            }
            var segments = new WalSegments(timeline, history, size);
            String name = String.valueOf(file.getFileName());
            Lsn start = segments.startOf(name);
            if (!name.equals(segments.nameOf(start))
                    || header.getLong(ADDRESS_OFFSET) != start.value()) {
                return null;
            }
            // Pages are written in order, so a bisection finds the first one that was not.
            long written = 1;
            long unwritten = size / pageSize;
            for (long page = unwritten - 1; written < unwritten; page = (written + unwritten) / 2) {
                long offset = page * pageSize;
                if (header(channel, offset).getLong(ADDRESS_OFFSET) == start.value() + offset) {
                    written = page + 1;
                } else {
                    unwritten = page;
                }
            }
            return new SegmentFile(file, start, size, pageSize, written * pageSize);
        }
    }

    private static ByteBuffer header(FileChannel channel, long offset) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.nativeOrder());
        int _ = channel.read(header, offset);
        return header;
    }

    public String name() {
        return String.valueOf(path.getFileName());
    }

    /// Returns the position after the last page that has been written.
    Lsn writtenEnd() {
        return new Lsn(start.value() + written);
    }

    /// Whether this is the segment that comes directly after another one.
    public boolean follows(SegmentFile previous) {
        return start.value() == previous.start.value() + size;
    }

    /// Copies the first bytes durably. The copy is a sparse file of the full size, which PostgreSQL
    /// and its tools can read.
    ///
    /// A hard link would not do, because crash recovery recycles segments, and pg_rewind overwrites
    /// those that its source also has.
    void copyTo(Path target, long length) throws IOException {
        Path draft = target.resolveSibling("segment.new");
        Files.deleteIfExists(draft);
        try (FileChannel in = FileChannel.open(path);
                FileChannel out =
                        FileChannel.open(
                                draft,
                                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                                DurableFiles.PRIVATE_FILE)) {
            for (long done = 0; done < length; ) {
                long count = in.transferTo(done, length - done, out);
                if (count <= 0) {
                    throw new IOException(path + " has been truncated");
                }
                done += count;
            }
            if (length < size) {
                int _ = out.write(ByteBuffer.allocate(1), size - 1);
            }
            out.force(true);
            Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
    }
}
