package io.tamada.features.backup.member;

import io.tamada.command.ShellWord;
import io.tamada.features.backup.owner.OwnerRecord;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/// Writes the script that PostgreSQL runs as its `archive_command`. It is a shell script, so that
/// archiving starts no JVM and continues while the agent is restarted.
public final class ArchiveScript {

    private static final int MAX_ERROR_BYTES = 16_384;

    /// Every script that runs pgBackRest for a member begins with this text.
    static final String HEADER =
            """
            #!/bin/sh
            # Tamada writes this file. Changes are lost.
            umask 077

            # These variables would override the configuration file.
            for variable in $(env | sed -n 's/^\\(PGBACKREST_[A-Za-z0-9_]*\\)=.*/\\1/p'); do
                unset "$variable"
            done

            """;

    /// The file with the field of the [OwnerRecord] that names the region which this one follows.
    static final String FOLLOWED_REGION = "followed-region";

    private ArchiveScript() {}

    /// @param script the file in the state directory that `archive_command` names.
    /// @param processes the number of files that are archived at the same time.
    static void write(Path script, PgBackRest pgBackRest, int processes) throws IOException {
        DurableFiles.replace(script, HEADER + text(pgBackRest, processes));
        // The latest check may have been one of another repository.
        Files.deleteIfExists(pgBackRest.workDirectory().resolve("owner-checked"));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    /// Whether the member has the script of a release that recorded no owner in the repository.
    static boolean ignoresOwner(Path stateDirectory) {
        try {
            return !Files.readString(stateDirectory.resolve(ManagedArchiveCommand.SCRIPT))
                    .contains(OwnerRecord.FILE);
        } catch (IOException _) {
            return false;
        }
    }

    private static String text(PgBackRest pgBackRest, int processes) {
        return """
        error_file=%s
        directory=${error_file%%/*}
        stanza=%s
        name=${1##*/}

        call() {
            %s --log-level-console=off --log-level-stderr=warn "$@" 2>&1
        }

        run() {
            output=$(call "$@")
            status=$?
        }

        finish() {
            if [ "$status" -eq 0 ]; then
                rm -f "$error_file"
            else
                stop_queue
                printf '%%s\\n' "$output" >"$error_file"
                # The details of a failed request can contain the S3 key.
                printf '%%s\\n' "$output" | sed '/\\*\\*\\* /,$d' >&2
            fi
            exit "$status"
        }

        # Only the owner of the repository writes to it. A check is valid for up to two seconds.
        require_owner() {
            now=$(($(date +%%s) / 2))
            [ "$(cat "$directory/owner-checked" 2>/dev/null)" = "$now" ] && return
            # An agent that has just started or been promoted needs a moment to get the token.
            for attempt in 1 2 3 4 5 6 7 8; do
                run archive-get %s "$error_file.$$"
                token=$(sed -n 's/.*"token":\\("[^"]*"\\).*/\\1/p' "$error_file.$$" 2>/dev/null)
                # A former primary still adds what it has left after a switch of regions.
                [ -e standby.signal ] && grep -qFf "$directory/%s" "$error_file.$$" 2>/dev/null &&
                    rm -f "$error_file.$$" && return
                rm -f "$error_file.$$"
                if [ "$status" -gt 1 ]; then
                    # archive-get gives the cause in a warning, and nothing in its error.
                    output=$(printf '%%s\\n' "$output" | sed '/unable to find a valid repository$/d; s/^.*WARN: /ERROR: [103]: /')
                    finish
                fi
                if [ -n "$token" ] && grep -qsF "$token" "$directory/%s"; then
                    echo "$now" >"$directory/owner-checked"
                    return
                fi
                [ -e "$error_file" ] && break
                sleep 1
            done
            output='The repository does not name this cluster as its owner. Run tamada backup status.'
            status=1
            finish
        }

        %s
        case $name in
        *.history)
            stop_queue
            # pgBackRest overwrites history files. The placeholder of a skipped timeline has
            # only a comment, and must not replace the real history of that timeline.
            if ! grep -q '^[0-9]' "$1"; then
                run archive-get "$name" "$error_file.$$"
                rm -f "$error_file.$$"
                # Only the exit code 1 means that the repository has no such file.
                [ "$status" -eq 1 ] || finish
            fi
            ;;
        *)
            # A former primary retries the segments that it has left. It stops when the
            # agent has given them up, or when it has received them from the new primary.
            if [ -e standby.signal ] && [ -e "pg_wal/archive_status/$name.done" ]; then
                exit 0
            fi
            ;;
        esac

        require_owner
        if ! push_through_queue "$1"; then
            stop_queue
            run archive-push "$1"
        fi
        finish
        """
                .formatted(
                        ShellWord.of(errorFile(pgBackRest)),
                        pgBackRest.config().stanza(),
                        pgBackRest.shellCommand(),
                        OwnerRecord.FILE,
                        FOLLOWED_REGION,
                        TokenStore.FILE,
                        ArchiveQueue.functions(processes));
    }

    /// Returns why the latest run of the script has failed, as one line without secrets, or null if
    /// it has succeeded.
    public static @Nullable String lastError(PgBackRest pgBackRest) throws IOException {
        try (InputStream in = Files.newInputStream(errorFile(pgBackRest))) {
            String error =
                    pgBackRest.summarize(
                            new String(in.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8));
            return error.isEmpty() ? "pgBackRest has exited without a message." : error;
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    private static Path errorFile(PgBackRest pgBackRest) {
        return pgBackRest.workDirectory().resolve("archive-error");
    }
}
