package io.tamada.platform.process;

import io.tamada.platform.os.PosixKill;
import io.tamada.platform.runtime.Deadline;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One run of a user's script. The script runs in its own session and in the agent's working
/// directory, and its output is written to the log.
public final class ScriptRun {

    private static final Logger LOG = LoggerFactory.getLogger(ScriptRun.class);

    /// Output beyond these limits is read but not logged.
    static final int LOGGED_LINES = 200;

    static final int LOGGED_CHARACTERS = 1000;

    private static final Duration ROUND = Duration.ofMillis(20);

    private final String name;
    private final Process process;

    private ScriptRun(String name, Process process) {
        this.name = name;
        this.process = process;
    }

    public static ScriptRun start(String name, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(AgentPriority.inLowerSession(command));
        builder.environment().clear();
        builder.environment().putAll(CleanEnvironment.forServer());
        builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        builder.redirectErrorStream(true);
        ScriptRun run = new ScriptRun(name, AgentPriority.unprotected(builder.start()));
        Thread.ofPlatform().name("output-of-" + name).daemon().start(run::log);
        return run;
    }

    /// Reads character by character, so that an unterminated line cannot exhaust the memory.
    private void log() {
        int lines = 0;
        try (BufferedReader reader =
                new BufferedReader(
                        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            StringBuilder line = new StringBuilder();
            for (int c = reader.read(); c >= 0; c = reader.read()) {
                if (c != '\n' && line.length() < LOGGED_CHARACTERS) {
                    line.append((char) c);
                } else if (c == '\n') {
                    lines = logLine(lines, line);
                }
            }
            if (!line.isEmpty()) {
                logLine(lines, line);
            }
        } catch (IOException ended) {
            LOG.debug("Stopped reading the output of {}: {}", name, ended.getMessage());
        }
    }

    private int logLine(int lines, StringBuilder line) {
        if (lines < LOGGED_LINES) {
            LOG.info("{}: {}", name, line);
        } else if (lines == LOGGED_LINES) {
            LOG.info("{}: further output is omitted", name);
        }
        line.setLength(0);
        return lines + 1;
    }

    /// @return whether the script has exited.
    public boolean await(Duration timeout) throws InterruptedException {
        return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Waits for the script to exit. If the script exceeds the time limit or is no longer wanted,
    /// it is killed together with its children.
    ///
    /// @return whether the script exited by itself.
    public boolean endsWithin(Duration limit, BooleanSupplier unwanted)
            throws InterruptedException {
        Deadline deadline = Deadline.after(limit);
        while (!await(ROUND)) {
            if (unwanted.getAsBoolean() || deadline.hasPassed()) {
                kill();
                return false;
            }
        }
        return true;
    }

    public int exitCode() {
        return process.exitValue();
    }

    /// Kills the script and its children immediately.
    public void kill() {
        if (process.isAlive()) {
            PosixKill.signalGroup(process.pid(), PosixKill.SIGKILL);
            PosixKill.signal(process.pid(), PosixKill.SIGKILL);
        }
    }
}
