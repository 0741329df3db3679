package io.tamada.node;

import io.tamada.config.NewCluster;
import io.tamada.config.Secret;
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
record ContainerSettings(
        NodeSettings node,
        @Nullable String name,
        Logins logins,
        Path configuration,
        Path sockets,
        NewCluster cluster,
        boolean hasData,
        Map<String, Secret> initialBackup,
        FirstDatabase firstDatabase) {

    /// Returns the file that `tamada.secret_file` names.
    Path secretFile() {
        return node.places().volume().resolve("secret-store-secret");
    }

    record Logins(Secret superuser, Secret replication, String apiUser, Secret apiPassword) {}
}
