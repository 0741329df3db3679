package io.tamada.chaos.cluster;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Copies the logs and the configuration files of a failed test to `target/clusters`.
public final class KeptLogs {

    private static final Path KEPT = Path.of("target", "clusters").toAbsolutePath();

    private KeptLogs() {}

    /// Returns the directory for the logs of a test.
    public static Path directoryOf(ExtensionContext test) {
        return KEPT.resolve(
                test.getRequiredTestClass().getSimpleName()
                        + "."
                        + test.getRequiredTestMethod().getName());
    }

    /// Returns a line that says where the logs are.
    public static String copy(Path directory, Path target) {
        try {
            Files.walkFileTree(
                    directory,
                    new SimpleFileVisitor<>() {
                        @Override
                        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                                throws IOException {
                            if (attributes.isRegularFile()
                                    && file.getFileName()
                                            .toString()
                                            .matches(".*[.](log|yml|cfg|conf)")) {
                                Path copy = target.resolve(directory.relativize(file).toString());
                                Files.createDirectories(copy.getParent());
                                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
                            }
                            return FileVisitResult.CONTINUE;
                        }

                        // The servers are still running, and remove files.
                        @Override
                        public FileVisitResult visitFileFailed(Path file, IOException failure) {
                            return FileVisitResult.CONTINUE;
                        }
                    });
            return "The logs are kept in %s.%n".formatted(target);
        } catch (IOException failure) {
            return "Some of the logs are kept in %s: %s%n".formatted(target, failure);
        }
    }
}
