package io.tamada.features.pooler;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PgBouncerConsoleTest {

    @TempDir private Path directory;

    private static void send(SocketChannel client, char type, String body) throws IOException {
        byte[] bytes = body.getBytes(UTF_8);
        client.write(
                ByteBuffer.allocate(5 + bytes.length)
                        .put((byte) type)
                        .putInt(4 + bytes.length)
                        .put(bytes)
                        .flip());
    }

    /// Accepts one connection, answers so many commands, and closes it.
    private static int serve(ServerSocketChannel listener, int commands) throws IOException {
        try (SocketChannel client = listener.accept()) {
            DataInputStream in = new DataInputStream(Channels.newInputStream(client));
            in.skipNBytes(in.readInt() - 4);
            send(client, 'Z', "I");
            for (int i = 0; i < commands; i++) {
                in.skipNBytes(1);
                if (new String(in.readNBytes(in.readInt() - 4), UTF_8).startsWith("SHOW")) {
                    send(client, 'T', "\0\1database\0" + "\0".repeat(18));
                    send(client, 'D', "\0\1\0\0\0\4shop");
                    send(client, 'Z', "I");
                } else {
                    send(client, 'E', "SERROR\0Minvalid command\0\0");
                }
            }
            return commands;
        }
    }

    @Test
    void anUrgentCommandNeedsNoLogin() throws Exception {
        Path socket = directory.resolve("s");
        PgBouncerConsole console = new PgBouncerConsole(socket);
        try (ExecutorService thread = Executors.newSingleThreadExecutor();
                ServerSocketChannel listener =
                        ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(UnixDomainSocketAddress.of(socket));
            Future<String> received =
                    thread.submit(() -> {
                        try (SocketChannel client = listener.accept()) {
                            var in = new DataInputStream(Channels.newInputStream(client));
                            in.skipNBytes(in.readInt() - 4);
                            send(client, 'Z', "I");
                            in.skipNBytes(1);
                            in.skipNBytes(in.readInt() - 4);
                            send(client, 'Z', "I");
                            return new String(in.readAllBytes(), UTF_8);
                        }
                    });
            assertThat(console.query("RELOAD")).isEmpty();

            console.executeAtOnce("PAUSE");

            assertThat(received.get()).endsWith("PAUSE\0");
        }
    }

    @Test
    void oneConnectionServesAllQuestionsUntilPgBouncerRestarts() throws Exception {
        Path socket = directory.resolve("s");
        PgBouncerConsole console = new PgBouncerConsole(socket);
        assertThatThrownBy(() -> console.query("SHOW POOLS"))
                .hasMessageContaining(socket.toString());
        try (ExecutorService thread = Executors.newSingleThreadExecutor();
                ServerSocketChannel listener =
                        ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(UnixDomainSocketAddress.of(socket));
            Future<Integer> first = thread.submit(() -> serve(listener, 2));
            assertThat(console.query("SHOW POOLS")).isEqualTo(List.of(Map.of("database", "shop")));
            assertThat(console.query("SHOW POOLS")).hasSize(1);
            first.get();

            Future<Integer> second = thread.submit(() -> serve(listener, 2));
            assertThat(console.query("SHOW POOLS")).hasSize(1);
            assertThatThrownBy(() -> console.query("OTHER"))
                    .hasMessageEndingWith("OTHER: invalid command");
            second.get();
        }
    }
}
