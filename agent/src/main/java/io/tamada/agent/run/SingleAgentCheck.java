package io.tamada.agent.run;

import io.tamada.platform.os.FileFailure;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ensures that only one agent runs on a data directory. A second agent whose copied configuration
/// still names that directory would stop the first agent's primary.
public final class SingleAgentCheck {

    private static final Logger LOG = LoggerFactory.getLogger(SingleAgentCheck.class);

    private static final String FILE = "agent.lock";

    /// The lock is held for the lifetime of this process. The kernel releases it on any exit.
    @SuppressWarnings("unused")
    private static @Nullable FileLock held;

    private SingleAgentCheck() {}

    /// Finds the agent of a data directory in the kernel's list of locks. Returns null if none
    /// runs.
    public static @Nullable ProcessHandle find(Path stateDirectory) throws IOException {
        Path file = stateDirectory.resolve(FILE);
        if (Files.notExists(file)) {
            return null;
        }
        String inode = ":" + Files.getAttribute(file, "unix:ino");
        long device = (Long) Files.getAttribute(file, "unix:dev");
        String exactly =
                "%02x:%02x%s"
                        .formatted(
                                (device >> 8) & 0xfff,
                                (device & 0xff) | ((device >> 12) & 0xfff00),
                                inode);
        List<Long> alike = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("/proc/locks"))) {
            // Example line: 1: POSIX  ADVISORY  WRITE 4711 fe:00:131077 0 EOF
            String[] words = line.split(" +", -1);
            if (words[1].equals("POSIX") && words[5].endsWith(inode)) {
                long pid = Long.parseLong(words[4]);
                if (words[5].equals(exactly)) {
                    return ProcessHandle.of(pid).orElse(null);
                }
                alike.add(pid);
            }
        }
        // On Btrfs and overlay file systems, the device in the list differs from that of the file.
        return alike.size() == 1 ? ProcessHandle.of(alike.getFirst()).orElse(null) : null;
    }

    /// Acquires the lock. Returns an error message if another agent holds it, and null if none does
    /// or if the file cannot be locked.
    public static synchronized @Nullable String whyNot(Path dataDirectory, Path stateDirectory) {
        Path file = stateDirectory.resolve(FILE);
        try {
            FileChannel channel =
                    FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            FileLock lock = channel.tryLock();
            if (lock != null) {
                held = lock;
                return null;
            }
            channel.close();
        } catch (OverlappingFileLockException ours) {
            return null;
        } catch (IOException failure) {
            LOG.warn("{} cannot be locked: {}", file, FileFailure.text(failure));
            return null;
        }
        return "another agent is already running on "
                + dataDirectory
                + " (it holds "
                + file
                + "): give each member its own postgresql.data_dir";
    }
}
