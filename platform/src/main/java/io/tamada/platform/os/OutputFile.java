package io.tamada.platform.os;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Limits the size of the file to which a long-running process appends its output.
public final class OutputFile {

    private OutputFile() {}

    /// Truncates a file that exceeds the limit, after copying its last part to a file with the
    /// suffix `.1`. The process keeps appending to the same file, starting again at offset zero.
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
            // The disk is probably full, so freeing space is more important than keeping the
            // output.
            try (RandomAccessFile all = new RandomAccessFile(file.toFile(), "rw")) {
                all.setLength(0);
            }
            Files.deleteIfExists(kept);
            throw full;
        }
    }
}
