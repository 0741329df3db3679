package io.tamada.features.pooler;

import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Writes the files of a pooler, also on a full disk. A full disk is a common cause of a failover,
/// after which the pooler has to follow the new leader.
final class PoolerFiles {

    private PoolerFiles() {}

    /// If no new file can be created, the existing one is overwritten in the blocks that it already
    /// has. That is not atomic, but PgBouncer reads its files only when it starts or reloads.
    ///
    /// @return whether the content has changed.
    static boolean write(Path file, String content) throws IOException {
        try {
            return DurableFiles.replace(file, content);
        } catch (IOException notReplaced) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                ByteBuffer bytes = ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8));
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
                channel.truncate(bytes.limit());
                return true;
            } catch (IOException notOverwritten) {
                notReplaced.addSuppressed(notOverwritten);
                throw notReplaced;
            }
        }
    }
}
