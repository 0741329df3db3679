package io.tamada.node.etcd;

import io.tamada.platform.os.PosixKill;
import io.tamada.platform.supervision.SupervisedEnvironment;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs `openssl` in a working directory. Secrets are passed on standard input and never as
/// arguments, which every user of the machine could read.
final class OpenSsl {

    /// The derivation of the CA's key takes half a second, but 50 seconds on an emulated processor.
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final String binary;
    private final Path directory;

    OpenSsl(String binary, Path directory) {
        this.binary = binary;
        this.directory = directory;
    }

    /// @param arguments the arguments, separated by spaces. An argument cannot contain a space.
    /// @return the combined standard output and standard error, which must not exceed a few lines.
    /// @throws IOException with a message for the operator, if the binary is missing or fails.
    String run(String input, String arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(binary);
        command.addAll(List.of(arguments.split(" ")));
        ProcessBuilder builder = new ProcessBuilder(command);
        SupervisedEnvironment.replace(builder.environment());
        builder.directory(directory.toFile());
        builder.redirectErrorStream(true);
        Process process;
        try {
            process = builder.start();
        } catch (IOException missing) {
            throw new IOException(
                    "the openssl binary is needed to issue certificates and was not"
                            + " found in PATH; install it (Debian: apt-get install openssl)",
                    missing);
        }
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException closed) {
            // The process exited before it read all input. Its exit code is checked below.
        }
        if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            PosixKill.SignalResult _ = PosixKill.signal(process.pid(), PosixKill.SIGKILL);
            throw new IOException("openssl " + command.get(1) + " timed out and was killed");
        }
        String reported =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        if (process.exitValue() != 0) {
            throw new IOException(
                    "openssl "
                            + command.get(1)
                            + " failed: "
                            + reported.strip().replaceAll("\\s+", " "));
        }
        return reported;
    }
}
