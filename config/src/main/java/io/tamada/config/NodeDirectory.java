package io.tamada.config;

import io.tamada.postgres.settings.PostgresSettings;
import java.nio.file.Path;

/// What a whole node keeps of itself beside its data directory, where no base backup copies it.
public record NodeDirectory(Path path) {

    public static NodeDirectory of(Path dataDirectory) {
        return new NodeDirectory(PostgresSettings.beside(dataDirectory).resolve("node"));
    }

    /// An empty file that lets this node begin the cluster. The node removes it once it has.
    public Path begin() {
        return path.resolve("begin");
    }

    /// Where the node's certificates are.
    public Path tls() {
        return path.resolve("tls");
    }

    /// The CA certificate of the cluster.
    public Path authority() {
        return tls().resolve("authority.pem");
    }

    /// The section `etcd3` as it is now, for files that have none.
    public Path etcdSection() {
        return path.resolve("etcd3.yml");
    }
}
