package io.tamada.features.backup.scratch;

import io.tamada.features.backup.recovery.RecoveryServer;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The directory of a temporary server. Only its owner can enter it.
///
/// @param root an absolute path.
public record ScratchDirectory(Path root) {

    private static final String MARKER = "tamada-temporary-server";
    private static final Set<PosixFilePermission> PRIVATE =
            PosixFilePermissions.fromString("rwx------");

    /// Returns the data directory. The agent identifies the processes of the member's server by
    /// their data directory, so it ignores the processes of a temporary server.
    public Path data() {
        return root.resolve("data");
    }

    public Path log() {
        return root.resolve("server.log");
    }

    /// Returns the work directory of pgBackRest, which holds the secrets of the repository.
    public Path workDirectory() {
        return root.resolve("pgbackrest");
    }

    /// Returns pgBackRest for a restore into this directory, with locks of its own.
    public PgBackRest pgBackRest(PgBackRestConfig config) throws BackupException {
        return PgBackRest.configure(
                PgBackRestProgram.find(), config.withDataDirectory(data()), workDirectory());
    }

    public Path tablespaces() {
        return root.resolve("tablespaces");
    }

    /// Returns null unless a restore of this release has finished here.
    public @Nullable ScratchState state() throws IOException {
        String json = DurableFiles.readOrNull(stateFile());
        return json == null ? null : ApiJson.read(json, ScratchState.class);
    }

    /// @param state null while the server is being moved to another target.
    public void recordState(@Nullable ScratchState state) throws IOException {
        boolean _ =
                state == null
                        ? DurableFiles.remove(stateFile())
                        : DurableFiles.replace(stateFile(), ApiJson.text(state));
    }

    private Path stateFile() {
        return root.resolve("restored-to.json");
    }

    /// Whether the server has not been promoted, so that it is read-only and can replay more WAL.
    public boolean isInRecovery() {
        return Files.exists(data().resolve("recovery.signal"));
    }

    private Path tablespaceLinks() {
        return data().resolve("pg_tblspc");
    }

    /// Creates the directory or takes over an empty one, and marks it so that it can be removed.
    ///
    /// @param isKept whether [#remove] only empties the directory, because the user has made it.
    public void claim(boolean isKept) throws BackupException {
        try {
            if (!DurableFiles.isEmptyOrAbsent(root)) {
                throw new BackupException(root + " is not an empty directory.");
            }
            Files.createDirectories(root, PosixFilePermissions.asFileAttribute(PRIVATE));
            Files.setPosixFilePermissions(root, PRIVATE);
            Files.writeString(
                    root.resolve(MARKER), isKept ? "keep\n" : "", StandardOpenOption.CREATE_NEW);
        } catch (IOException failure) {
            throw new BackupException(
                    "The directory %s cannot be prepared: %s"
                            .formatted(root, FileFailure.text(failure)));
        }
    }

    /// Opens a file of a claimed directory, which a restore locks while it runs.
    public FileChannel openMarker() throws IOException {
        return FileChannel.open(root.resolve(MARKER), StandardOpenOption.WRITE);
    }

    public boolean isClaimed() {
        return Files.isRegularFile(root.resolve(MARKER));
    }

    /// Stops the server and deletes its files. It does nothing unless the directory was claimed.
    public void remove() throws BackupException {
        if (!isClaimed()) {
            return;
        }
        RecoveryServer.kill(data());
        Path marker = root.resolve(MARKER);
        try {
            boolean isKept = Files.size(marker) > 0;
            if (Files.isDirectory(tablespaceLinks(), LinkOption.NOFOLLOW_LINKS)) {
                Files.setPosixFilePermissions(tablespaceLinks(), PRIVATE);
            }
            // Files that the user has added, such as a dump, are not deleted.
            for (Path own : List.of(data(), tablespaces(), workDirectory(), log(), stateFile())) {
                DurableFiles.deleteTree(own);
            }
            Files.delete(marker);
            boolean _ = !isKept && root.toFile().delete();
        } catch (IOException failure) {
            throw new BackupException(
                    "The directory %s cannot be removed: %s"
                            .formatted(root, FileFailure.text(failure)));
        }
    }
}
