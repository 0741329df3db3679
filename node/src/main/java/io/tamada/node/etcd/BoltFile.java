package io.tamada.node.etcd;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// Reads the header of etcd's database, which is a bbolt file. The file begins with two meta pages,
/// which transactions write in turn.
final class BoltFile {

    private static final int MAGIC = 0xED0CDAED;
    private static final int MAGIC_OFFSET = 16;
    private static final int PAGE_SIZE_OFFSET = 24;
    private static final int PAGE_COUNT_OFFSET = 56;
    private static final int HEADER_BYTES = PAGE_COUNT_OFFSET + Long.BYTES;

    private BoltFile() {}

    /// Returns the number of pages that the database has allocated. The file may be larger.
    ///
    /// @throws IOException if the file cannot be read, or if a meta page is damaged.
    static long pagesInUse(Path database) throws IOException {
        try (FileChannel file = FileChannel.open(database)) {
            ByteBuffer first = metaPage(file, 0);
            ByteBuffer second =
                    metaPage(file, Integer.toUnsignedLong(first.getInt(PAGE_SIZE_OFFSET)));
            return Math.max(first.getLong(PAGE_COUNT_OFFSET), second.getLong(PAGE_COUNT_OFFSET));
        }
    }

    private static ByteBuffer metaPage(FileChannel file, long offset) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.nativeOrder());
        if (file.read(page, offset) < HEADER_BYTES || page.getInt(MAGIC_OFFSET) != MAGIC) {
            throw new IOException("the database of etcd has no meta page at offset " + offset);
        }
        return page;
    }
}
