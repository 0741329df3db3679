package io.tamada.features.pooler;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A client for PgBouncer's admin console. It connects through the Unix socket, where the user that
/// runs PgBouncer needs no password. The JDBC driver cannot log in to the console.
final class PgBouncerConsole {

    private static final int PROTOCOL = 3 << 16;
    private static final long TIMEOUT_MILLIS = 2_000;

    private final Path socket;

    /// The session stays open between queries, because PgBouncer before 1.20 logs each console
    /// login.
    private @Nullable ConsoleSession session;

    PgBouncerConsole(Path socket) {
        this.socket = socket;
    }

    /// @return the rows, keyed by column name; NULL becomes an empty string.
    /// @throws IOException if the connection fails or PgBouncer returns an error.
    synchronized List<Map<String, String>> query(String command) throws IOException {
        try {
            if (session != null && session.hasEnded()) {
                close();
            }
            ConsoleSession open = session != null ? session : ConsoleSession.open(socket);
            session = open;
            open.send(command);
            return answer(open.channel(), open.selector());
        } catch (IOException failure) {
            close();
            throw failed(command, failure);
        }
    }

    /// Sends a command on a separate connection and does not wait for the response. The response to
    /// PAUSE may never arrive, and an error from PAUSE or RESUME only means that there was nothing
    /// to do.
    void execute(String command) throws IOException {
        try (ConsoleSession single = ConsoleSession.open(socket)) {
            single.send(command);
        } catch (IOException failure) {
            throw failed(command, failure);
        }
    }

    /// Like [#execute], but gives up the open session for it, and so does not wait for a login.
    synchronized void executeAtOnce(String command) throws IOException {
        try {
            if (session == null || session.hasEnded()) {
                execute(command);
            } else {
                session.send(command);
            }
        } finally {
            close();
        }
    }

    /// Closes the session. The next query opens a new one.
    synchronized void close() {
        if (session != null) {
            session.close();
            session = null;
        }
    }

    private IOException failed(String command, IOException failure) {
        return new IOException(
                "PgBouncer at %s: %s: %s".formatted(socket, command, failure.getMessage()),
                failure);
    }

    private record ConsoleSession(SocketChannel channel, Selector selector)
            implements AutoCloseable {

        static ConsoleSession open(Path socket) throws IOException {
            ConsoleSession session =
                    new ConsoleSession(
                            SocketChannel.open(StandardProtocolFamily.UNIX), Selector.open());
            try {
                session.logIn(socket);
                return session;
            } catch (IOException failure) {
                session.close();
                throw failure;
            }
        }

        private void logIn(Path socket) throws IOException {
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            channel.connect(UnixDomainSocketAddress.of(socket));
            byte[] login =
                    "user\0pgbouncer\0database\0pgbouncer\0\0".getBytes(StandardCharsets.UTF_8);
            channel.write(
                    ByteBuffer.allocate(8 + login.length)
                            .putInt(8 + login.length)
                            .putInt(PROTOCOL)
                            .put(login)
                            .flip());
            var _ = answer(channel, selector);
        }

        void send(String command) throws IOException {
            byte[] query = (command + "\0").getBytes(StandardCharsets.UTF_8);
            channel.write(
                    ByteBuffer.allocate(5 + query.length)
                            .put((byte) 'Q')
                            .putInt(4 + query.length)
                            .put(query)
                            .flip());
        }

        /// Between two commands PgBouncer sends nothing, unless it closes the connection.
        boolean hasEnded() {
            try {
                return channel.read(ByteBuffer.allocate(1)) != 0;
            } catch (IOException reset) {
                return true;
            }
        }

        @Override
        public void close() {
            try (channel;
                    selector) {
                // The try-with-resources statement closes both.
            } catch (IOException broken) {
                // The descriptors are released in any case.
            }
        }
    }

    private static List<Map<String, String>> answer(SocketChannel channel, Selector selector)
            throws IOException {
        List<String> columns = new ArrayList<>();
        List<Map<String, String>> rows = new ArrayList<>();
        while (true) {
            ByteBuffer head = read(channel, selector, 5);
            ByteBuffer body = read(channel, selector, head.getInt(1) - 4);
            switch (head.get(0)) {
                case 'T' -> {
                    for (int left = body.getShort(); left > 0; left--) {
                        columns.add(columnName(body));
                    }
                }
                case 'D' -> {
                    Map<String, String> row = new HashMap<>();
                    body.position(2);
                    columns.forEach(
                            column -> row.put(column, text(body, Math.max(0, body.getInt()))));
                    rows.add(row);
                }
                case 'E' ->
                        throw new IOException(
                                text(body, body.remaining()).replaceAll("(?s).*\0M|\0.*", ""));
                case 'Z' -> {
                    return rows;
                }
                default -> {}
            }
        }
    }

    /// A zero byte terminates the name, and 18 bytes that describe the column's type follow.
    private static String columnName(ByteBuffer body) {
        int end = body.position();
        while (body.get(end) != 0) {
            end++;
        }
        String name = text(body, end - body.position());
        body.position(end + 1 + 18);
        return name;
    }

    private static String text(ByteBuffer body, int length) {
        byte[] bytes = new byte[length];
        body.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static ByteBuffer read(SocketChannel channel, Selector selector, int length)
            throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(length);
        while (buffer.hasRemaining()) {
            int count = channel.read(buffer);
            if (count < 0 || (count == 0 && selector.select(_ -> {}, TIMEOUT_MILLIS) == 0)) {
                throw new IOException("no response");
            }
        }
        return buffer.flip();
    }
}
