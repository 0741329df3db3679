package io.tamada.postgres.server;

import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.server.LoginActivity.PostmasterSample;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks whether the server accepts new connections. If the postmaster hangs, existing sessions
/// continue, including the agent's, so only a new connection shows the problem. A postmaster
/// that is working through a long queue does not hang.
///
/// No connection is attempted while the kernel's accept queue is empty, because each attempt is a
/// line in the log of a server with `log_connections`.
final class NewClientCheck {

    private static final Logger LOG = LoggerFactory.getLogger(NewClientCheck.class);

    private static final int RESPONSE_TIMEOUT_MILLIS = 2_000;

    /// `SSLRequest` is the only message that a server answers before it authenticates the client
    /// and checks for a free connection slot.
    private static final byte[] SSL_REQUEST = {0, 0, 0, 8, 4, (byte) 0xd2, 0x16, 0x2f};

    private static final List<Path> SOCKETS =
            List.of(Path.of("/proc/self/net/tcp"), Path.of("/proc/self/net/tcp6"));

    private static final int LINE_BYTES = 150;

    /// The columns of [#SOCKETS], and what a listening socket has there.
    private static final int LOCAL_ADDRESS = 1;

    private static final int STATE = 3;
    private static final int QUEUES = 4;
    private static final String LISTENS = "0A";

    /// The kernel scans its whole connection table for the line after the last listening socket.
    /// Between two complete reads, a read therefore ends with the last socket of the server.
    private static final Duration COUNT_INTERVAL = Duration.ofMinutes(1);

    /// How many sockets of each file listen on the server's port.
    private final Map<Path, Integer> listeners = new HashMap<>();

    private int countedPort;
    private Deadline nextCount = Deadline.PASSED;
    private final TimeSource time;
    private final Supplier<Upstream> address;
    private final Supplier<PostmasterSample> postmaster;
    private volatile @Nullable Monotonic refusingSince;

    NewClientCheck(
            TimeSource time, Supplier<Upstream> address, Supplier<PostmasterSample> postmaster) {
        this.time = time;
        this.address = address;
        this.postmaster = postmaster;
    }

    /// Since when new connections hang; null while they are accepted or none is waiting.
    @Nullable Monotonic refusingSince() {
        return refusingSince;
    }

    /// Checks repeatedly. The check is skipped while the server does not even respond to existing
    /// sessions.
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

    /// Forgets the result, because it does not apply to another postmaster.
    private void forget() {
        refusingSince = null;
        nextCount = Deadline.PASSED;
    }

    void check() {
        int port = address.get().port();
        Monotonic asked = time.now();
        if (!isAnybodyWaiting(port) || answersOrWorks()) {
            if (refusingSince != null) {
                LOG.info("PostgreSQL accepts new connections again");
            }
            refusingSince = null;
        } else if (refusingSince == null) {
            refusingSince = asked;
            LOG.warn("PostgreSQL is not accepting new connections; existing sessions continue");
        }
    }

    private boolean answersOrWorks() {
        PostmasterSample before = postmaster.get();
        return answers() || postmaster.get().isWorkingSince(before);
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

    private boolean isAnybodyWaiting(int port) {
        boolean isComplete = port != countedPort || nextCount.hasPassed();
        if (isComplete) {
            countedPort = port;
            nextCount = Deadline.after(COUNT_INTERVAL);
        }
        boolean isWaiting = false;
        for (Path file : SOCKETS) {
            int expected = isComplete ? Integer.MAX_VALUE : listeners.getOrDefault(file, 0);
            List<Long> queues = expected == 0 ? List.of() : queues(file, port, expected);
            listeners.put(file, queues.size());
            isWaiting |= queues.stream().anyMatch(length -> length > 0);
        }
        if (listeners.values().stream().allMatch(count -> count == 0)) {
            nextCount = Deadline.PASSED;
        }
        return isWaiting;
    }

    /// Returns the lengths of the accept queues of at most `limit` sockets that listen on the port.
    private static List<Long> queues(Path file, int port, int limit) {
        List<Long> lengths = new ArrayList<>();
        // For a larger read, the kernel would scan its whole connection table.
        try (BufferedReader lines =
                new BufferedReader(
                        Channels.newReader(
                                Files.newByteChannel(file),
                                StandardCharsets.US_ASCII.newDecoder(),
                                LINE_BYTES),
                        LINE_BYTES)) {
            var _ = lines.readLine();
            for (String line; lengths.size() < limit && (line = lines.readLine()) != null; ) {
                String[] fields = line.strip().split(" ", QUEUES + 2);
                if (fields.length <= QUEUES || !fields[STATE].equals(LISTENS)) {
                    // Listening sockets come first; thousands of others may follow.
                    break;
                }
                if (hex(fields[LOCAL_ADDRESS]) == port) {
                    lengths.add(hex(fields[QUEUES]));
                }
            }
        } catch (IOException | NumberFormatException unreadable) {
            LOG.debug("{} cannot be read", file, unreadable);
        }
        return lengths;
    }

    /// The number behind the colon.
    private static long hex(String pair) {
        return Long.parseLong(pair.substring(pair.indexOf(':') + 1), 16);
    }
}
