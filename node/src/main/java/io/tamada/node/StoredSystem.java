package io.tamada.node;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Reads the system identifier of a PostgreSQL data directory. In every version, it is the first
/// field of `global/pg_control`, in the machine's byte order. It is read in every cycle of the
/// membership loop, which is too often to run `pg_controldata`.
final class StoredSystem {

    private StoredSystem() {}

    /// Returns null if the directory contains no data.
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

    /// The result for data whose identifier cannot be read. Such data still shows that a cluster
    /// existed on this node.
    private static final String UNREADABLE = "unknown";
}
