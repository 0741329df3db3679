package io.tamada.platform.supervision;

import io.tamada.platform.os.OutputFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The output file of a supervised process. Its size is limited, and its last lines are read when
/// the process exits.
final class SupervisedOutput {

    private static final long LIMIT_BYTES = 16L << 20;
    private static final int TAIL_BYTES = 16 << 10;

    private final Path file;

    /// The offset at which the output of the current run begins.
    private long before;

    SupervisedOutput(Path file) {
        this.file = file;
    }

    /// Marks the start of a run, or the adoption of a running process.
    void begin() throws IOException {
        before = Files.exists(file) ? Files.size(file) : 0;
    }

    /// The file can be truncated safely, because the process writes in append mode.
    void limit() throws IOException {
        OutputFile.limit(file, LIMIT_BYTES);
    }

    /// Returns the last lines of the current run.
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
