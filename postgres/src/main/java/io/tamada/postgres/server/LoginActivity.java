package io.tamada.postgres.server;

import java.util.List;
import java.util.regex.Pattern;

/// Tells from the process table whether new connections are only slow. They are if the server is
/// waiting for a processor or is making progress.
final class LoginActivity {

    /// The title of a backend that has not finished its login.
    private static final Pattern LOGIN =
            Pattern.compile("postgres: .* (?:initializing|authentication|startup)");

    /// A runnable process that has used more clock ticks than this in a check is in a loop.
    private static final long STARVED_TICKS = 50;

    private LoginActivity() {}

    /// The counters of a postmaster. Each new backend causes page faults in it.
    record PostmasterSample(String progress, boolean isRunnable, long ticks) {

        static PostmasterSample of(long pid) {
            String stat = ProgressCounter.read(pid, "stat");
            if (stat.isEmpty()) {
                return new PostmasterSample("", false, 0);
            }
            return new PostmasterSample(
                    String.join(
                            " ",
                            InstanceProcesses.field(stat, 10),
                            InstanceProcesses.field(stat, 12),
                            ProgressCounter.switches(pid)),
                    InstanceProcesses.field(stat, 3).equals("R"),
                    Long.parseLong(InstanceProcesses.field(stat, 14))
                            + Long.parseLong(InstanceProcesses.field(stat, 15)));
        }

        boolean isWorkingSince(PostmasterSample before) {
            return !progress.equals(before.progress)
                    || (isRunnable && ticks - before.ticks < STARVED_TICKS);
        }
    }

    /// Whether the postmaster or a login is waiting for a processor or for the disk. A login that
    /// waits for a lock sleeps.
    static boolean isDelayedByLoad(List<Long> pids) {
        return pids.stream()
                .anyMatch(pid -> {
                    String stat = ProgressCounter.read(pid, "stat");
                    return !stat.isEmpty()
                            && isBusyLogin(
                                    InstanceProcesses.field(stat, 3),
                                    ProgressCounter.read(pid, "cmdline"));
                });
    }

    /// A new backend has the command line of the postmaster until it has read the request.
    static boolean isBusyLogin(String state, String commandLine) {
        String title = commandLine.replace('\0', ' ').strip();
        return (state.equals("R") || state.equals("D"))
                && (title.contains("postgres -") || LOGIN.matcher(title).matches());
    }
}
