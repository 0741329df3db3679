package io.tamada.platform.os;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/// The state of this process's standard output. Java ignores `SIGPIPE` and `System.out` hides write
/// errors, so a command that prints continuously has to check for a closed pipe itself.
public final class StandardOutput {

    private static final int DESCRIPTOR = 1;

    private static final MethodHandle POLL =
            PosixCalls.withErrno(
                    "poll",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT,
                            ValueLayout.ADDRESS,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_INT));

    private StandardOutput() {}

    /// Whether a write has failed, or the reader of the pipe has exited. The second condition is
    /// detected without writing anything.
    public static boolean isClosed() {
        return System.out.checkError() || hasLostReader();
    }

    /// Whether the reader of the pipe or the terminal is gone. If no event is requested, `poll(2)`
    /// reports only `POLLERR`, `POLLHUP` and `POLLNVAL`.
    public static boolean hasLostReader() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment pollfd = arena.allocate(8, 4);
            pollfd.set(ValueLayout.JAVA_INT, 0, DESCRIPTOR);
            return (int) POLL.invokeExact(PosixCalls.state(arena), pollfd, 1L, 0) > 0;
        } catch (Throwable failure) {
            throw PosixCalls.impossible(failure);
        }
    }
}
