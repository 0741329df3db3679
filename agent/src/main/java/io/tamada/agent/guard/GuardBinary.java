package io.tamada.agent.guard;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Locates and starts the guard's executable.
///
/// @param file the executable; null if this installation has none.
public record GuardBinary(@Nullable Path file) {

    static final String NAME = "tamada-guard";

    private static final Duration START_TIMEOUT = Duration.ofSeconds(5);
    private static final int LISTENS = 0;
    private static final int ANOTHER_LISTENS = 3;

    /// In the distribution, the executable is in `libexec`, next to the directory of the jars.
    ///
    /// The class path is checked first. A class that is loaded from an AOT cache reports the jar
    /// from which the cache was built, even if the installation has been moved since.
    public static GuardBinary ofThisInstallation() {
        String classPath = System.getProperty("java.class.path", "");
        Path found =
                classPath.contains(File.pathSeparator)
                        ? null
                        : nextToJar(Path.of(classPath).toAbsolutePath());
        return new GuardBinary(found == null ? nextToCode() : found);
    }

    private static @Nullable Path nextToCode() {
        CodeSource source = GuardBinary.class.getProtectionDomain().getCodeSource();
        if (source == null || source.getLocation() == null) {
            return null;
        }
        try {
            Path code = Path.of(source.getLocation().toURI());
            // In a build directory, the executable is under `stage`, next to the classes.
            return Files.isDirectory(code)
                    ? executable(code.resolveSibling("stage"))
                    : nextToJar(code);
        } catch (URISyntaxException unusual) {
            return null;
        }
    }

    private static @Nullable Path nextToJar(Path jar) {
        Path directory = jar.getParent();
        return directory == null ? null : executable(directory.resolve(".."));
    }

    private static @Nullable Path executable(Path base) {
        Path program = base.resolve("libexec").resolve(NAME).normalize();
        return Files.isExecutable(program) ? program : null;
    }

    /// Starts a guard, which continues in its own session.
    ///
    /// @return null once this or another guard is listening; otherwise the reason for the failure.
    @Nullable String start(Path directory, String dataDirectory) throws InterruptedException {
        if (file == null) {
            return "this installation lacks the executable " + NAME;
        }
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(file.toString(), directory.toString(), dataDirectory);
            builder.environment().clear();
            builder.directory(Path.of("/").toFile());
            builder.redirectErrorStream(true);
            Process process = builder.start();
            process.getOutputStream().close();
            if (!process.waitFor(START_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                process.destroyForcibly();
                return "the guard process did not start within " + START_TIMEOUT.toSeconds() + " s";
            }
            int code = process.exitValue();
            if (code == LISTENS || code == ANOTHER_LISTENS) {
                return null;
            }
            String reported =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return "the guard process cannot start: "
                    + (reported.isBlank() ? "exit code " + code : reported.strip());
        } catch (IOException failure) {
            return "the guard process cannot start: " + failure.getMessage();
        }
    }
}
