package io.tamada.features.databases.command;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Removes the owners from a dump in the custom format, where `pg_dump` ignores `--no-owner`.
///
/// In the table of contents, the owner of each entry precedes an obsolete field, which `pg_restore`
/// only compares with "true". That field takes up the bytes of the owner, so no offset changes.
final class ArchiveOwners {

    /// The archives of PostgreSQL 12 to 18 have these versions.
    private static final int OLDEST_VERSION = 14;

    private static final int FIRST_WITH_ALGORITHM = 15;
    private static final int FIRST_WITH_RELATION_KIND = 16;

    /// A number has a byte for its sign, and four for its value.
    private static final int NUMBER_BYTES = 5;

    private static final String OBSOLETE_VALUE = "false";

    private final FileChannel archive;
    private long position;

    private ArchiveOwners(FileChannel archive) {
        this.archive = archive;
    }

    /// Leaves an archive of an unknown version as it is.
    static void remove(Path file) throws IOException {
        try (FileChannel archive =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            new ArchiveOwners(archive).removeAll();
        }
    }

    private void removeAll() throws IOException {
        position = "PGDMP".length();
        ByteBuffer header = read(6);
        int version = header.get(1);
        int offsetBytes = header.get(4);
        if (header.get(0) != 1
                || version < OLDEST_VERSION
                || version > FIRST_WITH_RELATION_KIND
                || header.get(3) != Integer.BYTES) {
            return;
        }
        // The compression and the time precede the database and two versions.
        position += (version < FIRST_WITH_ALGORITHM ? NUMBER_BYTES : 1) + 7 * NUMBER_BYTES;
        skipTexts(3);
        for (int entries = number(); entries > 0; entries--) {
            position += 2 * NUMBER_BYTES;
            skipTexts(4);
            position += NUMBER_BYTES;
            skipTexts(6);
            position += version < FIRST_WITH_RELATION_KIND ? 0 : NUMBER_BYTES;
            removeOwner();
            // A null ends the list of the dependencies.
            for (int length = number(); length >= 0; length = number()) {
                position += length;
            }
            position += 1 + offsetBytes;
        }
    }

    private void removeOwner() throws IOException {
        long start = position;
        int length = Math.max(0, number());
        position += length;
        if (number() != OBSOLETE_VALUE.length()
                || !StandardCharsets.US_ASCII
                        .decode(read(OBSOLETE_VALUE.length()))
                        .toString()
                        .equals(OBSOLETE_VALUE)) {
            throw new IOException(
                    "The table of contents of the dump has an unknown layout. Export to a file whose name ends with .sql.");
        }
        ByteBuffer fields =
                ByteBuffer.allocate((int) (position - start)).order(ByteOrder.LITTLE_ENDIAN);
        fields.put((byte) 0).putInt(0).put((byte) 0).putInt(OBSOLETE_VALUE.length() + length);
        fields.put((OBSOLETE_VALUE + " ".repeat(length)).getBytes(StandardCharsets.US_ASCII))
                .flip();
        while (fields.hasRemaining()) {
            var _ = archive.write(fields, start + fields.position());
        }
    }

    private void skipTexts(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            int length = number();
            position += Math.max(0, length);
        }
    }

    private int number() throws IOException {
        ByteBuffer bytes = read(NUMBER_BYTES);
        return bytes.get() == 0 ? bytes.getInt() : -bytes.getInt();
    }

    private ByteBuffer read(int count) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(count).order(ByteOrder.LITTLE_ENDIAN);
        while (bytes.hasRemaining()) {
            if (archive.read(bytes, position + bytes.position()) < 0) {
                throw new IOException("The dump ends inside of its table of contents.");
            }
        }
        position += count;
        return bytes.flip();
    }
}
