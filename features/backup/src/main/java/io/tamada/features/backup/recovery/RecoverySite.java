package io.tamada.features.backup.recovery;

import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.UnixUser;
import io.tamada.platform.process.ShortCommand;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.InstanceSettings.PostgresBinaries;
import io.tamada.postgres.settings.PostgresBinDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The machine and the directories in which a backup is recovered.
///
/// @param pgBackRest is configured for the data directory that is filled. Its work directory also
///     receives the files of the recovery.
/// @param owner null if the current user owns the data.
/// @param superuser the role that checks the result. It is created if the data lacks it.
/// @param member the member that runs on this machine; null if there is none.
/// @param tablespaces the directory that receives the tablespaces; null for their original paths.
public record RecoverySite(
        RecoveryPurpose purpose,
        PgBackRest pgBackRest,
        PostgresBinaries binaries,
        @Nullable UnixUser owner,
        String superuser,
        @Nullable InstanceSettings member,
        @Nullable Path tablespaces,
        Path log,
        int processes) {

    /// Returns a site next to a member, with the binaries of this major version.
    public static RecoverySite nextTo(
            InstanceSettings member,
            RecoveryPurpose purpose,
            PgBackRest pgBackRest,
            int major,
            Path tablespaces,
            Path log,
            int processes)
            throws BackupException {
        return new RecoverySite(
                purpose,
                pgBackRest,
                binariesOf(major, member.binaries()),
                null,
                member.roles().superuser().name(),
                member,
                tablespaces,
                log,
                processes);
    }

    /// Returns the usual binaries if they have this major version, or else the installed ones.
    public static PostgresBinaries binariesOf(int major, PostgresBinaries usual)
            throws BackupException {
        try {
            String version =
                    ShortCommand.run(List.of(usual.binary("postgres").toString(), "--version"), "");
            if (Pattern.compile("\\) " + major + "(\\D|$)").matcher(version).find()) {
                return usual;
            }
        } catch (IOException failure) {
            throw new BackupException("PostgreSQL cannot be run: " + failure.getMessage());
        }
        Path installed = PostgresBinDirectory.installed(usual.directory()).get(major);
        if (installed == null) {
            throw new BackupException(
                    "The cluster ran PostgreSQL %d at the target, but this machine does not have that version. Install the package postgresql-%<d (Debian) or postgresql%<d-server (Red Hat)."
                            .formatted(major));
        }
        return PostgresBinaries.in(installed);
    }

    public Path data() {
        return pgBackRest.config().dataDirectory();
    }

    public String binary(String name) {
        return binaries.binary(name).toString();
    }

    /// Returns the directory of the server's configuration. A temporary server has it in its data
    /// directory, so that it also applies if the user starts the server again with `pg_ctl`.
    Path configDirectory() {
        return purpose.isTemporary() ? data() : pgBackRest.workDirectory();
    }

    /// Replaces a file, which only the owner of the data can read.
    void write(Path file, String text) throws IOException {
        boolean _ = DurableFiles.replace(file, text);
        UnixUser.giveTo(owner, file);
    }
}
