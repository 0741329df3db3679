package io.tamada.postgres.files;

import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Moves the entries of a data directory that hold PostgreSQL's data. The other entries, such as
/// configuration files, certificates and logs, belong to the member.
public final class DataEntries {

    public static final String WAL = "pg_wal";

    /// The subdirectories other than [#WAL], which is often on a disk of its own.
    public static final List<String> DIRECTORIES =
            List.of(
                    "base",
                    "global",
                    "pg_commit_ts",
                    "pg_dynshmem",
                    "pg_logical",
                    "pg_multixact",
                    "pg_notify",
                    "pg_replslot",
                    "pg_serial",
                    "pg_snapshots",
                    "pg_stat",
                    "pg_subtrans",
                    "pg_tblspc",
                    "pg_twophase",
                    "pg_xact");

    private DataEntries() {}

    /// Returns one of the [#DIRECTORIES] that cannot be moved, or null if all can.
    public static @Nullable Path findElsewhere(Path data) throws IOException {
        for (String name : DIRECTORIES) {
            if (isElsewhere(data, name)) {
                return data.resolve(name);
            }
        }
        return null;
    }

    /// Whether an entry is a symbolic link or a mount point.
    public static boolean isElsewhere(Path data, String name) throws IOException {
        Path entry = data.resolve(name);
        return Files.isSymbolicLink(entry)
                || (Files.exists(entry)
                        && !Files.getFileStore(entry).equals(Files.getFileStore(data)));
    }

    public static void move(String name, Path from, Path to) throws IOException {
        Files.move(from.resolve(name), to.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(to);
        DurableFiles.syncDirectory(from);
    }

    /// Replaces the contents of a directory with a durable copy of another one. Both may be
    /// symbolic links.
    public static void copyContents(Path from, Path to) throws IOException {
        Path source = from.toRealPath();
        Path target = to.toRealPath();
        DurableFiles.deleteContents(target);
        List<Path> entries;
        try (Stream<Path> walk = Files.walk(source)) {
            entries = walk.skip(1).map(source::relativize).toList();
        }
        for (Path entry : entries) {
            Files.copy(
                    source.resolve(entry),
                    target.resolve(entry),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        for (Path entry : entries) {
            try (FileChannel file = FileChannel.open(target.resolve(entry))) {
                file.force(true);
            }
        }
        DurableFiles.syncDirectory(target);
    }
}
