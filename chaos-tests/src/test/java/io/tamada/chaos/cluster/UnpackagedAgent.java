package io.tamada.chaos.cluster;

import io.tamada.platform.files.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs the agent from the class path of the tests, so that the quick tests need no package. The
/// files are copied, because the user of PostgreSQL may be unable to read the originals.
final class UnpackagedAgent {

    static final AgentProgram PROGRAM = copy();

    private UnpackagedAgent() {}

    private static AgentProgram copy() {
        try {
            Path directory = Files.createTempDirectory("tamada-classes");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(directory)));
            List<String> classPath = new ArrayList<>();
            for (String entry :
                    System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                if (!entry.isEmpty() && !entry.endsWith("test-classes")) {
                    classPath.add(
                            copyEntry(
                                            Path.of(entry),
                                            directory.resolve(Integer.toString(classPath.size())))
                                    .toString());
                }
            }
            Path options =
                    Files.copy(
                            AgentProgram.launcher().resolveSibling("docker/jvm.options"),
                            directory.resolve("jvm.options"));
            run("chmod", "-R", "a+rX", directory.toString());
            return new AgentProgram(
                    "tamada",
                    List.of(
                            System.getProperty("java.home") + "/bin/java",
                            "@" + options,
                            "-cp",
                            String.join(File.pathSeparator, classPath),
                            "io.tamada.cli.Main",
                            "agent"),
                    Launched.As.POSTGRES);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static Path copyEntry(Path entry, Path directory) throws IOException {
        Files.createDirectories(directory);
        Path copy = directory.resolve(entry.getFileName().toString());
        if (!Files.isDirectory(entry)) {
            return Files.exists(entry) ? Files.copy(entry, copy) : copy;
        }
        run("cp", "-R", entry.toString(), copy.toString());
        // The agent finds the guard next to its classes.
        Path programs = entry.resolveSibling("stage/libexec");
        if (Files.isDirectory(programs)) {
            run(
                    "cp",
                    "-R",
                    programs.toString(),
                    Files.createDirectory(directory.resolve("stage")).toString());
        }
        return copy;
    }

    private static void run(String... line) {
        var _ =
                Launched.run(
                        Launched.As.CALLER, Path.of("/"), Duration.ofMinutes(1), List.of(line));
    }

    private static void delete(Path directory) {
        try {
            DurableFiles.deleteTree(directory);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
