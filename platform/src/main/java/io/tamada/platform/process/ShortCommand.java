package io.tamada.platform.process;

import io.tamada.platform.os.UnixUser;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs a system command to completion, on behalf of a command that an operator has entered.
public final class ShortCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private ShortCommand() {}

    /// @param input the standard input of the command, which does not appear in process listings.
    /// @return the output of the command.
    /// @throws IOException if the command fails. The message includes the last lines of its output.
    public static String run(List<String> line, String input) throws IOException {
        Path output = Files.createTempFile("tamada-", ".out");
        try {
            Process process =
                    new ProcessBuilder(line)
                            .directory(new File("/"))
                            .redirectErrorStream(true)
                            .redirectOutput(output.toFile())
                            .start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
            } catch (IOException endedEarly) {
                // The process exited early. Its exit code and output are checked below.
            }
            if (!process.waitFor(TIMEOUT) || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new IOException(String.join(" ", line) + ": " + Tool.lastLines(output));
            }
            return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            Files.delete(output);
        }
    }

    /// Returns a command line that runs the command as the given user, or as the current user if
    /// `user` is null.
    public static List<String> as(@Nullable UnixUser user, String... line) {
        List<String> whole = new ArrayList<>();
        if (user != null) {
            whole.addAll(
                    List.of(
                            "setpriv",
                            "--reuid=" + user.uid(),
                            "--regid=" + user.gid(),
                            "--init-groups",
                            "env",
                            "HOME=" + user.home()));
        }
        whole.addAll(List.of(line));
        return whole;
    }
}
