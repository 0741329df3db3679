package io.tamada.features.backup.inplace;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.files.DataEntries;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The directory in which one operation prepares its copy, and from which it installs the copy.
///
/// It is inside the data directory, because only there is it certain to be on the same file system.
/// pgBackRest and pg_basebackup skip every name that begins with `pgsql_tmp`, and pg_rewind does
/// not copy such names below the top level. It deletes them in the directory that it rewinds.
///
/// Only PostgreSQL's own subdirectories are replaced. The member keeps its configuration files,
/// certificates and logs, and nothing of the backup's configuration or of the recovery remains.
record RestoreDirectory(Path data, String operation) {

    private static final String PREFIX = "pgsql_tmp.restore-";

    /// Files that would make the server recover instead of starting as a primary.
    private static final List<String> REMOVED =
            List.of("standby.signal", "recovery.signal", "backup_label", "tablespace_map");

    /// Returns the directories that operations have left in this data directory.
    static List<RestoreDirectory> existing(Path data) throws IOException {
        List<RestoreDirectory> found = new ArrayList<>();
        if (Files.isDirectory(data)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(data, PREFIX + "*")) {
                for (Path entry : entries) {
                    found.add(
                            new RestoreDirectory(
                                    data,
                                    entry.getFileName().toString().substring(PREFIX.length())));
                }
            }
        }
        return found;
    }

    /// Returns why the subdirectories of this data directory cannot be replaced, or null.
    static @Nullable String obstacle(Path data) throws IOException {
        if (!DurableFiles.isEmptyOrAbsent(data.resolve("pg_tblspc"))) {
            // The replay of CREATE TABLESPACE in the copy would write to the files of the cluster.
            return "A cluster with tablespaces cannot be restored in place. Use tamada setup --restore-from.";
        }
        Path elsewhere = DataEntries.findElsewhere(data);
        return elsewhere == null
                ? null
                : "%s is a symbolic link or a mount point, so an in-place restore cannot replace it."
                        .formatted(elsewhere);
    }

    Path root() {
        return data.resolve(PREFIX + operation);
    }

    /// Returns the data directory of the copy.
    Path copy() {
        return root().resolve("pgsql_tmp.new");
    }

    private Path former() {
        return root().resolve("pgsql_tmp.old");
    }

    private Path readyFile() {
        return root().resolve("pgsql_tmp.ready");
    }

    private Path noticesFile() {
        return root().resolve("pgsql_tmp.notices");
    }

    private Path installedFile() {
        return root().resolve("pgsql_tmp.installed");
    }

    void create() throws IOException {
        Files.createDirectories(copy(), DurableFiles.PRIVATE_DIRECTORY);
        DurableFiles.syncDirectory(data);
    }

    void recordReady(RestoreSite.RecoveredCopy copy) throws IOException {
        Files.write(noticesFile(), copy.notices());
        DurableFiles.replace(readyFile(), copy.timeline() + " " + copy.checkpoint() + "\n");
    }

    /// Returns null unless the copy is ready, and has not been installed completely.
    RestoreSite.@Nullable RecoveredCopy ready() throws IOException {
        String text = DurableFiles.readOrNull(readyFile());
        if (text == null) {
            return null;
        }
        String[] fields = text.strip().split(" ", 2);
        return new RestoreSite.RecoveredCopy(
                new Timeline(Integer.parseInt(fields[0])),
                Lsn.parse(fields[1]),
                Files.exists(noticesFile()) ? Files.readAllLines(noticesFile()) : List.of());
    }

    boolean isInstalled() {
        return Files.exists(installedFile());
    }

    /// Whether the data directory may contain parts of both the former data and the copy.
    boolean isPartlyInstalled() {
        return Files.exists(former()) && Files.exists(readyFile());
    }

    /// Records that the data directory is about to be changed.
    void beginInstall() throws IOException {
        Files.createDirectories(former());
        DurableFiles.syncDirectory(root());
    }

    /// Moves a ready copy into the data directory. After a crash at any point, another call
    /// completes the work. No server may run on either directory.
    void install() throws IOException {
        beginInstall();
        for (String name : DataEntries.DIRECTORIES) {
            replace(name);
        }
        if (DataEntries.isElsewhere(data, DataEntries.WAL)) {
            DataEntries.copyContents(
                    copy().resolve(DataEntries.WAL), data.resolve(DataEntries.WAL));
        } else {
            replace(DataEntries.WAL);
        }
        for (String name : REMOVED) {
            DurableFiles.remove(data.resolve(name));
        }
        Files.move(readyFile(), installedFile(), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(root());
    }

    private void replace(String name) throws IOException {
        if (Files.exists(copy().resolve(name))) {
            if (Files.exists(data.resolve(name))) {
                DataEntries.move(name, data, former());
            }
            DataEntries.move(name, copy(), data);
        }
    }

    /// Removes the copy, or the data that it has replaced.
    void remove() throws IOException {
        if (Files.exists(root())) {
            // A partly removed copy must not look ready.
            DurableFiles.remove(readyFile());
            DurableFiles.remove(installedFile());
            DurableFiles.deleteTree(root());
        }
    }
}
