package io.tamada.platform.supervision;

import io.tamada.platform.os.Output;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// What a companion program prints: kept from growing, and read when the program has ended.
final class SupervisedOutput {

    private static final long LIMIT_BYTES = 16L << 20;
    private static final int TAIL_BYTES = 16 << 10;

    private final Path file;

    /// How many bytes of the file are former runs'.
    private long before;

    SupervisedOutput(Path file) {
        this.file = file;
    }

    /// A run begins, or one is adopted.
    void begin() throws IOException {
        before = Files.exists(file) ? Files.size(file) : 0;
    }

    /// The program appends, and goes on at the beginning when the file has become empty.
    void limit() throws IOException {
        Output.limit(file, LIMIT_BYTES);
    }

    /// The last lines of the present run.
    List<String> lastLines() throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            long length = in.length();
            long from = Math.max(before > length ? 0 : before, length - TAIL_BYTES);
            in.seek(from);
            byte[] bytes = new byte[(int) (length - from)];
            in.readFully(bytes);
            String text = new String(bytes, StandardCharsets.UTF_8);
            return text.lines().filter(line -> !line.isBlank()).toList();
        }
    }
}
