package io.tamada.postgres.copy;

import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.files.DataEntries;
import io.tamada.postgres.files.DataFiles;
import io.tamada.postgres.server.InstanceParts;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The directories outside the data directory that a restored clone links to. They are the ones
/// that pg_basebackup would use.
///
/// @param tablespaces the locations on this machine, by OID.
/// @param wal null if `pg_wal` is an ordinary directory.
public record CloneLinks(Map<String, Path> tablespaces, @Nullable Path wal) {

    private static final String WAL_OPTION = "--waldir=";
    private static final String TABLESPACES = "pg_tblspc";

    /// Unlike pg_basebackup, a delta restore overwrites whatever it finds. A directory must
    /// therefore be empty, unless this member's data directory already links to it.
    ///
    /// @throws IOException if a directory has other files.
    static CloneLinks of(InstanceParts instance, Map<String, Path> tablespaces) throws IOException {
        Path data = instance.settings().dataDirectory();
        for (var tablespace : tablespaces.entrySet()) {
            requireOwn(
                    data.resolve(TABLESPACES).resolve(tablespace.getKey()), tablespace.getValue());
        }
        Path link = data.resolve(DataEntries.WAL);
        Path wal = instance.state().walDisk();
        if (Files.isSymbolicLink(link) && Files.isDirectory(link)) {
            wal = link.toRealPath();
        } else if (wal != null && !(Files.isDirectory(wal) && DurableFiles.isEmptyOrAbsent(wal))) {
            wal = null;
        }
        for (String option : instance.settings().basebackupOptions()) {
            if (option.startsWith(WAL_OPTION)) {
                wal = Path.of(option.substring(WAL_OPTION.length()));
                requireOwn(link, wal);
            }
        }
        return new CloneLinks(Map.copyOf(tablespaces), wal);
    }

    private static void requireOwn(Path link, Path target) throws IOException {
        if (!pointsTo(link, target) && !DurableFiles.isEmptyOrAbsent(target)) {
            throw new IOException(target + " has files that do not belong to this member");
        }
    }

    private static boolean pointsTo(Path link, @Nullable Path target) throws IOException {
        return target != null
                && Files.isDirectory(link)
                && Files.isDirectory(target)
                && Files.isSameFile(link, target);
    }

    /// Removes the old files behind the links that the clone will not have. A delta restore would
    /// remove only the links.
    void removeOthers(Path data, int major) throws IOException {
        Path oldWal = data.resolve(DataEntries.WAL);
        if (Files.isSymbolicLink(oldWal) && Files.isDirectory(oldWal) && !pointsTo(oldWal, wal)) {
            DurableFiles.deleteContents(oldWal.toRealPath());
        }
        if (!Files.isDirectory(data.resolve(TABLESPACES))) {
            return;
        }
        try (DirectoryStream<Path> links = Files.newDirectoryStream(data.resolve(TABLESPACES))) {
            for (Path link : links) {
                if (Files.isSymbolicLink(link)
                        && Files.isDirectory(link)
                        && !pointsTo(link, tablespaces.get(link.getFileName().toString()))) {
                    DataFiles.wipeTablespace(link.toRealPath(), Integer.toString(major));
                }
            }
        }
    }
}
