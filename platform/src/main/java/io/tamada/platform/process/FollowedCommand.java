package io.tamada.platform.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Runs a command on behalf of an operator, who sees its output while it runs. The command stays in
/// the caller's session, so an interrupt from the terminal reaches it too.
public final class FollowedCommand {

    private FollowedCommand() {}

    /// Returns the exit code. The standard input of the command is empty.
    ///
    /// @param environment changes the inherited variables.
    /// @param output receives each line of the standard output and the standard error.
    public static int run(
            List<String> line, Consumer<Map<String, String>> environment, Consumer<String> output)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        environment.accept(builder.environment());
        Process process = builder.start();
        process.getOutputStream().close();
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            lines.lines().forEach(output);
        }
        return process.waitFor();
    }
}
