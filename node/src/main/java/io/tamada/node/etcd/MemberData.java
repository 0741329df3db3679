package io.tamada.node.etcd;

import io.tamada.core.port.LocalEtcd.DataState;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// The data directory of this node's etcd member. Data that is no longer used is moved aside
/// instead of being deleted, and the latest such copy is kept.
final class MemberData {

    private static final String PROOF = "why-set-aside.txt";

    /// The database that etcd creates before its write-ahead log has only a few pages.
    private static final long MAX_INITIAL_SIZE = 1 << 20;

    /// From etcd 3.5 on, the file of that database is extended to 16 MB in advance. Only the number
    /// of pages in use then shows that it is empty.
    private static final long MAX_INITIAL_PAGES = 16;

    private final Path directory;
    private final Path data;

    MemberData(Path directory, Path data) {
        this.directory = directory;
        this.data = data;
    }

    /// Inspects the directory. etcd considers itself a member as soon as its first WAL file exists.
    DataState inspect() {
        try {
            if (!Files.exists(directory)) {
                Files.createDirectories(directory, DurableFiles.PRIVATE_DIRECTORY);
            }
            if (!Files.isWritable(directory)) {
                return DataState.UNUSABLE;
            }
            Path log = data.resolve("member").resolve("wal");
            if (has(log, ".wal")) {
                return DataState.DATA;
            }
            // A snapshot or a large database without a WAL indicates damage, not a first start.
            Path snapshots = data.resolve("member").resolve("snap");
            return has(snapshots, ".snap") || hasGrown(snapshots.resolve("db"))
                    ? DataState.UNUSABLE
                    : DataState.EMPTY;
        } catch (IOException failure) {
            return DataState.UNUSABLE;
        }
    }

    private static boolean hasGrown(Path database) throws IOException {
        return Files.exists(database)
                && Files.size(database) > MAX_INITIAL_SIZE
                && BoltFile.pagesInUse(database) > MAX_INITIAL_PAGES;
    }

    private static boolean has(Path directory, String suffix) throws IOException {
        if (Files.notExists(directory)) {
            return false;
        }
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(directory, file -> file.toString().endsWith(suffix))) {
            return files.iterator().hasNext();
        }
    }

    /// Removes the files of a first start that was interrupted before it created the WAL.
    void clearIncomplete() throws IOException {
        if (inspect() == DataState.EMPTY) {
            DurableFiles.deleteTree(data);
        }
    }

    /// Moves the data aside atomically, so that it is always complete in one of the two locations.
    void setAside(String proof) throws IOException {
        Path latest = directory.resolve("set-aside");
        Path next = directory.resolve("set-aside.next");
        if (Files.exists(next)) {
            // The previous call was interrupted, so it is completed first.
            DurableFiles.deleteTree(latest);
            Files.move(next, latest);
        }
        if (Files.exists(data)) {
            Files.move(data, next, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.syncDirectory(directory);
            DurableFiles.replace(next.resolve(PROOF), proof + "\n");
            DurableFiles.deleteTree(latest);
            Files.move(next, latest, StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
