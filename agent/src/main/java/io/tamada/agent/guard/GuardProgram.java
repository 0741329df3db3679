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
public record GuardProgram(@Nullable Path file) {

    static final String NAME = "tamada-guard";

    private static final Duration START_WITHIN = Duration.ofSeconds(5);
    private static final int LISTENS = 0;
    private static final int ANOTHER_LISTENS = 3;

    /// In the distribution, the executable is in `libexec`, next to the directory of the jars.
    ///
    /// The class path is checked first. A class that is loaded from an AOT cache reports the jar
    /// from which the cache was built, even if the installation has been moved since.
    public static GuardProgram ofThisInstallation() {
        String classPath = System.getProperty("java.class.path", "");
        Path found =
                classPath.contains(File.pathSeparator)
                        ? null
                        : besideJar(Path.of(classPath).toAbsolutePath());
        return new GuardProgram(found == null ? besideCode() : found);
    }

    private static @Nullable Path besideCode() {
        CodeSource source = GuardProgram.class.getProtectionDomain().getCodeSource();
        if (source == null || source.getLocation() == null) {
            return null;
        }
        try {
            Path code = Path.of(source.getLocation().toURI());
            // In a build directory, the executable is under `stage`, next to the classes.
            return Files.isDirectory(code)
                    ? executable(code.resolveSibling("stage"))
                    : besideJar(code);
        } catch (URISyntaxException unusual) {
            return null;
        }
    }

    private static @Nullable Path besideJar(Path jar) {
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
            return "this installation has no program " + NAME;
        }
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(file.toString(), directory.toString(), dataDirectory);
            builder.environment().clear();
            builder.directory(Path.of("/").toFile());
            builder.redirectErrorStream(true);
            Process process = builder.start();
            process.getOutputStream().close();
            if (!process.waitFor(START_WITHIN.toNanos(), TimeUnit.NANOSECONDS)) {
                process.destroyForcibly();
                return "it did not start within " + START_WITHIN.toSeconds() + " s";
            }
            int code = process.exitValue();
            if (code == LISTENS || code == ANOTHER_LISTENS) {
                return null;
            }
            String said =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return "it does not start: " + (said.isBlank() ? "exit code " + code : said.strip());
        } catch (IOException failure) {
            return "it does not start: " + failure.getMessage();
        }
    }
}
