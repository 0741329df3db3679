package io.tamada.config;

import io.tamada.postgres.settings.InstanceSettings;
import java.nio.file.Path;

/// The directory in which a node with managed etcd stores its own state. It is next to the data
/// directory, so base backups do not copy it.
public record NodeDirectory(Path path) {

    public static NodeDirectory of(Path dataDirectory) {
        return new NodeDirectory(InstanceSettings.stateDirectoryOf(dataDirectory).resolve("node"));
    }

    /// An empty file that allows this node to bootstrap the cluster. The node removes it
    /// afterwards.
    public Path begin() {
        return path.resolve("begin");
    }

    /// The directory of the node's certificates.
    public Path tls() {
        return path.resolve("tls");
    }

    /// The CA certificate of the cluster.
    public Path caCertificate() {
        return tls().resolve("authority.pem");
    }

    /// Returns the file with the certificate that the node has issued to itself, and its key.
    public Path certificate() {
        return tls().resolve("node.pem");
    }

    /// The file with the current `etcd3` section, which is used if the configuration has none.
    public Path etcdSection() {
        return path.resolve("etcd3.yml");
    }
}
