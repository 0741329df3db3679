package io.tamada.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A port whose listen queue is full drops requests for a connection, as a failed machine does.
/// Without the kernel's tables, the watch cannot tell the two apart.
class FailoverSocketFactoryTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TEST_TIMEOUT = Duration.ofSeconds(20);
    private static final Path KERNEL = Path.of("/proc/net");

    @TempDir private Path noTables;

    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final List<Socket> all = new ArrayList<>();

    private record Ends(Socket client, Socket server) {}

    FailoverSocketFactoryTest() throws IOException {}

    @AfterEach
    void closeAll() throws IOException {
        server.close();
        for (Socket socket : all) {
            socket.close();
        }
    }

    private static FailoverSocketFactory factory(Path tables) {
        return new FailoverSocketFactory(new SocketWatch(tables), TIMEOUT);
    }

    private Ends connect(FailoverSocketFactory factory) throws IOException {
        Socket client = factory.createSocket(server.getInetAddress(), server.getLocalPort());
        client.setKeepAlive(true);
        Ends ends = new Ends(client, server.accept());
        ends.server().setSoTimeout(Math.toIntExact(TEST_TIMEOUT.toMillis()));
        all.addAll(List.of(client, ends.server()));
        return ends;
    }

    private void fillListenQueue() {
        assertThatThrownBy(
                        () -> {
                            for (int count = 0; count < 10; count++) {
                                all.add(new Socket());
                                all.getLast().connect(server.getLocalSocketAddress(), 100);
                            }
                        })
                .isInstanceOf(SocketTimeoutException.class);
    }

    private static <T> Future<T> start(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofVirtual().start(task);
        return task;
    }

    private static Future<Integer> query(Ends ends) {
        return start(() -> {
            ends.client().getOutputStream().write(1);
            return ends.client().getInputStream().read();
        });
    }

    private static Future<Integer> largeWrite(Ends ends) {
        return start(() -> {
            ends.client().getOutputStream().write(new byte[16 << 20]);
            return ends.client().getInputStream().read();
        });
    }

    private static void assertIsEnded(Future<Integer> work) {
        assertThatThrownBy(() -> work.get(TEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .hasMessageContaining("has not responded within 2 s");
    }

    private static void assertOutlastsTimeout(Future<Integer> work) {
        assertThatThrownBy(() -> work.get(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOf(TimeoutException.class);
    }

    private static void assertIsAnswered(Future<Integer> work, Ends ends) throws IOException {
        ends.server().getOutputStream().write(7);
        assertThat(work).succeedsWithin(TEST_TIMEOUT).isEqualTo(7);
    }

    @Test
    void aBlockedReadEndsAllSocketsToTheFailedMachine() throws IOException {
        FailoverSocketFactory factory = factory(noTables);
        Ends busy = connect(factory);
        Ends idle = connect(factory);
        fillListenQueue();

        assertIsEnded(query(busy));

        assertThat(idle.server().getInputStream().read()).as("the idle connection").isEqualTo(-1);
        long before = System.nanoTime();
        try (Socket next = factory.createSocket()) {
            assertThatThrownBy(() -> next.connect(server.getLocalSocketAddress(), 60_000))
                    .isInstanceOf(SocketTimeoutException.class);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isLessThan(TEST_TIMEOUT);
    }

    @Test
    @Tag("slow")
    void aBlockedWriteEnds() throws IOException {
        Ends ends = connect(factory(noTables));
        fillListenQueue();

        assertIsEnded(largeWrite(ends));
    }

    @Test
    @Tag("slow")
    void aClientThatPollsNoticesTheFailureToo() throws IOException {
        Socket client = connect(factory(noTables)).client();
        fillListenQueue();
        client.setSoTimeout(50);
        client.getOutputStream().write(1);

        assertIsEnded(
                start(() -> {
                    while (true) {
                        try {
                            return client.getInputStream().read();
                        } catch (SocketTimeoutException _) {
                            // Nothing has arrived yet.
                        }
                    }
                }));
    }

    /// After an address has moved, its new machine answers probes and later connections.
    @Test
    @Tag("slow")
    void retransmissionsEndOnlyTheConnectionsThatAreNotAnswered() throws IOException {
        FailoverSocketFactory factory = factory(noTables);
        Ends lost = connect(factory);
        Ends healthy = connect(factory);
        Ends uploading = connect(factory);
        String uploadRow =
                ":%04X \\w+:%04X 01 "
                        .formatted(uploading.client().getLocalPort(), server.getLocalPort());
        String row =
                ":%04X \\w+:%04X 01 "
                        .formatted(lost.client().getLocalPort(), server.getLocalPort());
        for (String name : List.of("tcp", "tcp6")) {
            if (Files.exists(KERNEL.resolve(name))) {
                Files.writeString(
                        noTables.resolve(name),
                        Files.readString(KERNEL.resolve(name))
                                .replaceAll(
                                        "(?<ports>" + row + ")\\S+ \\S+ \\S+",
                                        "${ports}00000001:00000000 01:00000028 00000002")
                                .replaceAll(
                                        "(?<ports>" + uploadRow + ")\\S+ \\S+ \\S+",
                                        "${ports}00010000:00000000 01:00000028 00000000"));
            }
        }
        Future<Integer> longQuery = query(healthy);
        Future<Integer> upload = query(uploading);

        assertIsEnded(query(lost));

        assertIsAnswered(longQuery, healthy);
        assertIsAnswered(upload, uploading);
    }

    @Test
    @Tag("slow")
    void aQueryAndAWriteSurviveAFullListenQueue() throws IOException {
        FailoverSocketFactory factory = factory(KERNEL);
        Ends reading = connect(factory);
        Ends writing = connect(factory);
        fillListenQueue();
        Future<Integer> longQuery = query(reading);
        Future<Integer> write = largeWrite(writing);

        assertOutlastsTimeout(longQuery);

        assertIsAnswered(longQuery, reading);
        writing.server().getInputStream().skipNBytes(16 << 20);
        assertIsAnswered(write, writing);
    }

    @Test
    @Tag("slow")
    void aWriteSurvivesWhileTheServerRefusesConnections() throws IOException {
        Ends ends = connect(factory(noTables));
        server.close();
        Future<Integer> write = largeWrite(ends);

        assertOutlastsTimeout(write);

        ends.server().getInputStream().skipNBytes(16 << 20);
        assertIsAnswered(write, ends);
    }

    @Test
    @Tag("slow")
    void aLongQueryCausesOneEmptyConnectionWithoutTheKernelsTablesAndNoneWithThem()
            throws IOException {
        Ends probed = connect(factory(noTables));
        Ends known = connect(factory(KERNEL));
        var _ = query(known);

        assertOutlastsTimeout(query(probed));

        server.setSoTimeout(100);
        try (Socket probe = server.accept()) {
            assertThat(probe.getInputStream().read()).isEqualTo(-1);
        }
        assertThatThrownBy(server::accept).isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void oneDaemonThreadWatchesAllSocketsAndEndsWithTheLast() throws Exception {
        List<Thread> before = watchThreads();
        FailoverSocketFactory factory = factory(KERNEL);
        List<Ends> pool = List.of(connect(factory), connect(factory), connect(factory));
        List<Thread> started = watchThreads().stream().filter(it -> !before.contains(it)).toList();

        assertThat(started).singleElement().matches(Thread::isDaemon);
        for (Ends ends : pool) {
            ends.client().getInputStream().close();
        }
        assertThat(started.getFirst().join(TEST_TIMEOUT)).isTrue();
    }

    private static List<Thread> watchThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("tamada-socket-watch"))
                .toList();
    }

    @Test
    void theDriverFindsTheFactoryWithoutAParameterAndABadTimeoutIsNotShown() {
        assertThatThrownBy(() ->
                        DriverManager.getConnection(
                                "jdbc:postgresql://127.0.0.1:%d/shop?deadHostTimeout=3password=hush"
                                        .formatted(server.getLocalPort())))
                .hasMessageContaining(FailoverSocketFactory.class.getName())
                .hasRootCauseMessage("deadHostTimeout must be a number of seconds from 2 to 120");
    }

    @Test
    void theClassesRunOnJava11() throws IOException {
        try (var file =
                new DataInputStream(
                        Files.newInputStream(
                                Path.of("target/classes/io/tamada/jdbc/SocketWatch.class")))) {
            file.skipNBytes(6);
            assertThat(file.readUnsignedShort()).isEqualTo(55);
        }
    }
}
