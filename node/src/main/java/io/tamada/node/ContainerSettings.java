package io.tamada.node;

import io.tamada.config.NewCluster;
import io.tamada.config.Secret;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// What a node is told by its environment: besides what every node knows, what the Patroni file
/// gets that it writes.
///
/// @param name of this member; null where the node makes one of its own.
/// @param configuration the Patroni file.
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
