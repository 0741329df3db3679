package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.rest.http.ConnectionLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SlowClientsTest {

    private static final Duration LONG = Duration.ofMinutes(10);
    private static final int LARGEST_BODY_BYTES = 1 << 20;

    private final ApiFixture world = new ApiFixture().primary();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private RestServer server =
            new RestServer(world::settings, world.api(), world.failsafe(), world.control());

    private int start(ConnectionLimits limits) {
        server =
                new RestServer(
                        world::settings, limits, world.api(), world.failsafe(), world.control());
        return ((RestServer.ListenResult.Listening) server.start()).port();
    }

    @AfterEach
    void stop() throws Exception {
        server.stop();
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    private SocketChannel silent(int port) throws IOException {
        SocketChannel channel =
                SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        clients.add(channel);
        return channel;
    }

    /// How long a usual health check takes, each on a connection of its own, in milliseconds.
    private static long usualCheckMillis(int port) throws IOException {
        List<Long> tookMillis = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            long before = System.nanoTime();
            assertThat(RawClient.once(port, "OPTIONS", "/primary").status()).isEqualTo(200);
            tookMillis.add((System.nanoTime() - before) / 1_000_000);
        }
        tookMillis.sort(null);
        return tookMillis.get(tookMillis.size() / 2);
    }

    @Test
    void thousandsOfSilentConnectionsDoNotKeepHealthChecksOut() throws IOException {
        int port = start(new ConnectionLimits(1000, LONG, LONG, LONG));
        SocketChannel first = silent(port);
        for (int i = 0; i < 3000; i++) {
            silent(port);
        }
        // The first check queues behind them at the door; it is answered all the same.
        assertThat(RawClient.once(port, "OPTIONS", "/primary").status()).isEqualTo(200);
        assertThat(usualCheckMillis(port)).isLessThan(100);
        assertThat(first.read(ByteBuffer.allocate(1))).isEqualTo(-1);
    }

    @Test
    void aConnectionThatIsUsedOutlivesTheSilentOnes() throws IOException {
        int port = start(new ConnectionLimits(50, LONG, LONG, LONG));
        try (RawClient used = new RawClient(port)) {
            assertThat(used.request("GET", "/primary").status()).isEqualTo(200);
            for (int i = 0; i < 300; i++) {
                silent(port);
            }
            assertThat(RawClient.once(port, "GET", "/primary").status()).isEqualTo(200);
            assertThat(used.request("GET", "/primary").status()).isEqualTo(200);
        }
    }

    @Test
    void aConnectionThatSaysNothingIsClosed() throws IOException {
        int port = start(new ConnectionLimits(100, Duration.ofSeconds(1), LONG, LONG));
        try (RawClient silent = new RawClient(port)) {
            assertThat(silent.isClosedByServer()).isTrue();
        }
    }

    @Test
    void aRequestThatTricklesInIsGivenUpHoweverBusyItLooks() throws Exception {
        int port = start(new ConnectionLimits(100, Duration.ofSeconds(1), LONG, LONG));
        try (RawClient slow = new RawClient(port)) {
            slow.send("GET /primary HTTP/1.1\r\n");
            long end = System.nanoTime() + Duration.ofSeconds(15).toNanos();
            boolean refused = false;
            while (!refused && System.nanoTime() < end) {
                Thread.sleep(100);
                try {
                    slow.send("X: y\r\n");
                } catch (IOException _) {
                    refused = true;
                }
            }
            assertThat(refused).isTrue();
        }
    }

    @Test
    void aCommandWhoseBodyDoesNotComeIsToldHowLongItMayTake() throws IOException {
        int port = start(new ConnectionLimits(100, Duration.ofSeconds(1), LONG, LONG));
        try (RawClient slow = new RawClient(port)) {
            slow.send("PATCH /config HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\n{");
            RawClient.RawClientResponse response = slow.response("PATCH");
            assertThat(response.status()).isEqualTo(408);
            assertThat(response.body()).contains("within 1 s");
            assertThat(slow.isClosedByServer()).isTrue();
        }
    }

    /// Announces a body of the largest accepted size.
    private RawClient announceLargeBody(int port, int expectedStatus) throws IOException {
        RawClient client = new RawClient(port);
        clients.add(client);
        client.send(
                "POST /reload HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: %d\r\n\r\n"
                        .formatted(LARGEST_BODY_BYTES));
        assertThat(client.response("POST").status()).isEqualTo(expectedStatus);
        return client;
    }

    @Test
    void largeBodiesShareALimitThatDoesNotApplyToSmallOnes() throws IOException {
        int port = start(new ConnectionLimits(100, LONG, LONG, LONG));
        RawClient finishing = announceLargeBody(port, 100);
        RawClient leaving = announceLargeBody(port, 100);
        announceLargeBody(port, 100);
        announceLargeBody(port, 100);

        announceLargeBody(port, 503);
        try (RawClient chunked = new RawClient(port)) {
            chunked.send(
                    "POST /reload HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n4000\r\n"
                            + " ".repeat(0x4000));
            assertThat(chunked.response("POST").body()).contains("limit of 4194304 bytes");
        }
        assertThat(RawClient.command(port, "POST", "/reload", "{}").status()).isEqualTo(202);

        finishing.send(" ".repeat(LARGEST_BODY_BYTES));
        assertThat(finishing.response("POST").status()).isEqualTo(202);
        announceLargeBody(port, 100);

        leaving.closeOutput();
        assertThat(leaving.isClosedByServer()).isTrue();
        // The event loop has removed the closed connection when it answers a new one.
        assertThat(RawClient.once(port, "GET", "/primary").status()).isEqualTo(200);
        announceLargeBody(port, 100);
        announceLargeBody(port, 503);
    }

    @Test
    void aConnectionBetweenTwoRequestsIsClosedAfterTheIdleTime() throws IOException {
        int port = start(new ConnectionLimits(100, LONG, Duration.ofSeconds(1), LONG));
        try (RawClient idle = new RawClient(port)) {
            assertThat(idle.request("GET", "/primary").status()).isEqualTo(200);
            assertThat(idle.isClosedByServer()).isTrue();
        }
    }

    @Test
    void aClientThatDoesNotReadItsAnswersIsCutOffAndFillsNoMemory() throws Exception {
        int port = start(new ConnectionLimits(100, LONG, LONG, Duration.ofSeconds(1)));
        byte[] request =
                "GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n"
                        .repeat(100)
                        .getBytes(StandardCharsets.ISO_8859_1);
        Thread greedy =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            try (Socket socket =
                                    new Socket(InetAddress.getLoopbackAddress(), port)) {
                                while (true) {
                                    socket.getOutputStream().write(request);
                                }
                            } catch (IOException _) {
                                // What the test waits for.
                            }
                        });
        assertThat(RawClient.once(port, "GET", "/primary").status()).isEqualTo(200);
        assertThat(greedy.join(Duration.ofSeconds(30))).isTrue();
        assertThat(RawClient.once(port, "GET", "/primary").status()).isEqualTo(200);
    }
}
