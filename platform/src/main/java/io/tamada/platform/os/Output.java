package io.tamada.platform.os;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// What a program that runs for months appends to a file.
public final class Output {

    private Output() {}

    /// Empties a file that has grown past its limit, and keeps its last part beside it, as `.1`.
    /// The program goes on writing into the same file, at its beginning.
    public static void limit(Path file, long limitBytes) throws IOException {
        if (!Files.exists(file) || Files.size(file) <= limitBytes) {
            return;
        }
        Path kept = file.resolveSibling(file.getFileName() + ".1");
        try (RandomAccessFile all = new RandomAccessFile(file.toFile(), "rw");
                FileChannel into =
                        FileChannel.open(
                                kept,
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE,
                                StandardOpenOption.TRUNCATE_EXISTING)) {
            long from = Math.max(0, all.length() - limitBytes);
            long left = all.length() - from;
            while (left > 0) {
                long moved = all.getChannel().transferTo(from, left, into);
                if (moved <= 0) {
                    break;
                }
                from += moved;
                left -= moved;
            }
            all.setLength(0);
        } catch (IOException full) {
            // Room is what is needed most.
            try (RandomAccessFile all = new RandomAccessFile(file.toFile(), "rw")) {
                all.setLength(0);
            }
            Files.deleteIfExists(kept);
            throw full;
        }
    }
}
