package io.tamada.node;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The system identifier of a PostgreSQL data directory. It is the first field of
/// `global/pg_control` in every version, in the machine's byte order. This is asked at every turn,
/// too often for `pg_controldata`.
final class StoredSystem {

    private StoredSystem() {}

    /// Null when there are no data.
    static @Nullable String identifier(Path dataDirectory) {
        Path file = dataDirectory.resolve("global").resolve("pg_control");
        try (InputStream in = Files.newInputStream(file)) {
            byte[] first = in.readNBytes(Long.BYTES);
            return first.length < Long.BYTES
                    ? UNREADABLE
                    : Long.toUnsignedString(
                            ByteBuffer.wrap(first).order(ByteOrder.nativeOrder()).getLong());
        } catch (IOException absent) {
            return Files.exists(file) || Files.exists(dataDirectory.resolve("PG_VERSION"))
                    ? UNREADABLE
                    : null;
        }
    }

    /// There are data, and whose cannot be said: a trace of an earlier life all the same.
    private static final String UNREADABLE = "unknown";
}
