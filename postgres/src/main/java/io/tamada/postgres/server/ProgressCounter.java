package io.tamada.postgres.server;

import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Counts how often something was seen to get on: a recovery that has come to another WAL segment,
/// a tool that has read, written, computed or printed something. For any thread; a look costs a
/// walk through /proc, so that it is taken once a second at the most.
public final class ProgressCounter {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(900);
    private static final Path PROC = Path.of("/proc");

    /// What the startup process shows of itself: `postgres: CLUSTER: startup recovering SEGMENT`,
    /// or `waiting for SEGMENT`. The name is timeline, log and segment, eight digits each.
    private static final Pattern SEGMENT =
            Pattern.compile("startup\\s+(?:recovering|waiting for)\\s+[0-9A-F]{8}([0-9A-F]{16})");

    private static final Pattern STARTUP = Pattern.compile("postgres:.*\\bstartup\\b");

    private static final Pattern CHECKPOINTER =
            Pattern.compile("postgres: (?:.*?: )??checkpointer\\b");

    private long count;

    /// The checkpointer's context switches when it was last seen waiting for the disk.
    private String diskWaits = "";

    private String writes = "";
    private String before = "";
    private long segment = -1;
    private Deadline nextCheck = Deadline.PASSED;

    public synchronized long count() {
        return count;
    }

    /// Another start begins: its recovery begins at a lower segment.
    public synchronized void restart() {
        count++;
        segment = -1;
        before = "";
    }

    /// Something waits for people.
    public synchronized void rest() {
        count++;
    }

    /// A server that is starting.
    synchronized void ofStart(List<Long> pids) {
        if (!isDue()) {
            return;
        }
        // The startup process sleeps during the checkpoint at the end of a crash recovery.
        noteWrites(pids);
        StringBuilder activity = new StringBuilder();
        for (long pid : pids) {
            String title = read(pid, "cmdline").replace('\0', ' ');
            if (!STARTUP.matcher(title).find()) {
                continue;
            }
            Matcher shown = SEGMENT.matcher(title);
            if (shown.find()) {
                long reached = Long.parseUnsignedLong(shown.group(1), 16);
                if (Long.compareUnsigned(reached, segment) > 0 || segment < 0) {
                    segment = reached;
                    count++;
                }
                return;
            }
            // Before replay it works through files, and shows nothing; it waits for nothing then.
            activity.append(cpu(pid)).append(' ').append(switches(pid)).append(' ');
        }
        note(activity.toString());
    }

    /// Counts the writes of a server's checkpointer, and its waits for the disk that have ended. A
    /// checkpointer that waits for another process or for a hung disk makes no progress.
    public synchronized void ofCheckpointer(List<Long> pids) {
        if (!isDue()) {
            return;
        }
        noteWrites(pids);
    }

    /// The writes of the startup process count in whole megabytes, because it also logs each retry.
    private void noteWrites(List<Long> pids) {
        StringBuilder activity = new StringBuilder();
        for (long pid : pids) {
            String stat = read(pid, "stat");
            String title = read(pid, "cmdline");
            if (!stat.isEmpty() && CHECKPOINTER.matcher(title).lookingAt()) {
                if (InstanceProcesses.field(stat, 3).equals("D")) {
                    diskWaits = switches(pid);
                }
                activity.append(written(pid)).append(' ').append(diskWaits).append(' ');
            } else if (STARTUP.matcher(title).find()) {
                activity.append(written(pid) >> 20).append(' ');
            }
        }
        if (!writes.contentEquals(activity)) {
            writes = activity.toString();
            count++;
        }
    }

    private static long written(long pid) {
        String bytes = line(read(pid, "io"), "wchar:");
        return bytes.isEmpty() ? 0 : Long.parseLong(bytes);
    }

    /// A tool and its children, which share its session.
    public synchronized void ofTool(long session, long printedBytes) {
        if (!isDue()) {
            return;
        }
        StringBuilder activity = new StringBuilder().append(printedBytes).append(' ');
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path entry : entries) {
                long pid = Long.parseLong(entry.getFileName().toString());
                String stat = read(pid, "stat");
                if (!stat.isEmpty()
                        && InstanceProcesses.field(stat, 6).equals(Long.toString(session))) {
                    activity.append(pid).append(' ').append(cpu(pid)).append(' ');
                    activity.append(bytes(pid)).append(' ');
                }
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            // Nobody can tell, so nobody is called off.
            count++;
        }
        note(activity.toString());
    }

    private boolean isDue() {
        if (!nextCheck.hasPassed()) {
            return false;
        }
        nextCheck = Deadline.after(CHECK_INTERVAL);
        return true;
    }

    private void note(String activity) {
        if (!activity.equals(before)) {
            before = activity;
            count++;
        }
    }

    private static String cpu(long pid) {
        String stat = read(pid, "stat");
        return stat.isEmpty()
                ? ""
                : InstanceProcesses.field(stat, 14) + "+" + InstanceProcesses.field(stat, 15);
    }

    static String switches(long pid) {
        return line(read(pid, "status"), "voluntary_ctxt_switches:");
    }

    private static String bytes(long pid) {
        String io = read(pid, "io");
        return line(io, "rchar:") + "+" + line(io, "wchar:");
    }

    private static String line(String text, String name) {
        for (String line : text.lines().toList()) {
            if (line.startsWith(name)) {
                return line.substring(name.length()).strip();
            }
        }
        return "";
    }

    /// Nothing for a process that has gone or is another user's.
    static String read(long pid, String file) {
        try {
            return Files.readString(
                    PROC.resolve(Long.toString(pid)).resolve(file), StandardCharsets.ISO_8859_1);
        } catch (IOException goneOrForeign) {
            return "";
        }
    }
}
