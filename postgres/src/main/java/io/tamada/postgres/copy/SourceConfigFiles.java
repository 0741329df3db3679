package io.tamada.postgres.copy;

import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.files.DataEntries;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Replaces the configuration files of a restored backup with those that the source has now. They
/// are not in the WAL, so an old backup would bring back outdated settings, certificates and lines
/// of `pg_hba.conf`. This applies to the small files at the top of the data directory, and to the
/// files `*.conf` in its other subdirectories, such as `conf.d`.
///
/// @param source a connection of a role that has the privileges for pg_rewind.
record SourceConfigFiles(Connection source) {

    private static final long MAX_FILE_BYTES = 4L << 20;

    /// These entries describe the data or one run of the server, or are logs.
    private static final Pattern NOT_CONFIGURATION =
            Pattern.compile(
                    "PG_VERSION|(backup_label|backup_manifest|tablespace_map|postmaster\\.).*"
                            + "|current_logfiles|promote|lost\\+found|pg_wal|pg_stat_tmp|log|pg_log"
                            + "|\\..*|.*\\.(signal|log|tmp)");

    private static final String ENTRIES =
            """
            SELECT name, file.isdir
            FROM pg_catalog.pg_ls_dir(?, true, false) AS name,
                 pg_catalog.pg_stat_file(? || '/' || name, true) AS file
            WHERE (file.isdir OR file.size <= %d) AND (? OR name LIKE '%%.conf')
            """
                    .formatted(MAX_FILE_BYTES);

    private static boolean isConfiguration(String name) {
        return !NOT_CONFIGURATION.matcher(name).matches()
                && !DataEntries.DIRECTORIES.contains(name);
    }

    /// Returns the paths relative to the data directory.
    List<String> list() throws SQLException {
        List<String> paths = new ArrayList<>();
        list(".", paths);
        return paths;
    }

    private void list(String directory, List<String> paths) throws SQLException {
        boolean isTop = directory.equals(".");
        try (PreparedStatement query = source.prepareStatement(ENTRIES)) {
            query.setString(1, directory);
            query.setString(2, directory);
            query.setBoolean(3, isTop);
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    String name = rows.getString(1);
                    if (!isConfiguration(name)) {
                        continue;
                    }
                    if (!rows.getBoolean(2)) {
                        paths.add(isTop ? name : directory + "/" + name);
                    } else if (isTop) {
                        list(name, paths);
                    }
                }
            }
        }
    }

    void copyTo(Path data) throws IOException, SQLException {
        List<String> paths = list();
        removeFrom(data, "*");
        // The backup may have been taken of a server that was recovering.
        DurableFiles.remove(data.resolve("recovery.signal"));
        try (PreparedStatement query =
                source.prepareStatement("SELECT pg_catalog.pg_read_binary_file(?, 0, ?, true)")) {
            for (String path : paths) {
                query.setString(1, path);
                query.setLong(2, MAX_FILE_BYTES);
                try (ResultSet row = query.executeQuery()) {
                    byte[] content = row.next() ? row.getBytes(1) : null;
                    if (content != null) {
                        Path file = data.resolve(path);
                        Files.createDirectories(
                                file.resolveSibling(""), DurableFiles.PRIVATE_DIRECTORY);
                        Files.deleteIfExists(file);
                        Files.write(Files.createFile(file, DurableFiles.PRIVATE_FILE), content);
                    }
                }
            }
        }
    }

    private static void removeFrom(Path directory, String glob) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            for (Path entry : entries) {
                if (!isConfiguration(entry.getFileName().toString())) {
                    continue;
                }
                if (Files.isRegularFile(entry) && Files.size(entry) <= MAX_FILE_BYTES) {
                    Files.delete(entry);
                } else if (Files.isDirectory(entry) && glob.equals("*")) {
                    removeFrom(entry, "*.conf");
                }
            }
        }
    }
}
