package io.tamada.agent.guard;

import io.tamada.agent.guard.GuardFrames.GuardCommand;
import io.tamada.agent.guard.GuardFrames.GuardResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// One connection to a guard. Only the guard's manager thread may use it, except for [#wake].
final class GuardLink implements AutoCloseable {

    private final SocketChannel channel;
    private final Selector selector;
    private ByteBuffer incoming = GuardFrames.emptyResponse();
    private long sequence;

    GuardLink(SocketChannel channel) throws IOException {
        this.channel = channel;
        channel.configureBlocking(false);
        this.selector = Selector.open();
        channel.register(selector, SelectionKey.OP_READ);
    }

    /// @return the sequence number that the response will carry.
    long send(GuardCommand request, long quitAt, long killAt) throws IOException {
        sequence++;
        ByteBuffer frame = GuardFrames.request(request, sequence, quitAt, killAt);
        if (channel.write(frame) != GuardFrames.BYTES) {
            throw new IOException("the guard process accepts no more requests");
        }
        return sequence;
    }

    /// Returns the next response, or null if none arrived within the timeout or [#wake] was called.
    ///
    /// @throws IOException if the guard has exited or the peer is not a guard of this version.
    @Nullable GuardResponse receive(Duration timeout) throws IOException {
        selector.select(Math.max(1, timeout.toMillis()));
        selector.selectedKeys().clear();
        int count = channel.read(incoming);
        if (count < 0) {
            throw new IOException("the guard process has exited");
        }
        if (incoming.hasRemaining()) {
            return null;
        }
        GuardResponse response = GuardFrames.response(incoming);
        incoming = GuardFrames.emptyResponse();
        if (response == null) {
            throw new IOException(
                    "the process at the guard's socket is not a guard of this version");
        }
        return response;
    }

    /// Ends a wait in [#receive]. Any thread may call this.
    void wake() {
        selector.wakeup();
    }

    @Override
    public void close() {
        try {
            selector.close();
        } catch (IOException _) {
            // The selector is no longer used, so the error can be ignored.
        }
        try {
            channel.close();
        } catch (IOException _) {
            // The channel is no longer used, so the error can be ignored.
        }
    }
}
