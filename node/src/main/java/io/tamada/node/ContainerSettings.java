package io.tamada.node;

import io.tamada.config.NewCluster;
import io.tamada.config.NodeDirectory;
import io.tamada.config.RotatedSecret;
import io.tamada.config.Secret;
import io.tamada.node.etcd.ClusterSecret.Signatures;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings that a node reads from its environment: the [NodeSettings], and the values for the
/// Patroni configuration file that the node generates.
///
/// @param name the member name, or null if the node generates one.
/// @param configuration the path of the generated configuration file.
/// @param sockets the directory of PostgreSQL's Unix socket.
/// @param hasData whether the data directory existed when the node was started.
/// @param initialBackup the values of the section `tamada.backup.initial`, some of which are
///     secret.
/// @param tls whether PostgreSQL and the REST API use the node's certificate.
/// @param clusterConfig overrides the initial dynamic configuration of a new cluster.
/// @param restore null unless a new cluster is restored from a backup.
record ContainerSettings(
        NodeSettings node,
        @Nullable String name,
        Logins logins,
        Path configuration,
        Path sockets,
        NewCluster cluster,
        boolean hasData,
        Map<String, Secret> initialBackup,
        FirstDatabase firstDatabase,
        boolean tls,
        Map<String, Object> clusterConfig,
        @Nullable InitialRestore restore) {

    NodeDirectory directory() {
        return new NodeDirectory(node.places().volume());
    }

    Signatures signatures() {
        return tls ? Signatures.P256 : Signatures.ED25519;
    }

    /// Returns the file that `tamada.secret_file` names.
    Path secretFile() {
        return node.places().volume().resolve("secret-store-secret");
    }

    /// The secret store gets a derived value, so that its file does not allow a reader to act as a
    /// node.
    void writeSecretFile() throws IOException {
        Secret secret = RotatedSecret.inEffect(node.places().data(), node.secret());
        boolean _ =
                DurableFiles.replace(secretFile(), secret.derived("secret store").reveal() + "\n");
    }

    record Logins(Secret superuser, Secret replication, String apiUser, Secret apiPassword) {}
}
