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

/// Deletes an instance's files, with what lies behind its links.
public final class DataFiles {

    private static final Logger LOG = LoggerFactory.getLogger(DataFiles.class);

    private DataFiles() {}

    /// Makes an empty directory one that initdb and pg_basebackup take, and the server after them:
    /// without what a new file system brings with it, and closed to others.
    public static void prepare(Path dataDirectory) throws IOException {
        if (!Files.isDirectory(dataDirectory)) {
            return;
        }
        try {
            Files.deleteIfExists(dataDirectory.resolve("lost+found"));
        } catch (IOException notEmpty) {
            LOG.warn("{} has to go first: {}", dataDirectory.resolve("lost+found"), notEmpty);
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

    /// The same for what a copy has begun.
    ///
    /// @param copiedMajor the version of what was copied, should it not have come that far.
    public static void wipe(Path dataDirectory, @Nullable String copiedMajor) throws IOException {
        // Without it nobody takes what is left for an instance, should this be broken off.
        DurableFiles.remove(dataDirectory.resolve("global/pg_control"));
        Path wal = dataDirectory.resolve("pg_wal");
        // The disk that it led to may be gone.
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
