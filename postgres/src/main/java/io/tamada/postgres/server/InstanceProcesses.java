package io.tamada.postgres.server;

import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.AgentPriority;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// All processes of one PostgreSQL server: their executable is `postgres`, and their working
/// directory is the data directory. Each is its own process group. A busy backend survives its
/// postmaster and may acknowledge writes, so a server is fenced only when no process is left.
///
/// Any thread may use this class at any time, including fencing threads. It takes no lock and reads
/// only /proc.
public final class InstanceProcesses {

    private static final Path PROC = Path.of("/proc");
    private static final String DELETED = " (deleted)";

    /// The pause between two rounds of SIGKILL.
    private static final long KILL_ROUND_NANOS = 2_000_000L;

    /// A process in uninterruptible sleep survives SIGKILL until its disk answers.
    private static final int KILL_ROUNDS_LIMIT = 5_000;

    /// The HA loop asks several times in each cycle whether the postmaster can be recognized. That
    /// changes only if somebody moves the data directory.
    private static final Duration RECOGNITION_LIFETIME = Duration.ofSeconds(2);

    private record Recognition(long pid, Deadline expiry) {

        boolean isCurrentFor(long postmaster) {
            return pid == postmaster && !expiry.hasPassed();
        }
    }

    private final Path configured;
    private volatile Recognition recognized = new Recognition(0, Deadline.PASSED);
    private volatile String directory;
    private volatile long postmasterPid;

    public InstanceProcesses(Path dataDirectory) {
        this.configured = dataDirectory;
        this.directory = resolved(dataDirectory);
    }

    /// The kernel reports a working directory by its real path. For a directory that does not exist
    /// yet, the links in its parent path are resolved.
    private static String resolved(Path path) {
        Path parent = path.toAbsolutePath().getParent();
        try {
            return path.toRealPath().toString();
        } catch (IOException absent) {
            try {
                return parent == null
                        ? path.toString()
                        : parent.toRealPath().resolve(path.getFileName()).toString();
            } catch (IOException absentAsWell) {
                return path.toString();
            }
        }
    }

    /// The data directory as its processes have it as their working directory; from memory.
    public String directory() {
        return directory;
    }

    /// Must be called when the directory has been created or replaced, because links may have
    /// changed.
    public void resolveAgain() {
        directory = resolved(configured);
    }

    /// The postmaster to signal; zero when there is none.
    public void postmaster(long pid) {
        postmasterPid = pid;
    }

    public long postmaster() {
        return postmasterPid;
    }

    /// Returns why the server's processes cannot be identified; null if they can, or if none is
    /// known. The kernel hides the details of some processes even from their own user (manual page
    /// ptrace(2), "access mode checking"): those of a binary with file capabilities, or of one that
    /// the user may execute but not read.
    public @Nullable String whyUnseen() {
        long pid = postmasterPid;
        if (pid <= 1 || recognized.isCurrentFor(pid)) {
            return null;
        }
        if (belongs(pid)) {
            recognized = new Recognition(pid, Deadline.after(RECOGNITION_LIFETIME));
            return null;
        }
        Path executable = PROC.resolve(Long.toString(pid)).resolve("exe");
        try {
            Path program = Files.readSymbolicLink(executable);
            // A process that is exiting loses its executable first, so the link is read again.
            return isStarting(pid)
                            || belongs(pid)
                            || !isAlive(pid)
                            || !program.equals(Files.readSymbolicLink(executable))
                    ? null
                    : "the server's processes cannot be recognized: the server runs as "
                            + program
                            + ", but the agent looks for executables named postgres; if"
                            + " postgres is a wrapper, set postgresql.bin_dir to the"
                            + " directory of the real binary";
        } catch (AccessDeniedException hidden) {
            return "the server's processes cannot be recognized, because "
                    + executable
                    + " is not readable: remove the file capabilities from the postgres"
                    + " binary (setcap -r), and make the binary readable for the user"
                    + " that runs it";
        } catch (IOException gone) {
            return null;
        }
    }

    /// Whether the process is still the launcher, which can be observed on a busy machine.
    private static boolean isStarting(long pid) throws IOException {
        return AgentPriority.isLauncher(
                Files.readString(PROC.resolve(Long.toString(pid)).resolve("comm")).strip());
    }

    /// Sends a signal to the postmaster, if there is one.
    public PosixKill.SignalResult signalPostmaster(int signal) {
        long pid = postmasterPid;
        return pid > 1 && belongs(pid)
                ? PosixKill.signal(pid, signal)
                : PosixKill.SignalResult.NO_SUCH_PROCESS;
    }

    /// SIGKILL to every process of the instance, repeated until none is left.
    ///
    /// @return whether none is left.
    public boolean killAll() {
        List<Long> dying = List.of();
        for (int round = 0; round < KILL_ROUNDS_LIMIT; round++) {
            List<Long> pids = find();
            if (pids.isEmpty()) {
                // A process that is exiting loses its executable before its shared memory.
                dying = alive(dying);
                if (dying.isEmpty()) {
                    return true;
                }
            } else {
                dying = pids;
            }
            for (long pid : pids) {
                PosixKill.SignalResult _ = PosixKill.signal(pid, PosixKill.SIGKILL);
            }
            LockSupport.parkNanos(KILL_ROUND_NANOS);
        }
        return false;
    }

