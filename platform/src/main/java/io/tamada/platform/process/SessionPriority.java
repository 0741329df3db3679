package io.tamada.platform.process;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Raises the priority of whole sessions.
///
/// Outside a control group for the processor, Linux usually divides the time among the sessions
/// first, and every PostgreSQL backend has its own session. The nice value of a thread then has no
/// effect, and only that of its session does. See "autogroup" in `sched(7)`.
///
/// A shell makes the changes. It is started before the agent drops its privileges, accepts only
/// processes of the agent's user, and exits together with the agent.
final class SessionPriority {

    /// The script retries, because a new process may not have its own session yet, and because the
    /// kernel accepts only ten changes per second from unprivileged users. It also raises the
    /// threads of a process that an earlier release has started.
    private static final String SCRIPT =
            """
            nice=$1
            raise() {
                read -r stat <"/proc/$pid/stat" || return 0
                set -- ${stat##*) }
                [ "$4" = "$pid" ] || return 1
                [ "$(stat -c %u "/proc/$pid")" = "$(stat -c %u "/proc/$PPID")" ] || return 1
                [ "${17}" -le "$nice" ] || renice --priority "$nice" -p $(ls "/proc/$pid/task")
                [ ! -e "/proc/$pid/autogroup" ] || echo "$nice" >"/proc/$pid/autogroup"
            }
            while read -r pid; do
                case $pid in '' | *[!0-9]*) continue ;; esac
                for pause in 0.05 0.1 0.2 0.4 0.8 1.6; do
                    raise && break
                    sleep $pause
                done
            done
            """;

    private final OutputStream requests;

    SessionPriority(int nice) throws IOException {
        var builder =
                new ProcessBuilder("sh", "-c", SCRIPT, "tamada-priority", Integer.toString(nice));
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/bin:/bin");
        builder.directory(new File("/"));
        builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        requests = builder.start().getOutputStream();
    }

    /// Requests the change, and does not wait for it. A process that does not lead its session is
    /// left alone, because the session may be that of an operator's terminal.
    synchronized void raise(long pid) throws IOException {
        requests.write((pid + "\n").getBytes(StandardCharsets.US_ASCII));
        requests.flush();
    }

    /// Returns whether the kernel may schedule this process's session like that of any backend.
    static boolean isOrdinary() throws IOException {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/sched_autogroup_enabled"))
                            .strip()
                            .equals("1")
                    && !Files.readString(Path.of("/proc/self/autogroup")).contains(" nice -");
        } catch (NoSuchFileException _) {
            // The kernel was built without this kind of scheduling.
            return false;
        }
    }
}
