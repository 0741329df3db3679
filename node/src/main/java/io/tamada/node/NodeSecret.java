package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.config.NodeDirectory;
import io.tamada.config.RotatedSecret;
import io.tamada.config.Secret;
import io.tamada.config.TamadaSettings;
import io.tamada.node.etcd.ClusterSecret;
import io.tamada.node.etcd.ClusterSecret.Signatures;
import io.tamada.node.etcd.NodeCertificates;
import io.tamada.platform.os.PosixKill;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// The cluster secret of a running node. When the secret is rotated, this class updates everything
/// that is derived from it.
public final class NodeSecret {

    /// Updates a value that is derived from the secret.
    interface SecretListener {
        void update() throws IOException;
    }

    private final Secret configured;
    private final Path dataDirectory;
    private final @Nullable Path configFile;
    private final NodeCertificates certificates;
    private final List<SecretListener> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable RotatedSecret rotated;
    private volatile @Nullable EtcdTrust etcd;

    /// @param configFile null if the node is configured by environment variables.
    NodeSecret(
            NodeSettings settings,
            String caName,
            Signatures signatures,
            @Nullable Path configFile) {
        this.configured = settings.secret();
        this.dataDirectory = settings.places().data();
        this.configFile = configFile;
        this.rotated = RotatedSecret.read(dataDirectory, configured);
        this.certificates =
                new NodeCertificates(
                        new NodeDirectory(settings.places().volume()).tls(),
                        new ClusterSecret(configured.reveal(), caName, signatures),
                        InstantSource.system());
        RotatedSecret stored = rotated;
        if (stored != null) {
            certificates.replaceSecrets(texts(stored));
        }
    }

    /// Returns the secret that the local node uses, for a command on its machine or in its
    /// container. Returns null if the member has no cluster secret.
    public static @Nullable Secret inEffect(AgentSettings agent, Map<String, String> environment) {
        TamadaSettings.Node node = agent.tamada().node();
        if (node != null) {
            return RotatedSecret.inEffect(agent, node);
        }
        return NodeEnvironment.read(environment)
                        instanceof NodeEnvironment.EnvironmentResult.Loaded(var container)
                ? RotatedSecret.inEffect(
                        container.node().places().data(), container.node().secret())
                : null;
    }

    /// Makes the agent and PostgreSQL read their files again. The agent must have installed its
    /// handler for SIGHUP.
    public static void reloadAgent() {
        PosixKill.SignalResult _ =
                PosixKill.signal(ProcessHandle.current().pid(), PosixKill.SIGHUP);
    }

    private static List<String> texts(RotatedSecret secret) {
        return secret.trusted().stream().map(Secret::reveal).toList();
    }

    /// Returns the secret in the configuration file or in the environment.
    public Secret configured() {
        return configured;
    }

    public Secret current() {
        RotatedSecret now = rotated;
        return now == null ? configured : now.current();
    }

    /// Returns null if the node uses the configured secret, and has never taken part in a rotation.
    public @Nullable RotatedSecret rotated() {
        return rotated;
    }

    public NodeCertificates certificates() {
        return certificates;
    }

    public @Nullable Path configFile() {
        return configFile;
    }

    /// Returns null if the cluster has an external etcd.
    public @Nullable EtcdTrust etcd() {
        return etcd;
    }

    void attach(EtcdTrust managed) {
        etcd = managed;
    }

    void onChange(SecretListener listener) {
        listeners.add(listener);
    }

    /// Stores the secret first, so that a node that crashes continues with it. The call can be
    /// repeated after a failure.
    public synchronized void apply(RotatedSecret next) throws IOException, InterruptedException {
        next.write(dataDirectory);
        rotated = next;
        certificates.replaceSecrets(texts(next));
        if (certificates.renewExisting()) {
            reloadAgent();
        }
        for (SecretListener listener : listeners) {
            listener.update();
        }
    }
}
