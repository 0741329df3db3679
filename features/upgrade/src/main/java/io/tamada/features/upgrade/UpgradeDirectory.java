package io.tamada.features.upgrade;

import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.wal.Lsn;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.files.DataEntries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The directory `DATA_DIR.tamada/upgrade`, and the moves between it and the data directory. Every
/// move can be repeated after a crash. No server may run on a directory that is being moved.
///
/// | entry | contents |
/// |---|---|
/// | `operation` | the ID of the operation that owns `new` and `old` |
/// | `new` | the target of `pg_upgrade` |
/// | `old` | the data that was moved out of the data directory |
/// | `ready` | the system identifier and the checkpoint of `new`, once it is complete |
/// | `phase` | the replacement that has begun, and must be finished |
/// | `kept-SYSTEM` | data of another version, until the change is confirmed |
/// | `trash` | what is about to be deleted |
record UpgradeDirectory(Path data, Path state) {

    private static final String KEPT = "kept-";
    private static final String WAL = DataEntries.WAL;

    /// The files that the servers of `pg_upgrade` use instead of the member's configuration.
    private static final List<String> PRIVATE_FILES =
            List.of(
                    "postgresql.conf",
                    "pg_hba.conf",
                    "pg_ident.conf",
                    "postmaster.opts",
                    "postmaster.pid");

    private static final List<String> MOVED =
            Stream.concat(
                            DataEntries.DIRECTORIES.stream(),
                            Stream.of(
                                    "pg_stat_tmp",
                                    "standby.signal",
                                    "recovery.signal",
                                    "backup_label",
                                    "tablespace_map",
                                    "PG_VERSION"))
                    .toList();

    /// The result of `pg_upgrade`.
    record UpgradedData(SystemIdentifier system, Lsn checkpoint) {}

    Path root() {
        return state.resolve("upgrade");
    }

    Path fresh() {
        return root().resolve("new");
    }

    Path former() {
        return root().resolve("old");
    }

    Path kept(String system) {
        return root().resolve(KEPT + system);
    }

    List<String> keptSystems() throws IOException {
        return names(root()).stream()
                .filter(it -> it.startsWith(KEPT))
                .map(it -> it.substring(KEPT.length()))
                .toList();
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> String.valueOf(entry.getFileName())).sorted().toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    /// Returns why the data cannot be moved to this directory, or null if it can.
    @Nullable String layoutProblem() throws IOException {
        if (Files.notExists(data)) {
            return null;
        } else if (!DurableFiles.isEmptyOrAbsent(data.resolve("pg_tblspc"))) {
            return "the cluster has tablespaces";
        }
        Path elsewhere = DataEntries.findElsewhere(data);
        if (elsewhere != null) {
            return elsewhere + " is a symbolic link or a mount point";
        }
        return Files.getFileStore(data).equals(Files.getFileStore(state))
                ? null
                : "%s and %s are on different file systems".formatted(data, state);
    }

    @Nullable String read(String name) throws IOException {
        String text = DurableFiles.readOrNull(root().resolve(name));
        return text == null ? null : text.strip();
    }

    void write(String name, String text) throws IOException {
        create(root());
        DurableFiles.replace(root().resolve(name), text + "\n");
    }

    void remove(String name) throws IOException {
        if (Files.exists(root())) {
            DurableFiles.remove(root().resolve(name));
        }
    }

