package io.tamada.features.backup.rebuild;

import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.os.UnixUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The repository from which a cluster is rebuilt. It is read with the rights of the future owner
/// of the data, and never written. The configuration of pgBackRest contains the secrets, so it is
/// kept in a temporary directory, which is also removed if the process is interrupted.
public final class RebuildSource implements AutoCloseable {

    private static final int MAX_PROCESSES = 8;

    private final Path directory;
    private final PgBackRest pgBackRest;
    private final Thread cleanUp = Thread.ofPlatform().unstarted(this::removeDirectory);

    /// @param owner null if the current user owns the data.
    public RebuildSource(PgBackRestConfig config, @Nullable UnixUser owner)
            throws BackupException, IOException {
        PgBackRestProgram program = PgBackRestProgram.find();
        directory = Files.createTempDirectory("tamada-restore");
        Runtime.getRuntime().addShutdownHook(cleanUp);
        pgBackRest = PgBackRest.configure(program, config, directory).asUser(owner);
        UnixUser.giveTo(owner, pgBackRest.configFile());
        for (String name : List.of("lock", "spool")) {
            UnixUser.giveTo(owner, Files.createDirectory(directory.resolve(name)));
        }
        if (owner != null) {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
        }
    }

    public PgBackRest pgBackRest() {
        return pgBackRest;
    }

    /// Returns the number of processes that restore the files.
    public static int processes() {
        return Math.min(Runtime.getRuntime().availableProcessors(), MAX_PROCESSES);
    }

    /// Returns pgBackRest's names of the clusters in the repository.
    public List<String> clusters() throws BackupException, InterruptedException {
        return pgBackRest.list("backup");
    }

    @Override
    public void close() {
        removeDirectory();
        try {
            Runtime.getRuntime().removeShutdownHook(cleanUp);
        } catch (IllegalStateException _) {
            // The process is exiting.
        }
    }

    private synchronized void removeDirectory() {
        try {
            if (Files.exists(directory)) {
                DurableFiles.deleteTree(directory);
            }
        } catch (IOException failure) {
            LoggerFactory.getLogger(RebuildSource.class)
                    .warn("{} cannot be removed: {}", directory, FileFailure.text(failure));
        }
    }
}
