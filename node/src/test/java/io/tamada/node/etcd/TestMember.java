package io.tamada.node.etcd;

import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.platform.os.FreePorts;
import io.tamada.platform.supervision.SupervisedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

/// A node on this machine that has an etcd, with certificates, and a connection that follows what
/// the test says.
final class TestMember implements AutoCloseable {

    final NodeId id;
    final Path directory;
    final NodeAddress address;
    final NodeCertificates certificates;
    final EtcdConnection connection;
    private final LocalEtcdSettings settings;
    private volatile List<String> endpoints;
    SupervisedEtcd etcd;

    TestMember(Path home, String digit, String secret) throws IOException, InterruptedException {
        id = new NodeId(digit.repeat(32));
        directory = Files.createDirectories(home.resolve(digit));
        address = new NodeAddress("127.0.0.1", 1, 1, FreePorts.next(), FreePorts.next());
        certificates =
                new NodeCertificates(
                        directory.resolve("tls"),
                        new ClusterSecret(secret, "test"),
                        InstantSource.system());
        boolean _ = certificates.renew(List.of());
        endpoints = List.of(clientUrl());
        connection =
                EtcdConnection.open(
                        new EtcdClientSettings(
                                List.of(),
                                EtcdClientSettings.EtcdProtocol.HTTPS,
                                null,
                                null,
                                certificates.caCertificate(),
                                certificates.identity(),
                                certificates.identity()));
        connection.follow(() -> endpoints);
        settings =
                new LocalEtcdSettings(
                        directory.resolve("etcd"),
                        id,
                        "test",
                        Duration.ofMillis(100),
                        Duration.ofSeconds(1),
                        true);
        etcd = new SupervisedEtcd(settings, certificates, connection.cluster()).start();
    }

    void asks(TestMember... others) {
        endpoints = List.of(others).stream().map(TestMember::clientUrl).toList();
    }

    String clientUrl() {
        return "https://127.0.0.1:" + address.etcdClientPort();
    }

    String peerUrl() {
        return "https://127.0.0.1:" + address.etcdPeerPort();
    }

    /// As when the agent dies and another one begins.
    void agentDiesAndComesBack() throws IOException {
        etcd.close();
        etcd = new SupervisedEtcd(settings, certificates, connection.cluster()).start();
    }

    long pid() throws IOException {
        try (SupervisedProcess process = SupervisedProcess.find(etcd)) {
            return process == null ? 0 : process.pid();
        }
    }

    @Override
    public void close() {
        try {
            if (!etcd.stopWithTimeout(Duration.ofSeconds(40))) {
                throw new IllegalStateException("etcd runs on: " + pid());
            }
        } catch (IOException failure) {
            throw new IllegalStateException(failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            etcd.close();
            connection.close();
        }
    }
}
