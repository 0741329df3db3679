package io.tamada.postgres.server;

import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.time.Monotonic;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether the server takes new clients. A postmaster that hangs lets those who are in go on, this
/// agent among them, so that only a new one can tell.
///
/// As long as nobody waits in the kernel's queue for the postmaster, nothing is tried: each attempt
/// is a line in the log of a server with `log_connections`.
final class NewClientCheck {

    private static final Logger LOG = LoggerFactory.getLogger(NewClientCheck.class);

    private static final int RESPONSE_TIMEOUT_MILLIS = 2_000;

    /// `SSLRequest`: the one thing that a server answers before it looks at who is there, and
    /// whether it has a place left.
    private static final byte[] SSL_REQUEST = {0, 0, 0, 8, 4, (byte) 0xd2, 0x16, 0x2f};

    private static final List<Path> SOCKETS =
            List.of(Path.of("/proc/self/net/tcp"), Path.of("/proc/self/net/tcp6"));

    private static final int LINE_BYTES = 150;

    /// The columns of [#SOCKETS], and what a listening socket has there.
    private static final int LOCAL_ADDRESS = 1;

    private static final int STATE = 3;
    private static final int QUEUES = 4;
    private static final String LISTENS = "0A";

    private final TimeSource time;
    private final Supplier<Upstream> address;
    private volatile @Nullable Monotonic refusingSince;

    NewClientCheck(TimeSource time, Supplier<Upstream> address) {
        this.time = time;
        this.address = address;
    }

    /// Since when nobody new gets in; null while somebody does, or nobody wants to.
    @Nullable Monotonic refusingSince() {
        return refusingSince;
    }

    /// Looks again and again. A server that does not answer those who are in is no matter of its
    /// door.
    void watch(Supplier<Duration> interval, BooleanSupplier answers, BooleanSupplier closed) {
        try {
            while (!closed.getAsBoolean()) {
                Thread.sleep(interval.get());
                if (answers.getAsBoolean()) {
                    check();
                } else {
                    forget();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Another postmaster, or none: what was found says nothing about it.
    private void forget() {
        refusingSince = null;
    }

    void check() {
        int port = address.get().port();
        Monotonic asked = time.now();
        if (!isAnybodyWaiting(port) || answers()) {
            if (refusingSince != null) {
                LOG.info("PostgreSQL takes new clients again");
            }
            refusingSince = null;
        } else if (refusingSince == null) {
            refusingSince = asked;
            LOG.warn("PostgreSQL takes no new clients; those that are connected go on");
        }
    }

    private boolean answers() {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.get().host(), address.get().port()),
                    RESPONSE_TIMEOUT_MILLIS);
            socket.setSoTimeout(RESPONSE_TIMEOUT_MILLIS);
            socket.getOutputStream().write(SSL_REQUEST);
            return socket.getInputStream().read() >= 0;
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean isAnybodyWaiting(int port) {
        return SOCKETS.stream().anyMatch(file -> isAnybodyWaiting(file, port));
    }

    private static boolean isAnybodyWaiting(Path file, int port) {
        // For a larger piece the kernel would go through its whole table of connections.
        try (BufferedReader lines =
                new BufferedReader(
                        Channels.newReader(
                                Files.newByteChannel(file),
                                StandardCharsets.US_ASCII.newDecoder(),
                                LINE_BYTES),
                        LINE_BYTES)) {
            var _ = lines.readLine();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] fields = line.strip().split("\\s+", QUEUES + 2);
                if (fields.length <= QUEUES || !fields[STATE].equals(LISTENS)) {
                    // Those that listen come first; the others may be thousands.
                    return false;
                }
                if (hex(fields[LOCAL_ADDRESS]) == port && hex(fields[QUEUES]) > 0) {
                    return true;
                }
            }
        } catch (IOException | NumberFormatException unreadable) {
            LOG.debug("{} cannot be read", file, unreadable);
        }
        return false;
    }

    /// The number behind the colon.
    private static long hex(String pair) {
        return Long.parseLong(pair.substring(pair.indexOf(':') + 1), 16);
    }
}
