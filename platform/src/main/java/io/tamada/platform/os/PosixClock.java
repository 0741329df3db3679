package io.tamada.platform.os;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/// Reads `CLOCK_BOOTTIME`, a monotonic clock that keeps running while the machine is suspended,
/// which `System.nanoTime()` does not guarantee. Its values are comparable between processes until
/// the next reboot.
public final class PosixClock implements TimeSource {

    private static final int CLOCK_BOOTTIME = 7;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private static final MethodHandle CLOCK_GETTIME =
            PosixCalls.nonBlocking(
                    "clock_gettime",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));

    @Override
    public Monotonic now() {
        long[] timespec = new long[2];
        int result;
        try {
            result =
                    (int)
                            CLOCK_GETTIME.invokeExact(
                                    CLOCK_BOOTTIME, MemorySegment.ofArray(timespec));
        } catch (Throwable failure) {
            throw PosixCalls.impossible(failure);
        }
        if (result != 0) {
            throw new IllegalStateException("CLOCK_BOOTTIME is not available");
        }
        return new Monotonic(timespec[0] * NANOS_PER_SECOND + timespec[1]);
    }
}
