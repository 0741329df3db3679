package io.tamada.features.backup.scratch;

import io.tamada.features.backup.repository.BackupException;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.os.PosixKill;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.server.InstanceProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/// The directory of a temporary server. Only its owner can enter it.
///
/// @param root an absolute path.
public record ScratchDirectory(Path root) {

    private static final String MARKER = "tamada-temporary-server";
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rwx------");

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

    Path tablespaceLinks() {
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

    public boolean isClaimed() {
        return Files.isRegularFile(root.resolve(MARKER));
    }

    /// Stops the server and deletes its files. It does nothing unless the directory was claimed.
    public void remove() throws BackupException {
        if (!isClaimed()) {
            return;
        }
        stopServer();
        Path marker = root.resolve(MARKER);
        try {
            boolean isKept = Files.size(marker) > 0;
            if (Files.isDirectory(tablespaceLinks(), LinkOption.NOFOLLOW_LINKS)) {
                Files.setPosixFilePermissions(tablespaceLinks(), PRIVATE);
            }
            // Files that the user has added, such as a dump, are not deleted.
            for (Path own : List.of(data(), root.resolve("tablespaces"), workDirectory(), log())) {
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

    /// Requests an immediate shutdown first, because SIGKILL leaves shared memory behind.
    void stopServer() throws BackupException {
        InstanceProcesses processes = new InstanceProcesses(data());
        try {
            processes.postmaster(PostmasterPid.holder(data()));
        } catch (IOException _) {
            processes.postmaster(0);
        }
        var signalled = processes.signalPostmaster(PosixKill.SIGQUIT);
        long begun = System.nanoTime();
        while (signalled != PosixKill.SignalResult.NO_SUCH_PROCESS
                && !processes.find().isEmpty()
                && System.nanoTime() - begun < STOP_TIMEOUT.toNanos()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        if (!processes.killAll()) {
            throw new BackupException("The temporary server in " + root + " cannot be stopped.");
        }
    }
}