    /// Returns the processes of the server, except for zombies.
    public List<Long> find() {
        List<Long> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path entry : entries) {
                if (belongs(entry)) {
                    found.add(Long.parseLong(entry.getFileName().toString()));
                }
            }
        } catch (IOException | DirectoryIteratorException failure) {
            throw new IllegalStateException("/proc cannot be read", failure);
        }
        return found;
    }

    /// Returns the pids of processes that SIGSTOP or a debugger has stopped; empty if that is
    /// unknown.
    public List<String> stopped() {
        try {
            return family().stream()
                    .filter(InstanceProcesses::isStopped)
                    .map(pid -> pid == postmasterPid ? pid + " (the postmaster)" : pid.toString())
                    .toList();
        } catch (IllegalStateException | UncheckedIOException unknown) {
            return List.of();
        }
    }

    /// Returns the postmaster and its children. That is much cheaper than [#find], which examines
    /// every process of the machine, but not every kernel lists the children of a process.
    private List<Long> family() {
        long pid = postmasterPid;
        if (pid <= 1 || !belongs(pid)) {
            return find();
        }
        try {
            List<Long> family = new ArrayList<>(List.of(pid));
            Path children = PROC.resolve(pid + "/task/" + pid + "/children");
            for (String child : Files.readString(children).split(" ", -1)) {
                if (!child.isBlank()) {
                    family.add(Long.parseLong(child.strip()));
                }
            }
            return family;
        } catch (IOException _) {
            return find();
        }
    }

    private static boolean isStopped(long pid) {
        String stat = stat(pid);
        return stat != null && field(stat, 3).equalsIgnoreCase("T");
    }

    /// Finds the postmaster in the process table, in case its lock file was removed. Returns zero
    /// if there is none.
    ///
    /// @throws UncheckedIOException if that cannot be determined now.
    long postmasterByChildren() {
        List<Long> pids = find();
        for (long pid : pids) {
            long parent = parent(pid);
            if (pids.contains(parent) && !isBackend(parent)) {
                return parent;
            }
        }
        return 0;
    }

    /// Whether the process title marks a child of a postmaster. Such a process may have children
    /// too, because a function can fork.
    ///
    /// @throws UncheckedIOException if that cannot be determined now.
    static boolean isBackend(long pid) {
        Path process = PROC.resolve(Long.toString(pid));
        try {
            return Files.readString(process.resolve("cmdline"), StandardCharsets.ISO_8859_1)
                    .startsWith("postgres: ");
        } catch (IOException failure) {
            if (Files.notExists(process)) {
                return false;
            }
            throw new UncheckedIOException(process + "/cmdline cannot be read", failure);
        }
    }

    /// Returns the processes that have not exited completely.
    static List<Long> alive(List<Long> pids) {
        List<Long> alive = new ArrayList<>(pids.size());
        for (long pid : pids) {
            if (isAlive(pid)) {
                alive.add(pid);
            }
        }
        return alive;
    }

    boolean belongs(long pid) {
        return belongs(PROC.resolve(Long.toString(pid)));
    }

    private boolean belongs(Path process) {
        String executable = link(process.resolve("exe"));
        if (executable == null) {
            return false;
        }
        // After a package upgrade the old executable is deleted but runs on.
        int end =
                executable.endsWith(DELETED)
                        ? executable.length() - DELETED.length()
                        : executable.length();
        if (!executable.startsWith("postgres", executable.lastIndexOf('/', end - 1) + 1)
                || executable.lastIndexOf('/', end - 1) + 1 + "postgres".length() != end) {
            return false;
        }
        String working = link(process.resolve("cwd"));
        return working != null
                && (working.equals(directory) || working.equals(directory + DELETED));
    }

    private static @Nullable String link(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException goneOrForeign) {
            return null;
        }
    }

    /// When a process was started, in clock ticks since boot, or -1 when it is gone. Together
    /// with the pid it names a process for good.
    ///
    /// @throws UncheckedIOException when that cannot be read now.
    static long startTicks(long pid) {
        String stat = stat(pid);
        return stat == null ? -1 : Long.parseLong(field(stat, 22));
    }

    /// The parent of a process, or -1 when it is gone.
    ///
    /// @throws UncheckedIOException when that cannot be read now.
    static long parent(long pid) {
        String stat = stat(pid);
        return stat == null ? -1 : Long.parseLong(field(stat, 4));
    }

    /// Whether a process is known to be a zombie that its parent has not reaped yet.
    static boolean isUnreaped(long pid) {
        try {
            String stat = stat(pid);
            return stat != null && field(stat, 3).equals("Z");
        } catch (UncheckedIOException unknown) {
            return false;
        }
    }

    /// Whether a process is sleeping, and neither stopped nor runnable, so that it has no pending
    /// signal.
    static boolean isAsleep(long pid) {
        try {
            String stat = stat(pid);
            return stat != null && field(stat, 3).equals("S");
        } catch (UncheckedIOException unknown) {
            return false;
        }
    }

    /// Whether a process exists and is not a zombie. Returns true if that is unknown, because a
    /// caller that considers a postmaster dead kills its children.
    public static boolean isAlive(long pid) {
        try {
            String stat = stat(pid);
            return stat != null && !field(stat, 3).equals("Z") && !field(stat, 3).equals("X");
        } catch (UncheckedIOException unknown) {
            return true;
        }
    }

    /// Returns null if there is no such process. An unreadable file does not prove that, because
    /// the agent may be out of file descriptors.
    private static @Nullable String stat(long pid) {
        Path process = PROC.resolve(Long.toString(pid));
        try {
            return Files.readString(process.resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException failure) {
            // Asking for its existence takes no descriptor.
            if (Files.notExists(process)) {
                return null;
            }
            throw new UncheckedIOException(process + "/stat cannot be read", failure);
        }
    }

    /// The command's name, field 2, is in parentheses and may itself hold spaces and parentheses.
    static String field(String stat, int number) {
        int from = stat.lastIndexOf(')') + 2;
        for (int field = 3; field < number; field++) {
            from = stat.indexOf(' ', from) + 1;
        }
        int to = stat.indexOf(' ', from);
        return stat.substring(from, to < 0 ? stat.length() : to);
    }
}
