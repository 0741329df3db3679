package io.tamada.features.insights;

import io.tamada.features.insights.LogExcerpt.LogSeverity;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the end of PostgreSQL's log file, and groups its lines into entries.
final class ServerLogReader {

    static final int TAIL_BYTES = 2 << 20;

    /// The rest of a longer line or entry is ignored.
    private static final int MAX_LENGTH = 8000;

    /// Finds the label of a line in the formats `stderr`, `csvlog` and `jsonlog`.
    private static final Pattern LABEL =
            Pattern.compile(
                    "(?:(?<severity>DEBUG|LOG|INFO|NOTICE|WARNING|ERROR|FATAL|PANIC)(?::  |\"?,)"
                            + "|(?:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT|BACKTRACE):  )");

    private static final Pattern CSV_RECORD =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d \\d\\d:[^,]*+,");

    private final BiConsumer<LogSeverity, String> consumer;
    private final StringBuilder entry = new StringBuilder();

    /// Null within an entry whose beginning was not read. That entry is skipped, because it may
    /// have lost the words by which its password is recognized.
    private @Nullable LogSeverity severity;

    private ServerLogReader(BiConsumer<LogSeverity, String> consumer) {
        this.consumer = consumer;
    }

    /// Passes the entries to the consumer, oldest first. Only one request reads at a time, because
    /// the agent's heap is small.
    ///
    /// @return whether the whole file was read.
    static synchronized boolean read(Path file, BiConsumer<LogSeverity, String> consumer)
            throws IOException {
        byte[] bytes;
        boolean isWhole;
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            long length = in.length();
            isWhole = length <= TAIL_BYTES;
            bytes = new byte[(int) Math.min(length, TAIL_BYTES)];
            in.seek(length - bytes.length);
            in.readFully(bytes);
        }
        boolean isCsv = file.toString().endsWith(".csv");
        ServerLogReader reader = new ServerLogReader(consumer);
        int start = isWhole ? 0 : endOfLine(bytes, 0) + 1;
        while (start < bytes.length) {
            int end = endOfLine(bytes, start);
            String line =
                    new String(
                            bytes,
                            start,
                            Math.min(end - start, MAX_LENGTH),
                            StandardCharsets.UTF_8);
            reader.add(line, severityIfFirst(line, isCsv));
            start = end + 1;
        }
        reader.flush();
        return isWhole;
    }

    private static int endOfLine(byte[] bytes, int start) {
        int end = start;
        while (end < bytes.length && bytes[end] != '\n') {
            end++;
        }
        return end;
    }

    /// Returns null if the line continues the previous entry. A line without a label, such as the
    /// output of `archive_command`, is an entry of its own.
    private static @Nullable LogSeverity severityIfFirst(String line, boolean isCsv) {
        if (isCsv ? !CSV_RECORD.matcher(line).lookingAt() : line.startsWith("\t")) {
            return null;
        }
        Matcher label = LABEL.matcher(line);
        if (!label.find()) {
            return LogSeverity.INFO;
        }
        String word = label.group("severity");
        return word == null ? null : LogSeverity.of(word);
    }

    private void add(String line, @Nullable LogSeverity newEntry) {
        if (newEntry != null) {
            flush();
            severity = newEntry;
        }

        if (entry.length() < MAX_LENGTH) {
            entry.append(line).append('\n');
        }
    }

    private void flush() {
        String text = entry.toString().stripTrailing();
        if (severity != null && !text.isEmpty()) {
            consumer.accept(severity, text);
        }
        entry.setLength(0);
    }
}
