package io.tamada.platform.os;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/// Sends signals with `kill(2)`. `Process.destroy()` can only send SIGTERM, which PostgreSQL treats
/// as a smart shutdown that waits for its clients.
public final class PosixKill {

    public static final int SIGHUP = 1;
    public static final int SIGINT = 2;
    public static final int SIGQUIT = 3;
    public static final int SIGKILL = 9;
    public static final int SIGUSR1 = 10;
    public static final int SIGUSR2 = 12;
    public static final int SIGTERM = 15;
    public static final int SIGCONT = 18;
    public static final int SIGSTOP = 19;

    private static final int NO_SUCH_PROCESS = 3;

    private static final MethodHandle KILL =
            PosixCalls.withErrno(
                    "kill",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

    /// The result of sending a signal.
    public enum SignalResult {
        DELIVERED,
        NO_SUCH_PROCESS,
        NOT_PERMITTED
    }

    private PosixKill() {}

    /// Sends a signal to one process.
    public static SignalResult signal(long pid, int signal) {
        if (pid <= 1) {
            throw new IllegalArgumentException("invalid process ID for a signal: " + pid);
        }
        return send((int) pid, signal);
    }

    /// Sends a signal to every process of a process group.
    public static SignalResult signalGroup(long group, int signal) {
        if (group <= 1) {
            throw new IllegalArgumentException("invalid process group ID for a signal: " + group);
        }
        return send((int) -group, signal);
    }

    /// Lets Java install a handler for a signal that this process has inherited as ignored, which
    /// it otherwise refuses silently. The default action could terminate the process meanwhile, so
    /// a function without any effect serves as the handler.
    public static void stopIgnoring(int signal) {
        MethodHandle setHandler =
                PosixCalls.withErrno(
                        "signal",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_LONG));
        try (Arena arena = Arena.ofConfined()) {
            long handler = PosixCalls.addressOf("getpid");
            long _ = (long) setHandler.invokeExact(PosixCalls.state(arena), signal, handler);
        } catch (Throwable failure) {
            throw PosixCalls.impossible(failure);
        }
    }

    private static SignalResult send(int target, int signal) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = PosixCalls.state(arena);
            int result = (int) KILL.invokeExact(state, target, signal);
            if (result == 0) {
                return SignalResult.DELIVERED;
            }
            return PosixCalls.errno(state) == NO_SUCH_PROCESS
                    ? SignalResult.NO_SUCH_PROCESS
                    : SignalResult.NOT_PERMITTED;
        } catch (Throwable failure) {
            throw PosixCalls.impossible(failure);
        }
    }
}