    private static void create(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            Files.createDirectories(directory, DurableFiles.PRIVATE_DIRECTORY);
            DurableFiles.syncDirectory(Objects.requireNonNull(directory.getParent()));
        }
    }

    void recordReady(UpgradedData upgraded) throws IOException {
        write("ready", upgraded.system().value() + " " + upgraded.checkpoint());
    }

    @Nullable UpgradedData ready() throws IOException {
        String text = read("ready");
        if (text == null) {
            return null;
        }
        String[] fields = text.split(" ", 2);
        return new UpgradedData(new SystemIdentifier(fields[0]), Lsn.parse(fields[1]));
    }

    /// Moves PostgreSQL's own entries from the data directory to `old`. WAL on a disk of its own
    /// stays there, and is linked.
    void moveOut() throws IOException {
        create(former());
        for (String name : MOVED) {
            moveIfPresent(name, data, former());
        }
        if (!DataEntries.isElsewhere(data, WAL)) {
            moveIfPresent(WAL, data, former());
        } else if (Files.notExists(former().resolve(WAL), LinkOption.NOFOLLOW_LINKS)) {
            Files.createSymbolicLink(former().resolve(WAL), data.resolve(WAL).toRealPath());
        }
        sync(former());
    }

    /// Moves the member's own files to `old` too. A rollback needs them if it finds the data
    /// directory empty.
    void moveOutMemberFiles() throws IOException {
        for (String name : names(data)) {
            if (!name.equals(WAL)) {
                moveIfPresent(name, data, former());
            }
        }
        sync(former());
    }

    /// Moves PostgreSQL's own entries into the data directory, which must have none of them.
    void moveIn(Path source) throws IOException {
        create(data);
        // In link mode, pg_upgrade disables the old cluster in this way.
        Path disabled = source.resolve("global/pg_control.old");
        if (Files.exists(disabled)) {
            Files.move(
                    disabled,
                    disabled.resolveSibling("pg_control"),
                    StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.syncDirectory(source.resolve("global"));
        }
        Path wal = source.resolve(WAL);
        if (Files.isSymbolicLink(wal)) {
            Files.delete(wal);
        } else if (Files.exists(wal) && DataEntries.isElsewhere(data, WAL)) {
            DataEntries.copyContents(wal, data.resolve(WAL));
        } else {
            moveIfPresent(WAL, source, data);
        }
        boolean isKept = String.valueOf(source.getFileName()).startsWith(KEPT);
        for (String name : isKept ? names(source) : MOVED) {
            if (Files.notExists(data.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                moveIfPresent(name, source, data);
            }
        }
        sync(source);
    }

    private static void moveIfPresent(String name, Path from, Path to) throws IOException {
        if (Files.exists(from.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
            Files.move(from.resolve(name), to.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private void sync(Path other) throws IOException {
        DurableFiles.syncDirectory(other);
        if (Files.exists(data)) {
            DurableFiles.syncDirectory(data);
        }
    }

    /// Removes what `pg_upgrade` has needed in `old`, which trusts every local client.
    void removePrivateFiles() throws IOException {
        for (String name : PRIVATE_FILES) {
            Files.deleteIfExists(former().resolve(name));
        }
    }

    /// Keeps `old` for a rollback, with a copy of the WAL if that is on a disk of its own.
    void keepFormer(String system) throws IOException {
        Path wal = former().resolve(WAL);
        Path copy = former().resolve(WAL + ".copy");
        if (Files.isSymbolicLink(wal)) {
            create(copy);
            DataEntries.copyContents(wal, copy);
            Files.delete(wal);
        }
        if (Files.exists(copy)) {
            Files.move(copy, wal, StandardCopyOption.ATOMIC_MOVE);
        }
        DurableFiles.syncDirectory(former());
        Files.move(former(), kept(system), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(root());
    }

    /// Moves a directory to the trash. That is atomic and quick, unlike a deletion.
    void discard(Path directory) throws IOException {
        if (Files.exists(directory)) {
            Path trash = root().resolve("trash");
            create(trash);
            Files.move(
                    directory,
                    trash.resolve(UUID.randomUUID().toString()),
                    StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.syncDirectory(root());
        }
    }

    void emptyTrash() throws IOException {
        Path trash = root().resolve("trash");
        if (Files.exists(trash)) {
            DurableFiles.deleteTree(trash);
        }
        if (names(root()).isEmpty()) {
            Files.deleteIfExists(root());
        }
    }
}
