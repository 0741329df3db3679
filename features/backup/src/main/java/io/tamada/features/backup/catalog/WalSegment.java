package io.tamada.features.backup.catalog;

import io.tamada.core.wal.Lsn;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Identifies a WAL segment.
///
/// @param number the position of the segment's first byte, divided by the segment size.
/// @param size the size of a segment in bytes, which is fixed when a cluster is initialized.
public record WalSegment(int timeline, long number, long size) {

    public static final long DEFAULT_SIZE = 16L << 20;

    private static final Pattern NAME = Pattern.compile("[0-9A-F]{24}");

    /// Returns null if the text is not the file name of a segment.
    public static @Nullable WalSegment parse(String name, long size) {
        if (!NAME.matcher(name).matches()) {
            return null;
        }
        long high = Long.parseLong(name, 8, 16, 16);
        long low = Long.parseLong(name, 16, 24, 16);
        return new WalSegment(
                Integer.parseUnsignedInt(name, 0, 8, 16), high * ((1L << 32) / size) + low, size);
    }

    public static WalSegment containing(int timeline, Lsn position, long size) {
        return new WalSegment(timeline, position.value() / size, size);
    }

    public Lsn start() {
        return new Lsn(number * size);
    }

    /// Returns the position of the first byte after this segment.
    public Lsn end() {
        return new Lsn((number + 1) * size);
    }

    /// Returns the file name.
    @Override
    public String toString() {
        long perLogFile = (1L << 32) / size;
        return "%08X%08X%08X".formatted(timeline, number / perLogFile, number % perLogFile);
    }
}
