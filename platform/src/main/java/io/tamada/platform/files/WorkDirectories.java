package io.tamada.platform.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/// Creates temporary directories in places that a reboot does not clean.
public final class WorkDirectories {

    private static final Duration MAX_AGE = Duration.ofDays(1);

    private WorkDirectories() {}

    /// Creates a private directory, and removes those with the same prefix that a crash has left.
    public static Path create(Path parent, String prefix) throws IOException {
        Path created = Files.createTempDirectory(parent, prefix);
        Instant oldest = Instant.now().minus(MAX_AGE);
        Instant limit =
                ProcessHandle.of(1)
                        .flatMap(init -> init.info().startInstant())
                        .filter(boot -> boot.isAfter(oldest))
                        .orElse(oldest);
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, prefix + "[0-9]*")) {
            for (Path other : all) {
                if (!other.equals(created)) {
                    removeIfOlder(other, created, limit);
                }
            }
        }
        return created;
    }

    private static void removeIfOlder(Path other, Path created, Instant limit) {
        try {
            // The parent can be /tmp, where another user could replace a path during the removal.
            if (Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(created))
                    && Files.getLastModifiedTime(other, LinkOption.NOFOLLOW_LINKS)
                            .toInstant()
                            .isBefore(limit)) {
                DurableFiles.deleteTree(other);
            }
        } catch (IOException _) {
            // The next call tries again.
        }
    }
}
