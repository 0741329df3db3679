package io.tamada.platform.process;

import io.tamada.platform.os.PosixKill;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One run of a program whose output is written to a file. The program gets its own session,
/// because several PostgreSQL tools start child processes that must be killed together with them.
public final class Tool {

    private static final int TAIL_BYTES = 4096;
    private static final int LAST_LINES = 6;

    private final Process process;
    private final Path output;

    private Tool(Process process, Path output) {
        this.process = process;
        this.output = output;
    }

    /// @param exitCode the exit code, or 128 plus the signal number if a signal terminated the
    ///     program.
    /// @param lastLines the last lines of the output, for use in messages.
    public record ToolResult(int exitCode, String lastLines) {
        public boolean succeeded() {
            return exitCode == 0;
        }
    }

    public static Tool start(
            List<String> command, Map<String, String> environment, Path directory, Path output)
            throws IOException {
        return launch(command, environment, directory.toFile(), output);
    }

    /// Starts a user's program. As in Patroni, it runs in the agent's working directory, so that a
    /// relative path in the configuration has the same meaning.
    public static Tool ofUser(List<String> command, Map<String, String> environment, Path output)
            throws IOException {
        return launch(command, environment, null, output);
    }

    private static Tool launch(
            List<String> command,
            Map<String, String> environment,
            @Nullable File directory,
            Path output)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(AgentPriority.inLowerSession(command));
        builder.environment().clear();
        builder.environment().putAll(environment);
        builder.directory(directory);
        builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        builder.redirectErrorStream(true);
        builder.redirectOutput(output.toFile());
        return new Tool(AgentPriority.unprotected(builder.start()), output);
    }

    /// Waits for the program to exit.
    ///
    /// @return whether it has exited.
    public boolean await(Duration timeout) throws InterruptedException {
        return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Returns null while the program is running.
    public @Nullable Integer exitCode() {
        return process.isAlive() ? null : process.exitValue();
    }

    public ToolResult result() throws IOException {
        return new ToolResult(process.exitValue(), lastLines(output));
    }

    /// Kills the program and its children immediately.
    public void kill() {
        if (process.isAlive()) {
            PosixKill.signalGroup(process.pid(), PosixKill.SIGKILL);
            // Immediately after its start, the process does not have its own session yet.
            PosixKill.signal(process.pid(), PosixKill.SIGKILL);
        }
    }

    /// Returns the process ID of the program, which is also the ID of the session that its children
    /// share.
    public long pid() {
        return process.pid();
    }

    public long printedBytes() throws IOException {
        return Files.size(output);
    }

    /// Returns the complete output. Use this method only if the output is small.
    public String outputText() throws IOException {
        return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
    }

    /// Returns the latest line of output, including a progress line that ends with a carriage
    /// return.
    public String progress() throws IOException {
        String[] parts = tail(output, 0).strip().split("[\r\n]+", -1);
        return parts[parts.length - 1].strip();
    }

    static String lastLines(Path file) throws IOException {
        return lastLines(file, 0);
    }

    /// @param from the offset at which the output of this run begins.
    public static String lastLines(Path file, long from) throws IOException {
        String[] lines = tail(file, from).replace('\r', '\n').strip().split("\n+", -1);
        StringBuilder text = new StringBuilder();
        for (int i = Math.max(0, lines.length - LAST_LINES); i < lines.length; i++) {
            if (!text.isEmpty()) {
                text.append(" | ");
            }
            text.append(lines[i].strip());
        }
        return text.isEmpty() ? "(no output)" : text.toString();
    }

    /// @param from the offset at which the output of this run begins.
    public static List<String> lines(Path file, long from) throws IOException {
        return List.of(tail(file, from).replace('\r', '\n').strip().split("\n+", -1));
    }

    private static String tail(Path file, long start) throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            long length = in.length();
            long from = Math.max(Math.min(start, length), length - TAIL_BYTES);
            in.seek(from);
            byte[] bytes = new byte[(int) (length - from)];
            in.readFully(bytes);
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }
}
