package io.tamada.chaos.cluster;

import io.tamada.haproxy.HaproxyConfig;
import io.tamada.haproxy.ProxyMember;
import io.tamada.haproxy.ProxySettings;
import io.tamada.haproxy.ProxySlots;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// HAProxy with the configuration that `./tamada config haproxy` renders.
public final class TestProxy {

    private final Launched process;
    private final int writePort;
    private final int pooledPort;
    private final int statisticsPort;

    private TestProxy(Launched process, int writePort, int statisticsPort, int pooledPort) {
        this.pooledPort = pooledPort;
        this.statisticsPort = statisticsPort;
        this.process = process;
        this.writePort = writePort;
    }

    /// @param pooledPort zero for none.
    static TestProxy start(Path directory, List<TestNode> nodes, int pooledPort) {
        int writePort = FreePorts.next();
        int statisticsPort = FreePorts.next();
        Path config = directory.resolve("haproxy.cfg");
        try {
            Files.writeString(
                    config, render(directory, nodes, writePort, statisticsPort, pooledPort));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Launched process =
                Launched.start(
                        Launched.As.POSTGRES,
                        directory,
                        directory.resolve("haproxy.log"),
                        Map.of(),
                        List.of("/usr/sbin/haproxy", "-db", "-f", config.toString()));
        return new TestProxy(process, writePort, statisticsPort, pooledPort);
    }

    private static String render(
            Path directory,
            List<TestNode> nodes,
            int writePort,
            int statisticsPort,
            int pooledPort) {
        List<ProxyMember> members = new ArrayList<>();
        for (TestNode node : nodes) {
            members.add(
                    new ProxyMember(
                            node.name(),
                            "127.0.0.1",
                            node.postgresPort(),
                            node.restPort(),
                            node.poolerPort()));
        }
        ProxySettings settings =
                ProxySettings.defaults()
                        .withListen(
                                new ProxySettings.ProxyListen(
                                        "127.0.0.1", writePort, FreePorts.next(), statisticsPort))
                        .withPooledPort(pooledPort)
                        .withRuntimeSocket(directory.resolve("haproxy.sock"));
        return HaproxyConfig.render(settings, ProxySlots.of(members, members.size()));
    }

    public int writePort() {
        return writePort;
    }

    public int pooledPort() {
        return pooledPort;
    }

    void kill() {
        process.kill();
    }

    int statisticsPort() {
        return statisticsPort;
    }
}
