package io.tamada.demo;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A child process of the demo. It runs in its own session, so that Ctrl-C reaches only the demo.
/// Its output goes to a file, so that it never blocks on a full pipe.
record DemoProcess(String name, Process process, Path log) {

    private static final int LAST_LINES = 20;
    private static final int LAST_BYTES = 16 * 1024;

    /// @param workDirectory the working directory, by which [KillScript] identifies the process.
    static DemoProcess start(
            String name, DemoAccount account, Path workDirectory, Path log, List<String> command)
            throws DemoFailure {
        var line = new ArrayList<String>();
        line.add("setsid");
        line.addAll(account.prefix());
        line.addAll(command);
        try {
            var builder =
                    new ProcessBuilder(line)
                            .directory(workDirectory.toFile())
                            .redirectInput(Redirect.from(Path.of("/dev/null").toFile()))
                            .redirectOutput(Redirect.appendTo(log.toFile()))
                            .redirectErrorStream(true);
            // Variables that the user has set for other clusters would override the demo's files.
            builder.environment().keySet().removeIf(DemoProcess::belongsToOtherClusters);
            return new DemoProcess(name, builder.start(), log);
        } catch (IOException missing) {
            throw new DemoFailure("cannot start " + name + ": " + missing.getMessage(), missing);
        }
    }

    private static boolean belongsToOtherClusters(String variable) {
        return variable.startsWith("PATRONI_")
                || variable.startsWith("TAMADA_BACKUP_")
                || variable.startsWith("ETCD_")
                || variable.startsWith("PG");
    }

    boolean isRunning() {
        return process.isAlive();
    }

    int exitCode() {
        return process.exitValue();
    }

    /// Sends SIGTERM. An agent that receives it stops PostgreSQL before it exits.
    void terminate() {
        process.destroy();
    }

    /// Returns whether the process exited within the timeout. If it did not, it is killed.
    boolean endedWithin(Duration timeout) {
        try {
            if (process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return true;
            }
            process.destroyForcibly();
            process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
        return false;
    }

    DemoFailure failure() {
        return new DemoFailure(
                "%s exited with code %d. The last lines of its log:%n%s%nFull log: %s"
                        .formatted(name, exitCode(), lastOutput(), log));
    }

    String lastOutput() {
        try (var file = new RandomAccessFile(log.toFile(), "r")) {
            long from = Math.max(0, file.length() - LAST_BYTES);
            byte[] bytes = new byte[(int) (file.length() - from)];
            file.seek(from);
            file.readFully(bytes);
            List<String> lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
            return "  "
                    + String.join(
                            "\n  ",
                            lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
        } catch (IOException unreadable) {
            return "  (none: " + unreadable.getMessage() + ")";
        }
    }
}
