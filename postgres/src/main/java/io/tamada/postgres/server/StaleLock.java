package io.tamada.postgres.server;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles the lock files of a dead server that would keep the next one from starting: those that
/// it has not finished writing, and those whose pid still exists.
public final class StaleLock {

    private static final Logger LOG = LoggerFactory.getLogger(StaleLock.class);

    private StaleLock() {}

    /// Nothing of the instance may run any more when this is called.
    public static void forget(Path data, InstanceProcesses processes) throws IOException {
        forgetUnwritten(data, processes);
        PostmasterPid left = PostmasterPid.read(data);
        if (left == null || !InstanceProcesses.isUnreaped(left.pid())) {
            return;
        }
        if (!left.socketDirectory().isEmpty()) {
            forgetSocketLocks(Path.of(left.socketDirectory()), left.pid());
        }
        DurableFiles.remove(data.resolve("postmaster.pid"));
    }

    /// A socket's lock file survives the replacement of a data directory. Its pid may belong to
    /// another process by now, which the server would mistake for a postmaster.
    public static void forgetSockets(
            InstanceSettings settings, List<Path> directories, InstanceProcesses processes) {
        for (Path directory : directories) {
            Path lock = directory.resolve(".s.PGSQL." + settings.listen().port() + ".lock");
            try {
                // Everybody may put something into /tmp.
                if (Files.isRegularFile(lock, LinkOption.NOFOLLOW_LINKS)
                        && Files.getOwner(lock).equals(Files.getOwner(settings.dataDirectory()))
                        && (isUnwritten(lock)
                                || isLeft(lock, settings.dataDirectory(), processes))) {
                    DurableFiles.remove(lock);
                }
            } catch (IOException failure) {
                LOG.warn("Cannot check the lock file {}: {}", lock, FileFailure.text(failure));
            }
        }
    }

    private static boolean isLeft(Path lock, Path data, InstanceProcesses processes)
            throws IOException {
        String[] lines = PostmasterPid.lines(lock);
        return lines != null
                && lines.length > 1
                && lines[1].equals(data.toString())
                && !processes.belongs(PostmasterPid.pid(lines));
    }

    /// A server that is killed, or loses power, just after it has created its lock file leaves one
    /// without a pid. The next server would forever assume that the file is still being written.
    ///
    /// A server changes to the data directory before it creates the file, so a live writer is among
    /// the processes. The second check covers a writer that has finished and exited meanwhile.
    private static void forgetUnwritten(Path data, InstanceProcesses processes) throws IOException {
        Path lock = data.resolve("postmaster.pid");
        if (isUnwritten(lock) && processes.find().isEmpty() && isUnwritten(lock)) {
            DurableFiles.remove(lock);
        }
    }

    private static boolean isUnwritten(Path lock) throws IOException {
        String[] lines = PostmasterPid.lines(lock);
        return lines != null && PostmasterPid.pid(lines) == 0;
    }

    /// The environment of a server, or of a tool that runs one: the pid in a stale lock file may
    /// belong to another program by now, and PostgreSQL would refuse to start. It ignores the pid
    /// of an ancestor, and takes this variable's word for it; removing the file instead would race
    /// with somebody else's start.
    public static Map<String, String> pretendAncestor(Path data, InstanceProcesses processes)
            throws IOException {
        long pid = PostmasterPid.holder(data);
        return pid > 0 && InstanceProcesses.isAlive(pid) && !processes.belongs(pid)
                ? Map.of("PG_GRANDPARENT_PID", Long.toString(pid))
                : Map.of();
    }

    private static void forgetSocketLocks(Path directory, long pid) throws IOException {
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(directory, ".s.PGSQL.*.lock")) {
            for (Path lock : locks) {
                String text = DurableFiles.readOrNull(lock);
                if (text != null && text.startsWith(pid + "\n")) {
                    DurableFiles.remove(lock);
                }
            }
        } catch (NoSuchFileException gone) {
            // Then there is no lock in it either.
            return;
        }
    }
}
