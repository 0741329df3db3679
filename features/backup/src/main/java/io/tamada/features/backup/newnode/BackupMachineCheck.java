package io.tamada.features.backup.newnode;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.Obstacles;
import io.tamada.command.PathCheck;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.platform.os.UnixUser;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that a new node can use the backup repository of its cluster.
final class BackupMachineCheck {

    private BackupMachineCheck() {}

    /// Refuses a first node on which backups cannot be set up.
    static void program(String option, int postgresMajor) throws CommandException {
        try {
            PgBackRestProgram.find().requireSupportFor(postgresMajor);
        } catch (BackupException missing) {
            throw CommandException.usage(option + ": " + missing.reason());
        }
    }

    /// Warns about a joining node that could not archive WAL as the primary. The node can still be
    /// a standby. It gets the keys of an S3 repository only after it has joined.
    static void joining(
            Repository repository,
            String cluster,
            Path data,
            int postgresMajor,
            @Nullable UnixUser owner,
            Obstacles obstacles) {
        List<String> problems = new ArrayList<>();
        try {
            PgBackRestProgram.find().requireSupportFor(postgresMajor);
        } catch (BackupException missing) {
            problems.add(missing.reason());
        }
        String stanza =
                new PgBackRestConfig(repository, RepositorySecrets.NONE, cluster, data).stanza();
        if (!repository.isS3()
                && !PathCheck.permits(
                        owner, "-w", Path.of(repository.location(), "archive", stanza))) {
            problems.add(
                    "The owner of the data directory cannot write to the cluster's archive there. Mount the shared directory at this path.");
        }
        String ca = repository.s3CaFile();
        if (!ca.isEmpty() && !PathCheck.permits(owner, "-r", Path.of(ca))) {
            problems.add("The CA certificate %s cannot be read. Copy it here.".formatted(ca));
        }
        if (!problems.isEmpty()) {
            obstacles.warn(
                    "the cluster is backed up to %s, but this node could not archive WAL as the primary. %s"
                            .formatted(repository.location(), String.join(" ", problems)));
        }
    }
}
