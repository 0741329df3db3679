package io.tamada.node;

import io.tamada.config.NewCluster;
import io.tamada.config.Secret;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The settings that a node reads from its environment: the [NodeSettings], and the values for the
/// Patroni configuration file that the node generates.
///
/// @param name the member name, or null if the node generates one.
/// @param configuration the path of the generated configuration file.
/// @param sockets the directory of PostgreSQL's Unix socket.
record ContainerSettings(
        NodeSettings node,
        @Nullable String name,
        Logins logins,
        Path configuration,
        Path sockets,
        NewCluster cluster) {

    record Logins(Secret superuser, Secret replication, String apiUser, Secret apiPassword) {}
}
