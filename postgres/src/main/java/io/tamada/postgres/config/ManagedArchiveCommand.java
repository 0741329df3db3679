package io.tamada.postgres.config;

import io.tamada.core.text.Quoting;
import java.nio.file.Path;
import java.util.Set;

/// The values of `archive_command` that Tamada writes into the dynamic configuration.
public final class ManagedArchiveCommand {

    /// Discards WAL. A cluster uses it until it has a repository, so that `archive_mode` can be on
    /// from the start and backups need no restart.
    public static final String NONE = "true";

    /// The script below the state directory. pgBackRest requires its own name in the command.
    public static final String SCRIPT = "backup/pgbackrest-archive";

    /// Runs the script. The command fails on a member that has not written the script yet, so WAL
    /// is kept and never discarded. It is also correct for an agent that does not [#resolve] it, if
    /// the state directory is next to the data directory.
    public static final String ARCHIVE = "\"$PWD.tamada\"/" + SCRIPT + " %p";

    /// The script below the state directory that fetches a WAL segment from the repository. It
    /// takes the arguments of a `restore_command`, and exists only if there is a repository.
    public static final String RESTORE_SCRIPT = "backup/pgbackrest-restore";

    /// [#RESTORE_SCRIPT] prints this if the repository has responded, and lacks the file.
    public static final String NOT_ARCHIVED = "the backup repository does not have";

    private ManagedArchiveCommand() {}

    /// Returns the command for one member, whose state directory may be elsewhere. Any command
    /// other than [#ARCHIVE] is returned unchanged.
    public static String resolve(String command, Path stateDirectory) {
        return command.equals(ARCHIVE) ? quoted(stateDirectory.resolve(SCRIPT)) + " %p" : command;
    }

    /// Returns the path as one word of an `archive_command` or a `restore_command`.
    public static String quoted(Path script) {
        return Quoting.shellWord(script.toString()).replace("%", "%%");
    }

    /// Whether the command archives nothing, so that replacing it loses nothing.
    public static boolean isNone(String command) {
        return Set.of("", NONE, "/bin/true", "/usr/bin/true", ":", "exit 0", "cd .")
                .contains(command.strip());
    }
}
