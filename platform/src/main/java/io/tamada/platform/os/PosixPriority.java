package io.tamada.platform.os;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads and changes the nice value of this process. Linux keeps that value for each thread, and a
/// new thread or process inherits it. See `setpriority(2)`.
public final class PosixPriority {

    private static final int PRIO_PROCESS = 0;

    /// The position of the nice value among the fields that follow the name in `/proc/PID/stat`.
    private static final int NICE_FIELD = 16;

    private static final MethodHandle SET_PRIORITY =
            PosixCalls.withErrno(
                    "setpriority", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));

    private PosixPriority() {}

    public static int nice(long pid) throws IOException {
        String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
        return Integer.parseInt(
                stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_FIELD]);
    }

    /// Gives every thread of this process the nice value, and returns whether that is permitted.
    public static boolean setForAllThreads(int nice) throws IOException {
        // The calling thread comes first, because it creates most of the other threads.
        if (!set(0, nice)) {
            return false;
        }
        try (DirectoryStream<Path> tasks = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            for (Path task : tasks) {
                // The call fails only for a thread that has exited.
                boolean _ = set(Integer.parseInt(String.valueOf(task.getFileName())), nice);
            }
        }
        return true;
    }

    private static boolean set(int thread, int nice) {
        try (Arena arena = Arena.ofConfined()) {
            return (int)
                            SET_PRIORITY.invokeExact(
                                    PosixCalls.state(arena), PRIO_PROCESS, thread, nice)
                    == 0;
        } catch (Throwable failure) {
            throw PosixCalls.impossible(failure);
        }
    }
}
