package io.tamada.features.pooler;

import static io.tamada.features.api.AgentFixtures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterPoolingSettings;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The test occupies both ports of the poolers, so no PgBouncer is started. The first port is also
/// the address of every member's server, which never responds.
class NodePoolersTest {

    private static final PoolerAccess WRITE = PoolerAccess.READ_WRITE;
    private static final PoolerAccess READ = PoolerAccess.READ_ONLY;

    private final List<ServerSocket> sockets = adjacentPorts();
    private final int port = sockets.getFirst().getLocalPort();
    private final FakeNode node;
    private final NodePoolers poolers;

    NodePoolersTest(@TempDir Path directory) throws IOException {
        node = new FakeNode(directory, port);
        poolers = node.poolers();
        node.install("1.24.1");
        node.startServer(true);
        for (String name : List.of("a", "b", "c")) {
            node.scene.change(
                    name,
                    member -> member.withConnUrl("postgres://127.0.0.1:" + port + "/postgres"));
        }
    }

    private static List<ServerSocket> adjacentPorts() throws IOException {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        for (int attempt = 0; attempt < 100; attempt++) {
            ServerSocket first = new ServerSocket(0, 50, loopback);
            try {
                return List.of(first, new ServerSocket(first.getLocalPort() + 1, 50, loopback));
            } catch (BindException inUse) {
                first.close();
            }
        }
        throw new IOException("no two adjacent ports are free");
    }

    @AfterEach
    void stop() throws Exception {
        poolers.stop();
        for (ServerSocket socket : sockets) {
            socket.close();
        }
    }

    private void cycle(ClusterPoolingSettings pooling) {
        node.pooling(pooling);
        poolers.observed(node.scene.snapshot());
    }

    private void awaitStatus(PoolerAccess access, Predicate<PoolStatus> condition)
            throws InterruptedException {
        await(
                "a status of the " + access.label() + " pooler",
                () -> condition.test(poolers.status(access)));
    }

    @Test
    void thePoolersAreOffAndUseAdjacentPorts() {
        assertThat(node.healthChecks.areSettled()).isFalse();
        cycle(ClusterPoolingSettings.OFF);
        assertThat(poolers.status(WRITE))
                .isEqualTo(PoolStatus.without(PoolStatus.PoolState.OFF, port, ""));
        assertThat(poolers.status(READ))
                .isEqualTo(PoolStatus.without(PoolStatus.PoolState.OFF, port + 1, ""));
        assertThat(node.healthChecks.areSettled()).isTrue();
    }

    @Test
    void writersFollowTheLeaderAndReadersUseTheLocalStandby() throws InterruptedException {
        cycle(Fixtures.SETTINGS);
        awaitStatus(WRITE, status -> status.target().equals("a"));
        awaitStatus(READ, status -> status.target().equals("b"));
        assertThat(poolers.pointingAt("a")).extracting(PgBouncer::port).containsExactly(port);
        assertThat(poolers.pointingAt("b")).extracting(PgBouncer::port).containsExactly(port + 1);
        await("settled health checks", node.healthChecks::areSettled);

        node.scene.elect("c");
        cycle(Fixtures.SETTINGS);
        awaitStatus(WRITE, status -> status.target().equals("c"));
        assertThat(poolers.pointingAt("a")).isEmpty();
        await(
                "the new target",
                () -> node.healthChecks.get("/pooler").json().contains("\"target\":\"c\""));
    }

    @Test
    void aFailedStartIsReportedUntilPoolingIsDisabled() throws InterruptedException {
        cycle(Fixtures.SETTINGS);
        awaitStatus(WRITE, status -> status.trouble().contains("port " + port + " is not free"));
        assertThat(poolers.status(WRITE).state()).isEqualTo(PoolStatus.PoolState.FAILING);
        PgBouncer bouncer = poolers.pointingAt("a").getFirst();
        assertThat(bouncer.supervisor().isWanted()).isTrue();

        cycle(ClusterPoolingSettings.OFF);
        awaitStatus(WRITE, status -> status.state() == PoolStatus.PoolState.OFF);
        assertThat(bouncer.supervisor().isWanted()).isFalse();
    }

    @Test
    void thePoolersRecoverFromAFailedSetupAndFromUnwritableFiles() throws Exception {
        Path obstacle = node.server().settings().stateDirectory().resolve("pooler/read-write");
        Files.createDirectories(Objects.requireNonNull(obstacle.getParent()));
        Files.createFile(obstacle);
        node.failure = "too many clients";
        cycle(Fixtures.SETTINGS);
        awaitStatus(WRITE, status -> status.trouble().contains("too many clients"));

        node.failure = null;
        cycle(Fixtures.SETTINGS);
        awaitStatus(WRITE, status -> status.trouble().contains(obstacle.toString()));
        awaitStatus(READ, status -> status.target().equals("b"));

        Files.delete(obstacle);
        awaitStatus(WRITE, status -> status.target().equals("a"));
    }

    @Test
    void stopShutsDownBothPoolers() throws InterruptedException {
        cycle(Fixtures.SETTINGS);
        awaitStatus(WRITE, status -> status.target().equals("a"));
        awaitStatus(READ, status -> status.target().equals("b"));

        poolers.stop();

        assertThat(poolers.pointingAt("a").getFirst().supervisor().hasStopped()).isTrue();
        assertThat(poolers.pointingAt("b").getFirst().supervisor().hasStopped()).isTrue();
    }
}
