package io.tamada.postgres.files;

import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the files of a server, including those behind its symbolic links.
public final class DataFiles {

    private static final Logger LOG = LoggerFactory.getLogger(DataFiles.class);

    private DataFiles() {}

    /// Prepares an empty directory for initdb, pg_basebackup and the server: removes the
    /// `lost+found` of a new file system, and restricts the permissions.
    public static void prepare(Path dataDirectory) throws IOException {
        if (!Files.isDirectory(dataDirectory)) {
            return;
        }
        try {
            Files.deleteIfExists(dataDirectory.resolve("lost+found"));
        } catch (IOException notEmpty) {
            LOG.warn(
                    "Cannot remove {}. Remove it manually, because the data directory must be"
                            + " empty: {}",
                    dataDirectory.resolve("lost+found"),
                    notEmpty);
        }
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(dataDirectory);
        if (!PosixFilePermissions.fromString("rwxr-x---").containsAll(permissions)) {
            Files.setPosixFilePermissions(
                    dataDirectory, PosixFilePermissions.fromString("rwx------"));
        }
    }

    /// Empties a data directory, a WAL directory elsewhere, and its own part of tablespaces.
    public static void wipe(Path dataDirectory) throws IOException {
        wipe(dataDirectory, null);
    }

    /// Like [#wipe(Path)], but also for an incomplete base backup.
    ///
    /// @param copiedMajor the version of the source, in case `PG_VERSION` was not copied yet.
    public static void wipe(Path dataDirectory, @Nullable String copiedMajor) throws IOException {
        // If this is interrupted, the rest must not look like a valid data directory.
        DurableFiles.remove(dataDirectory.resolve("global/pg_control"));
        Path wal = dataDirectory.resolve("pg_wal");
        // The target of the link may be gone.
        if (Files.isSymbolicLink(wal) && Files.isDirectory(wal)) {
            DurableFiles.deleteContents(wal.toRealPath());
        }
        Path tablespaces = dataDirectory.resolve("pg_tblspc");
        String written = DurableFiles.readOrNull(dataDirectory.resolve("PG_VERSION"));
        String major = written == null ? copiedMajor : written;
        if (major != null && Files.isDirectory(tablespaces)) {
            try (DirectoryStream<Path> links = Files.newDirectoryStream(tablespaces)) {
                for (Path link : links) {
                    if (Files.isSymbolicLink(link) && Files.isDirectory(link)) {
                        wipeTablespace(link.toRealPath(), major.strip());
                    }
                }
            }
        }
        DurableFiles.deleteContents(dataDirectory);
    }

    /// A tablespace may be shared by instances of several versions; each has its own directory.
    public static void wipeTablespace(Path tablespace, String major) throws IOException {
        try (DirectoryStream<Path> versions =
                Files.newDirectoryStream(tablespace, "PG_" + major + "_*")) {
            for (Path version : versions) {
                DurableFiles.deleteTree(version);
            }
        }
    }
}
