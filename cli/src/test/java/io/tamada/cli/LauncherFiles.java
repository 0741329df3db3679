package io.tamada.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/// Copies the launcher, its scripts and `.ci/run` into a test's own checkout.
final class LauncherFiles {

    private static final Path ROOT = Path.of("..");

    private LauncherFiles() {}

    static void copyTo(Path checkout) throws IOException {
        Files.createDirectories(checkout);
        for (String name : List.of("tamada", "scripts", ".ci")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(name))) {
                for (Path file : files.toList()) {
                    Path copy = checkout.resolve(ROOT.relativize(file));
                    Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
    }
}
