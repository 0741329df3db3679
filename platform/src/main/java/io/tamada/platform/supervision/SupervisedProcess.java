package io.tamada.platform.supervision;

import io.tamada.platform.os.PosixKill;
import io.tamada.platform.os.PosixPidfd;
import io.tamada.platform.runtime.Deadline;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A running supervised process. It was either started by this agent, or started by a previous
/// agent and found by its command line.
public final class SupervisedProcess implements AutoCloseable {

    private static final Path PROC = Path.of("/proc");
    private static final Duration POLL_ROUND = Duration.ofMillis(50);

    private final ProcessHandle handle;
    private final List<String> commandLine;

    /// This field is null if the kernel does not support pidfds. The process table is then polled.
    private final @Nullable PosixPidfd descriptor;

    private SupervisedProcess(ProcessHandle handle, List<String> commandLine) {
        this.handle = handle;
        this.commandLine = List.copyOf(commandLine);
        this.descriptor = PosixPidfd.open(handle.pid());
    }

    /// Starts a process in its own session, so that it survives the agent and receives no terminal
    /// signals.
    ///
    /// @param output the file to which the process appends. The process runs in that file's
    ///     directory.
    static SupervisedProcess start(List<String> commandLine, Path output) throws IOException {
        List<String> command = new ArrayList<>();
        command.add("setsid");
        command.addAll(commandLine);
        ProcessBuilder builder = new ProcessBuilder(command);
        SupervisedEnvironment.replace(builder.environment());
        builder.directory(Objects.requireNonNull(output.toAbsolutePath().getParent()).toFile());
        builder.redirectInput(new File("/dev/null"));
        builder.redirectErrorStream(true);
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        return new SupervisedProcess(builder.start().toHandle(), commandLine);
    }

    /// Returns the running process of the program, or null if there is none.
    public static @Nullable SupervisedProcess find(SupervisedProgram program) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path entry : entries) {
                long pid = Long.parseLong(entry.getFileName().toString());
                ProcessHandle handle = ProcessHandle.of(pid).orElse(null);
                if (handle == null || !isOf(program, commandLine(pid))) {
                    continue;
                }
                SupervisedProcess found = new SupervisedProcess(handle, commandLine(pid));
                // The check is repeated, because the process ID may have been reused in the
                // meantime.
                if (found.isAlive() && isOf(program, found.commandLine)) {
                    return found;
                }
                found.close();
            }
            return null;
        } catch (DirectoryIteratorException failure) {
            throw failure.getCause();
        }
    }

    /// The executable is checked too, because another program, such as an editor or a tool that
    /// inspects the data, may have the same argument.
    private static boolean isOf(SupervisedProgram program, List<String> commandLine) {
        String first = commandLine.isEmpty() ? "" : commandLine.getFirst();
        return (first.endsWith(program.executable()) || first.endsWith("setsid"))
                && commandLine.contains(program.ownArgument());
    }

    /// Returns an empty command line if the process has exited.
    private static List<String> commandLine(long pid) {
        try {
            byte[] line = Files.readAllBytes(PROC.resolve(Long.toString(pid)).resolve("cmdline"));
            return List.of(new String(line, StandardCharsets.UTF_8).split("\0", -1));
        } catch (IOException gone) {
            return List.of();
        }
    }

    public long pid() {
        return handle.pid();
    }

    /// Returns the value of `--name=value`, or null if the option is absent.
    public @Nullable String argument(String name) {
        String prefix = "--" + name + "=";
        for (String argument : commandLine) {
            if (argument.startsWith(prefix)) {
                return argument.substring(prefix.length());
            }
        }
        return null;
    }

    boolean isAlive() {
        return descriptor == null ? handle.isAlive() : !descriptor.awaitExit(Duration.ZERO);
    }

    /// @return whether the process has exited.
    boolean awaitExit(Duration timeout) throws InterruptedException {
        if (descriptor != null) {
            return descriptor.awaitExit(timeout);
        }
        Deadline deadline = Deadline.after(timeout);
        while (handle.isAlive() && !deadline.hasPassed()) {
            Thread.sleep(POLL_ROUND);
        }
        return !handle.isAlive();
    }

    void signal(int signal) {
        if (isAlive()) {
            PosixKill.SignalResult _ = PosixKill.signal(handle.pid(), signal);
        }
    }

    @Override
    public void close() {
        if (descriptor != null) {
            descriptor.close();
        }
    }
}
