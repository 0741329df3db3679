package io.tamada.features.backup.member;

import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.LoggerFactory;

/// The asynchronous archiving of pgBackRest, which the [ArchiveScript] uses while several files are
/// waiting. It reports a file as archived only after the repository has stored it.
///
/// pgBackRest's background process works through all files that were waiting when it started, and
/// survives the server. It must not read a segment that is being recycled or rewound, write to the
/// repository of another owner, or push a placeholder over a real history file. It is therefore
/// killed before any file is archived directly, and whenever the agent calls [#stop].
public final class ArchiveQueue {

    public static final SettingDefinition<Integer> PROCESSES =
            SettingDefinition.cluster("tamada.backup.archive_processes", SettingType.integer(1, 64))
                    .withDefault(6)
                    .describedAs(
                            "Sets the number of processes that archive WAL while several segments are waiting. The value 1 disables asynchronous archiving.");

    private static final String DIRECTORY = "archive-queue";
    private static final String STOP_ARGUMENT = "--stop-queue";
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private ArchiveQueue() {}

    /// Returns the shell functions `stop_queue` and `push_through_queue`. They use the variables
    /// and the functions of the archive script.
    ///
    /// @param processes the number of files that are archived at the same time.
    static String functions(int processes) {
        return """
        queue=$directory/%s
        processes=%d

        # Every process of the queue has inherited the variable.
        stop_queue() {
            [ -d "$queue" ] || return 0
            for pass in 1 2 3; do
                pids=$(grep -lszxF "TAMADA_ARCHIVE_QUEUE=$queue" /proc/[0-9]*/environ | cut -d/ -f3)
                [ -n "$pids" ] || break
                kill -KILL $pids 2>/dev/null
            done
            rm -rf "$queue"
        }
        if [ "$1" = %s ]; then
            stop_queue
            exit
        fi
        # The agent also runs this script for a server that has stopped or has become a standby.
        { read -r pid && read -r _ && read -r started; } 2>/dev/null <postmaster.pid &&
            kill -0 "$pid" 2>/dev/null && [ ! -e standby.signal ] || processes=1
        # A restored server can write other contents under the names that a queue has stored.
        spool=$queue/$pid-$started
        [ "$processes" -gt 1 ] && [ -d "$spool" ] || stop_queue

        # The queue would also push a placeholder, so it is not used while a history file waits.
        has_backlog() {
            set -- pg_wal/archive_status/*.history.ready
            [ ! -e "$1" ] || return
            set -- pg_wal/archive_status/*.ready
            [ $# -gt 1 ]
        }

        # After a failure, the caller archives the file directly, which also gives the cause.
        push_through_queue() {
            [ "$processes" -gt 1 ] && [ ! -e "$error_file" ] || return
            [ -e "$spool/archive/$stanza/out/$name.ok" ] || has_backlog || return
            mkdir -p "$spool" 2>/dev/null || return
            attempts=0
            while [ $((attempts += 1)) -le 200 ]; do
                output=$(export TAMADA_ARCHIVE_QUEUE="$queue" && call archive-push --archive-async --archive-timeout=3 \\
                    --process-max="$processes" --spool-path="$spool" --lock-path="$spool" "$1")
                status=$?
                # The exit code 82 means that the file is still queued.
                [ "$status" -eq 82 ] || return "$status"
                require_owner
            done
            return 1
        }
        """
                .formatted(DIRECTORY, processes, STOP_ARGUMENT);
    }

    /// Kills the processes of the queue, if there is one. The next call of the archive script can
    /// start another.
    public static void stop(Path stateDirectory) throws IOException, InterruptedException {
        Path script = stateDirectory.resolve(ManagedArchiveCommand.SCRIPT);
        if (Files.isDirectory(script.resolveSibling(DIRECTORY))) {
            Tool tool =
                    Tool.start(
                            List.of(script.toString(), STOP_ARGUMENT),
                            CleanEnvironment.forTool(),
                            stateDirectory,
                            Path.of("/dev/null"));
            try {
                if (!tool.await(STOP_TIMEOUT)) {
                    LoggerFactory.getLogger(ArchiveQueue.class)
                            .warn("The asynchronous archiving has not been stopped in time");
                }
            } finally {
                tool.kill();
            }
        }
    }
}
