package io.tamada.platform.os;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;

/// Looks up functions of the C library, and captures `errno` when they are called.
final class PosixCalls {

    private static final Linker LINKER = Linker.nativeLinker();
    private static final StructLayout CAPTURE = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO =
            CAPTURE.varHandle(PathElement.groupElement("errno")).withInvokeExactBehavior();

    private PosixCalls() {}

    /// Returns a handle whose first argument is the segment that receives `errno`. See [#state].
    @SuppressWarnings("restricted")
    static MethodHandle withErrno(String name, FunctionDescriptor type) {
        return LINKER.downcallHandle(
                LINKER.defaultLookup().findOrThrow(name),
                type,
                Linker.Option.captureCallState("errno"));
    }

    /// Works like [#withErrno] for a variadic function that has `fixed` fixed arguments.
    @SuppressWarnings("restricted")
    static MethodHandle variadicWithErrno(String name, FunctionDescriptor type, int fixed) {
        return LINKER.downcallHandle(
                LINKER.defaultLookup().findOrThrow(name),
                type,
                Linker.Option.firstVariadicArg(fixed),
                Linker.Option.captureCallState("errno"));
    }

    /// Returns a handle for a function that returns at once. Its arguments may be Java arrays.
    @SuppressWarnings("restricted")
    static MethodHandle nonBlocking(String name, FunctionDescriptor type) {
        return LINKER.downcallHandle(
                LINKER.defaultLookup().findOrThrow(name),
                type,
                Linker.Option.critical(/* allowHeapAccess= */ true));
    }

    static long addressOf(String name) {
        return LINKER.defaultLookup().findOrThrow(name).address();
    }

    static MemorySegment state(Arena arena) {
        return arena.allocate(CAPTURE);
    }

    static int errno(MemorySegment state) {
        return (int) ERRNO.get(state, 0L);
    }

    /// Wraps a failure of a handle. Native calls throw no exceptions, so a failure is a programming
    /// error.
    static IllegalStateException impossible(Throwable failure) {
        return new IllegalStateException("a call into the C library failed", failure);
    }
}
