package io.tamada.postgres.files;

import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// `postmaster.pid`: the lock file of a data directory (PostgreSQL source, `pidfile.h`).
///
/// @param pid the postmaster.
/// @param socketDirectory its first Unix socket directory; empty when it has none.
/// @param status what it says of itself.
public record PostmasterPid(long pid, String socketDirectory, PostmasterStatus status) {

    public enum PostmasterStatus {
        STARTING,
        /// Accepts connections.
        READY,
        /// In standby mode, and hot standby is not possible or not wanted.
        STANDBY,
        STOPPING,
        UNKNOWN
    }

    private static final int PID_LINE = 0;
    private static final int SOCKET_DIRECTORY_LINE = 4;
    private static final int STATUS_LINE = 7;

    /// Whose lock it is, a postmaster's or a single-user backend's; zero for nobody's.
    public static long holder(Path dataDirectory) throws IOException {
        String[] lines = lines(dataDirectory.resolve("postmaster.pid"));
        return lines == null ? 0 : Math.abs(pid(lines));
    }

    /// Reads this file, or the lock file of a socket, which begins with the same lines.
    ///
    /// @return null if there is no such file.
    public static String @Nullable [] lines(Path lock) throws IOException {
        String text = DurableFiles.readOrNull(lock);
        return text == null ? null : text.split("\n", -1);
    }

    /// Negated for a single-user backend; zero while the file is being written.
    public static long pid(String[] lines) {
        try {
            return Long.parseLong(lines[PID_LINE].strip());
        } catch (NumberFormatException beingWritten) {
            return 0;
        }
    }

    /// What the file says; null when there is none, or when it belongs to a single-user backend.
    public static @Nullable PostmasterPid read(Path dataDirectory) throws IOException {
        String[] lines = lines(dataDirectory.resolve("postmaster.pid"));
        if (lines == null) {
            return null;
        }
        long pid = pid(lines);
        if (pid <= 1) {
            return null;
        }
        String socket =
                lines.length > SOCKET_DIRECTORY_LINE ? lines[SOCKET_DIRECTORY_LINE].strip() : "";
        String status = lines.length > STATUS_LINE ? lines[STATUS_LINE].strip() : "";
        return new PostmasterPid(
                pid,
                socket,
                switch (status) {
                    case "starting" -> PostmasterStatus.STARTING;
                    case "ready" -> PostmasterStatus.READY;
                    case "standby" -> PostmasterStatus.STANDBY;
                    case "stopping" -> PostmasterStatus.STOPPING;
                    default -> PostmasterStatus.UNKNOWN;
                });
    }
}
