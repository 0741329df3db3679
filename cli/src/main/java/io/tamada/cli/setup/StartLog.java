package io.tamada.cli.setup;

import io.tamada.command.ShellWord;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.process.ShortCommand;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Extracts the warnings and errors that an agent has logged since `tamada setup` started it.
final class StartLog {

    private static final int MAX_LINES = 10;
    private static final int MAX_BYTES = 256 * 1024;

    /// Lines are excluded by their level rather than selected by it, because an agent that fails
    /// before its log is set up prints the reason without a level.
    private static final Pattern ROUTINE =
            Pattern.compile(
                    "^[^A-Za-z]*(INFO|DEBUG)\\b|\"levelname\": ?\"(INFO|DEBUG)\"|^Started ");

    private static final Pattern TIMESTAMP = Pattern.compile("^[-0-9]{10} [0-9:,.]+ ");

    private final @Nullable String unit;
    private final Instant since = Instant.now();
    private final Map<Path, Long> offsets = new LinkedHashMap<>();

    /// Must be called before the agent starts, so that the lines of an earlier run are left out.
    ///
    /// @param unit the systemd unit whose journal receives the agent's output, or null.
    /// @param files the files that receive the agent's output. They need not exist yet.
    StartLog(@Nullable String unit, List<Path> files) throws IOException {
        this.unit = unit;
        for (Path file : files) {
            offsets.put(file, Files.exists(file) ? Files.size(file) : 0);
        }
    }

    /// Returns the latest warnings and errors, followed by the location of the full log.
    String report() {
        List<String> lines = new ArrayList<>();
        try {
            List<String> problems = problems(text());
            lines.add(
                    problems.isEmpty()
                            ? "The agent has logged no warnings or errors."
                            : "The latest warnings and errors of the agent:");
            problems.forEach(line -> lines.add("  " + line));
        } catch (IOException unreadable) {
            lines.add("The agent's log cannot be read: " + FileFailure.text(unreadable));
        }
        List<String> places = new ArrayList<>();
        if (unit != null) {
            places.add("journalctl -u " + unit);
        }
        offsets.keySet().forEach(file -> places.add(ShellWord.of(file)));
        lines.add("Full log: " + String.join(" and ", places));
        return String.join("\n", lines);
    }

    private String text() throws IOException {
        StringBuilder text = new StringBuilder();
        if (unit != null) {
            text.append(
                    ShortCommand.run(
                            List.of(
                                    "journalctl",
                                    "--unit=" + unit,
                                    "--since=@" + since.getEpochSecond(),
                                    "--lines=2000",
                                    "--output=cat",
                                    "--quiet",
                                    "--no-pager"),
                            ""));
        }
        for (Map.Entry<Path, Long> file : offsets.entrySet()) {
            if (Files.exists(file.getKey())) {
                text.append('\n').append(tail(file.getKey(), file.getValue()));
            }
        }
        return text.toString();
    }

    private static String tail(Path file, long offset) throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            long length = in.length();
            // A file that has become shorter was rotated, so all of it is new.
            long start = length < offset ? 0 : offset;
            long from = Math.max(start, length - MAX_BYTES);
            byte[] bytes = new byte[(int) (length - from)];
            in.seek(from);
            in.readFully(bytes);
            String text = new String(bytes, StandardCharsets.UTF_8);
            // A line that is cut off has lost its level, and would be taken for an error.
            return from == start ? text : text.substring(text.indexOf('\n') + 1);
        }
    }

    /// Leaves out indented lines, such as stack traces, and keeps only the last occurrence of a
    /// message that repeats.
    private static List<String> problems(String text) {
        SequencedMap<String, String> byMessage = new LinkedHashMap<>();
        for (String line : text.lines().toList()) {
            if (!line.isEmpty()
                    && !Character.isWhitespace(line.charAt(0))
                    && !ROUTINE.matcher(line).find()) {
                byMessage.putLast(TIMESTAMP.matcher(line).replaceFirst(""), line);
            }
        }
        return byMessage.values().stream().skip(Math.max(0, byMessage.size() - MAX_LINES)).toList();
    }
}
