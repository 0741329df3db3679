package io.tamada.agent.guard;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the frames that the agent and the guard exchange.
/// `agent/src/main/c/protocol.h` defines their layout.
final class GuardFrames {

    static final int BYTES = 48;
    static final int VERSION = 1;
    static final String SOCKET_PREFIX = "socket.";
    static final String SOCKET = SOCKET_PREFIX + VERSION;
    static final String PID = "pid." + VERSION;

    private static final int MAGIC = 0x54474431;
    private static final int MEMORY_LOCKED = 1;
    private static final int CLEARED = 4;

    private GuardFrames() {}

    enum GuardCommand {
        STATE(1),
        ARM(2),
        DISARM(3),
        EXPIRE(4),
        RETIRE(9);

        private final short type;

        GuardCommand(int type) {
            this.type = (short) type;
        }
    }

    enum GuardState {
        DISARMED,
        ARMED,
        FIRED
    }

    /// @param cleared whether the guard has fired and has found no process of the instance since.
    /// @param killAtNanos the current deadline or, after it has passed, the last one, as a time of
    ///     CLOCK_BOOTTIME.
    /// @param kills the number of processes that were sent SIGKILL since this guard started.
    /// @param latenessNanos the delay from the deadline to the first SIGKILL when the guard last
    ///     fired; -1 if it has never fired.
    /// @param directoryHash the hash of the data directory's path.
    record GuardResponse(
            GuardState state,
            boolean memoryLocked,
            boolean cleared,
            long sequence,
            long killAtNanos,
            long kills,
            long latenessNanos,
            long directoryHash) {}

    static ByteBuffer request(GuardCommand request, long sequence, long quitAt, long killAt) {
        ByteBuffer frame = ByteBuffer.allocate(BYTES).order(ByteOrder.nativeOrder());
        frame.putInt(MAGIC).putShort((short) VERSION).putShort(request.type).putLong(sequence);
        frame.putLong(quitAt).putLong(killAt).putLong(0).putLong(0);
        return frame.flip();
    }

    static ByteBuffer emptyResponse() {
        return ByteBuffer.allocate(BYTES).order(ByteOrder.nativeOrder());
    }

    /// Returns null if the frame is not a response from a guard of this version.
    static @Nullable GuardResponse response(ByteBuffer whole) {
        ByteBuffer frame = whole.duplicate().order(ByteOrder.nativeOrder()).flip();
        if (frame.getInt() != MAGIC || frame.getShort() != VERSION) {
            return null;
        }
        int state = frame.get();
        int flags = frame.get();
        if (state < 0 || state >= GuardState.values().length) {
            return null;
        }
        return new GuardResponse(
                GuardState.values()[state],
                (flags & MEMORY_LOCKED) != 0,
                (flags & CLEARED) != 0,
                frame.getLong(),
                frame.getLong(),
                frame.getLong(),
                frame.getLong(),
                frame.getLong());
    }

    /// Computes the FNV-1a hash by which a guard identifies the data directory that it watches.
    static long hash(String path) {
        long hash = 0xcbf29ce484222325L;
        for (byte each : path.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (each & 0xff)) * 0x100000001b3L;
        }
        return hash;
    }
}
