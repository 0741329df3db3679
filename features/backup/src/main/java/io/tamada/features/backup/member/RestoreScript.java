package io.tamada.features.backup.member;

import io.tamada.command.ShellWord;
import io.tamada.features.backup.owner.OwnerRecord;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;

/// Writes the script with which the agent and pg_rewind fetch a WAL segment from the repository.
final class RestoreScript {

    /// A member whose repository hangs is re-cloned after this time, if that is allowed.
    private static final Duration SEGMENT_TIMEOUT = Duration.ofSeconds(60);

    private RestoreScript() {}

    static void write(Path stateDirectory, PgBackRest pgBackRest) throws IOException {
        Path script = stateDirectory.resolve(ManagedArchiveCommand.RESTORE_SCRIPT);
        DurableFiles.replace(
                script,
                ArchiveScript.HEADER
                        + """
                        # Every member can read the messages, so they omit the output of pgBackRest.
                        fetch() {
                            timeout --foreground -s KILL %d %s archive-get "$1" "$2" >/dev/null 2>&1
                            status=$?
                        }

                        # After a takeover, the repository can have another cluster's WAL under the same names.
                        fetch %s "$2"
                        if [ "$status" -eq 0 ] && ! grep -qFf %s "$2" 2>/dev/null && ! grep -qsF "$(grep -o '"cluster_id":"[^"]*"' "$2")" %s; then
                            status=foreign
                        elif [ "$status" -le 1 ]; then
                            fetch "$1" "$2"
                        fi
                        case $status in
                        0) exit 0 ;;
                        1) echo "%s $1" ;;
                        137) echo "the backup repository has not sent $1 in time" ;;
                        foreign) echo "the backup repository belongs to another cluster" ;;
                        *) echo "pgbackrest archive-get $1 has failed with exit code $status" ;;
                        esac >&2
                        rm -f "$2"
                        exit 1
                        """
                                .formatted(
                                        SEGMENT_TIMEOUT.toSeconds(),
                                        pgBackRest.shellCommand(),
                                        OwnerRecord.FILE,
                                        ShellWord.of(
                                                pgBackRest
                                                        .workDirectory()
                                                        .resolve(ArchiveScript.FOLLOWED_REGION)),
                                        ShellWord.of(
                                                pgBackRest
                                                        .workDirectory()
                                                        .resolve(TokenStore.FILE)),
                                        ManagedArchiveCommand.NOT_ARCHIVED));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }
}
