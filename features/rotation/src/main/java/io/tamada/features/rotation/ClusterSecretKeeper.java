package io.tamada.features.rotation;

import io.tamada.command.DcsOptions;
import io.tamada.config.AgentSettings;
import io.tamada.config.RotatedSecret;
import io.tamada.config.Secret;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.SecretStores;
import io.tamada.node.EtcdTrust;
import io.tamada.node.EtcdTrust.TrustState;
import io.tamada.node.NodeSecret;
import io.tamada.node.etcd.NodeCertificates;
import io.tamada.platform.http.ServedCertificate;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes this node follow a rotation of the cluster secret, and reports how far it has come.
class ClusterSecretKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSecretKeeper.class);
    private static final String SECRET_NAME = "cluster-secret";

    /// @param nodes the nodes of the managed etcd, including those that are down.
    record LocalSecret(Secret current, @Nullable RotatedSecret rotated, List<String> nodes) {}

    /// The result of the latest pass.
    private record KeeperProgress(
            long generation, @Nullable TrustState etcd, @Nullable String problem) {}

    private final FeatureContext context;
    private @Nullable RotatedSecret applied;
    private volatile KeeperProgress progress = new KeeperProgress(0, null, null);

    ClusterSecretKeeper(FeatureContext context) {
        this.context = context;
    }

    /// Returns null if this member has no cluster secret.
    @Nullable LocalSecret local() {
        NodeSecret secret = context.clusterSecret();
        if (secret == null) {
            return null;
        }
        EtcdTrust etcd = secret.etcd();
        return new LocalSecret(
                secret.current(), secret.rotated(), etcd == null ? List.of() : etcd.nodeNames());
    }

    @Nullable SecretEntry read() throws SecretStoreException {
        String text = SecretStores.ofAgent(context).get(SECRET_NAME);
        return text == null ? null : ApiJson.convert(ApiJson.parse(text), SecretEntry.class);
    }

    void store(SecretEntry entry) throws SecretStoreException {
        SecretStores.ofAgent(context).put(SECRET_NAME, ApiJson.text(entry));
    }

    /// Removes the entry, and replaces the data key that has encrypted it.
    void complete() throws SecretStoreException {
        SecretStores.ofAgent(context).replaceDataKey(SECRET_NAME);
    }

    /// Returns false if the pass has failed, and should be repeated.
    boolean synchronize() throws InterruptedException {
        NodeSecret secret = context.clusterSecret();
        if (secret == null) {
            return true;
        }
        try {
            progress = follow(secret, read());
            return true;
        } catch (SecretStoreException | IOException failure) {
            progress = new KeeperProgress(progress.generation(), null, failure.getMessage());
            return false;
        }
    }

    private KeeperProgress follow(NodeSecret secret, @Nullable SecretEntry entry)
            throws IOException, InterruptedException {
        RotatedSecret copy =
                entry == null ? null : entry.copyFor(secret.rotated(), secret.configured());
        RotatedSecret wanted = copy == null ? secret.rotated() : copy;
        if (wanted == null || (entry == null && wanted.other() == null)) {
            return new KeeperProgress(wanted == null ? 0 : wanted.generation(), null, null);
        }
        if (!wanted.equals(applied)) {
            secret.apply(wanted);
            applied = wanted;
            if (copy != null) {
                LOG.info(
                        "The rotation of the cluster secret is in the phase {}",
                        copy.phase().label());
            }
        }
        HostPort late =
                progress.generation() == wanted.generation() ? null : outdatedServer(secret);
        if (late != null) {
            return new KeeperProgress(
                    progress.generation(),
                    null,
                    "The server at %s has not loaded its new certificate yet.".formatted(late));
        }
        EtcdTrust etcd = secret.etcd();
        if (etcd != null
                && entry != null
                && context.settings().name().value().equals(entry.restarts())) {
            etcd.restartIfOutdated();
        }
        return new KeeperProgress(
                wanted.generation(), etcd == null ? TrustState.NONE : etcd.state(), null);
    }

    /// Returns a server of this node that has not loaded the present files. Every phase comes with
    /// a new certificate, so the certificate also shows whether a server has loaded the CA file.
    private @Nullable HostPort outdatedServer(NodeSecret secret) {
        AgentSettings settings = context.settings();
        HostPort postgres = settings.postgresql().connectAddress();
        List<HostPort> servers = new ArrayList<>(List.of(postgres));
        Snapshot snapshot = context.snapshot();
        if (snapshot == null || snapshot.config().pooling().enabled()) {
            int port = settings.tamada().pooler().port();
            servers.add(new HostPort(postgres.host(), port));
            servers.add(new HostPort(postgres.host(), port + 1));
        }
        HostPort api = settings.rest().connectAddress();
        if (settings.rest().tls() != null) {
            servers.add(api);
        }
        for (HostPort server : servers) {
            try {
                List<X509Certificate> chain = ServedCertificate.chain(server, !server.equals(api));
                if (!chain.isEmpty() && secret.certificates().isOutdated(chain.getFirst())) {
                    return server;
                }
            } catch (IOException _) {
                // A server that is not running reads the files when it starts.
            }
        }
        return null;
    }

    ClusterSecretStatus status() {
        NodeSecret secret = context.clusterSecret();
        RotatedSecret rotated = secret == null ? null : secret.rotated();
        KeeperProgress now = progress;
        TrustState etcd = now.etcd();
        return new ClusterSecretStatus(
                secret != null,
                now.generation(),
                rotated == null ? null : rotated.phase().label(),
                etcd == null ? null : etcd.label(),
                secret == null || rotated == null ? null : outdatedCaFile(secret),
                now.problem());
    }

    /// Only root can replace the copy that `tamada setup` has written for local clients.
    private static @Nullable String outdatedCaFile(NodeSecret secret) {
        Path file = secret.configFile();
        Path copy = file == null ? null : DcsOptions.caCertificateOf(file.toAbsolutePath());
        if (copy == null || !Files.isReadable(copy)) {
            return null;
        }
        List<String> trusted = NodeCertificates.caKeysIn(secret.certificates().caCertificate());
        return Set.copyOf(NodeCertificates.caKeysIn(copy)).equals(Set.copyOf(trusted))
                ? null
                : copy.toString();
    }

    void check(Diagnosis diagnosis) {
        NodeSecret secret = context.clusterSecret();
        RotatedSecret rotated = secret == null ? null : secret.rotated();
        if (rotated != null && rotated.other() != null) {
            diagnosis.warn(
                    "cluster secret",
                    "a rotation has not been finished, so the previous secret is still valid",
                    "give clients the output of tamada access ca-certificate, and run tamada rotate secret --finish");
        }
        String file = status().outdatedCaFile();
        if (file != null) {
            diagnosis.warn(
                    "cluster secret",
                    file
                            + (rotated != null && rotated.other() != null
                                    ? " does not contain both CA certificates"
                                    : " still contains a CA certificate that is no longer in use, or lacks the present one"),
                    "run tamada access ca-certificate --publish on this node");
        }
    }
}
