package io.tamada.features.topology.runtime;

import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.haproxy.ReadBalance;
import io.tamada.node.SupervisedHaproxy;
import io.tamada.platform.settings.SettingValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Runs the HAProxy that routes to the poolers. It has ports of its own, because the clients of the
/// other ports may depend on their sessions.
final class PooledRouting {

    private final int port;
    private final Path directory;

    private volatile @Nullable SupervisedHaproxy proxy;
    private volatile @Nullable String wrongPort;
    private boolean hasLookedForLeftover;

    /// @param node the settings of this node's file.
    PooledRouting(SettingValues node, Path directory) {
        this.port = TopologySettings.pooledPort(node);
        this.directory = directory;
    }

    void apply(SupervisedHaproxy direct, boolean isPooling, ReadBalance balance)
            throws IOException {
        boolean wanted = isPooling && port != 0;
        boolean mayBeRunning = !hasLookedForLeftover && Files.exists(directory);
        hasLookedForLeftover = true;
        SupervisedHaproxy current = proxy;
        if (current == null && wrongPort == null && (wanted || mayBeRunning)) {
            try {
                current = direct.forPoolers(port, Files.createDirectories(directory));
                current.adopt();
                proxy = current;
            } catch (IllegalArgumentException inUse) {
                wrongPort = inUse.getMessage();
            }
        }
        if (current != null) {
            current.setBalance(balance);
            current.setWanted(wanted);
        }
    }

    @Nullable SupervisedHaproxy proxy() {
        return proxy;
    }

    /// Returns zero unless the port leads to a pooler.
    int servingPort() {
        SupervisedHaproxy current = proxy;
        SupervisedHaproxy.ProxyTraffic traffic = current == null ? null : current.traffic();
        return traffic != null && traffic.primaries() > 0 ? port : 0;
    }

    @Nullable String problem() {
        SupervisedHaproxy current = proxy;
        return current == null ? wrongPort : current.problem();
    }

    void close(boolean stopsProxy) throws InterruptedException {
        SupervisedHaproxy current = proxy;
        if (current != null) {
            if (stopsProxy) {
                current.stop();
            }
            current.close();
            proxy = null;
        }
    }
}
