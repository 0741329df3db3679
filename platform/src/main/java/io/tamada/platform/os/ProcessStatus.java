package io.tamada.platform.os;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/// The real, effective, saved and file system IDs of the user and the group of one thread of this
/// process, as read from `/proc`. See `proc_pid_status(5)`.
record ProcessStatus(List<Integer> uids, List<Integer> gids) {

    static ProcessStatus self() throws IOException {
        return read(Path.of("/proc/self/status"));
    }

    int effectiveUid() {
        return uids.get(1);
    }

    /// Returns whether all IDs of all threads have the given values.
    static boolean everyThreadIs(int uid, int gid) throws IOException {
        try (DirectoryStream<Path> tasks = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            for (Path task : tasks) {
                try {
                    ProcessStatus status = read(task.resolve("status"));
                    if (!status.uids.stream().allMatch(id -> id == uid)
                            || !status.gids.stream().allMatch(id -> id == gid)) {
                        return false;
                    }
                } catch (NoSuchFileException _) {
                    // The thread has exited, so it holds no privileges.
                }
            }
        }
        return true;
    }

    private static ProcessStatus read(Path file) throws IOException {
        List<Integer> uids = List.of();
        List<Integer> gids = List.of();
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith("Uid:")) {
                uids = numbers(line);
            } else if (line.startsWith("Gid:")) {
                gids = numbers(line);
            }
        }
        return new ProcessStatus(uids, gids);
    }

    /// IDs of 2^31 and above become negative, as they do in the `int` values that are passed to
    /// glibc.
    private static List<Integer> numbers(String line) {
        return java.util.Arrays.stream(line.substring(4).trim().split("\\s+"))
                .map(Integer::parseUnsignedInt)
                .toList();
    }
}
