package io.tamada.agent.pooler;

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

/// PgBouncer's console over its Unix socket, where the user that it runs as needs no password. The
/// JDBC driver cannot log in there. Each command has a connection of its own.
record Console(Path socket) {

    private static final int PROTOCOL = 3 << 16;
    private static final long PATIENCE_MILLIS = 2_000;

    /// @return the rows, by the names of their columns; NULL is empty.
    /// @throws IOException also with an error of PgBouncer.
    List<Map<String, String>> ask(String command) throws IOException {
        return run(command, true);
    }

    /// Awaits no answer: that of PAUSE may never come, and its refusal, or that of RESUME, only
    /// says that there is nothing to do.
    void tell(String command) throws IOException {
        var _ = run(command, false);
    }

    private List<Map<String, String>> run(String command, boolean awaited) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
                Selector selector = Selector.open()) {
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
            byte[] query = (command + "\0").getBytes(StandardCharsets.UTF_8);
            channel.write(
                    ByteBuffer.allocate(5 + query.length)
                            .put((byte) 'Q')
                            .putInt(4 + query.length)
                            .put(query)
                            .flip());
            return awaited ? answer(channel, selector) : List.of();
        } catch (IOException failure) {
            throw new IOException(
                    "PgBouncer at %s: %s: %s".formatted(socket, command, failure.getMessage()),
                    failure);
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

    /// A zero ends it, and 18 bytes about the column's type follow.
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
            if (count < 0 || (count == 0 && selector.select(_ -> {}, PATIENCE_MILLIS) == 0)) {
                throw new IOException("no answer");
            }
        }
        return buffer.flip();
    }
}
