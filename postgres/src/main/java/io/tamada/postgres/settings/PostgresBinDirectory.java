package io.tamada.postgres.settings;

import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Locates PostgreSQL's binary directory.
public final class PostgresBinDirectory {

    /// The file in the state directory that names the major version after an upgrade.
    public static final String VERSION_FILE = "postgres-version";

    private static final Path PACKAGED = Path.of("/usr/lib/postgresql");
    private static final Pattern VERSIONED_NAME = Pattern.compile("([A-Za-z_-]*)\\d{1,3}");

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

    /// Works like [#directory], but prefers the installed version that the data needs. A configured
    /// directory is overridden only after Tamada itself has changed the version of the cluster.
    public static @Nullable Path forData(
            @Nullable Path configured, @Nullable String path, Path data) {
        Path usual = directory(configured, path);
        try {
            String ofCluster =
                    DurableFiles.readOrNull(StateLocation.of(data).resolve(VERSION_FILE));
            if (ofCluster == null && configured != null) {
                return usual;
            }
            String ofData = DurableFiles.readOrNull(data.resolve("PG_VERSION"));
            String needed =
                    Objects.requireNonNullElse(ofData == null ? ofCluster : ofData, "").strip();
            if (!needed.matches("\\d{1,3}")) {
                return usual;
            }
            SortedMap<Integer, Path> installed = installed(configured == null ? usual : configured);
            // Nothing tells the version of a directory in PATH that has no number in its name.
            boolean isDeliberate = ofCluster == null && !installed.containsValue(usual);
            return isDeliberate ? usual : installed.getOrDefault(Integer.valueOf(needed), usual);
        } catch (IOException _) {
            return usual;
        }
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
        SortedMap<Integer, Path> debian = versions(PACKAGED, "");
        SortedMap<Integer, Path> all = debian.isEmpty() ? packaged() : debian;
        return all.isEmpty() ? null : all.lastEntry().getValue();
    }

    /// Returns the binary directories that the packages of Debian and of Red Hat have installed, by
    /// major version.
    public static SortedMap<Integer, Path> packaged() {
        SortedMap<Integer, Path> all = versions(Path.of("/usr"), "pgsql-");
        all.putAll(versions(PACKAGED, ""));
        return all;
    }

    /// Returns the binary directories of all major versions on this machine. These are the packaged
    /// ones, and those whose path differs from the given one only in the version, such as
    /// `/opt/pg17/bin` next to `/opt/pg15/bin`.
    public static SortedMap<Integer, Path> installed(@Nullable Path binDirectory) {
        SortedMap<Integer, Path> all = packaged();
        Path home = binDirectory == null ? null : binDirectory.getParent();
        Path parent = home == null ? null : home.getParent();
        if (home != null && parent != null) {
            Matcher name = VERSIONED_NAME.matcher(String.valueOf(home.getFileName()));
            if (name.matches()) {
                all.putAll(versions(parent, name.group(1)));
            }
        }
        return all;
    }

    private static SortedMap<Integer, Path> versions(Path parent, String prefix) {
        SortedMap<Integer, Path> found = new TreeMap<>();
        try (DirectoryStream<Path> versions = Files.newDirectoryStream(parent, prefix + "[0-9]*")) {
            for (Path version : versions) {
                String name = String.valueOf(version.getFileName()).substring(prefix.length());
                Path bin = version.resolve("bin");
                if (name.matches("\\d{1,3}") && hasPostgres(bin)) {
                    found.put(Integer.parseInt(name), bin);
                }
            }
        } catch (IOException _) {
            // No version is installed in this way.
        }
        return found;
    }
}
