package io.tamada.postgres.settings;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Locates PostgreSQL's binary directory.
public final class PostgresBinDirectory {

    private static final Path PACKAGED = Path.of("/usr/lib/postgresql");

    private PostgresBinDirectory() {}

    /// Returns the configured directory. If none is configured, returns the first directory in PATH
    /// that contains `postgres`, or else that of the newest packaged version. Returns null if no
    /// `postgres` is found.
    public static @Nullable Path directory(@Nullable Path configured, @Nullable String path) {
        if (configured != null) {
            return hasPostgres(configured) ? configured : null;
        }
        if (path != null) {
            for (String entry : path.split(":", -1)) {
                if (!entry.isEmpty() && hasPostgres(Path.of(entry))) {
                    return realDirectory(Path.of(entry));
                }
            }
        }
        return newestPackaged();
    }

    private static boolean hasPostgres(Path directory) {
        return Files.isExecutable(directory.resolve("postgres"));
    }

    /// Resolves a symbolic link in PATH, because the other binaries are next to the link's target.
    private static Path realDirectory(Path directory) {
        try {
            Path parent = directory.resolve("postgres").toRealPath().getParent();
            return parent == null ? directory : parent;
        } catch (IOException e) {
            return directory;
        }
    }

    private static @Nullable Path newestPackaged() {
        Path debian = newest(PACKAGED, "");
        return debian != null ? debian : newest(Path.of("/usr"), "pgsql-");
    }

    private static @Nullable Path newest(Path parent, String prefix) {
        Path newest = null;
        int newestMajor = 0;
        try (DirectoryStream<Path> versions = Files.newDirectoryStream(parent, prefix + "[0-9]*")) {
            for (Path version : versions) {
                String name = String.valueOf(version.getFileName()).substring(prefix.length());
                Path bin = version.resolve("bin");
                if (name.matches("\\d{1,3}")
                        && Integer.parseInt(name) > newestMajor
                        && hasPostgres(bin)) {
                    newestMajor = Integer.parseInt(name);
                    newest = bin;
                }
            }
        } catch (IOException none) {
            return null;
        }
        return newest;
    }
}
