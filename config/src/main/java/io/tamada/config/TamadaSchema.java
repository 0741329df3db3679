package io.tamada.config;

import io.tamada.core.fencing.FencingStatus.FencingMode;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingCatalog;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingType;
import java.util.List;

/// Declares the built-in settings of the section `tamada`, which Patroni does not have.
final class TamadaSchema {

    static final SettingCatalog CATALOG = new SettingCatalog(SettingScope.NODE);

    static final SettingDefinition<FencingMode> GUARD =
            CATALOG.declare("tamada.guard", SettingType.choice(FencingMode.class))
                    .withDefault(FencingMode.AUTOMATIC)
                    .needsRestart()
                    .variable("TAMADA_GUARD")
                    .describedAs(
                            """
                            Controls [the guard](../concepts/fencing.md), a separate process that
                            stops the primary if the agent fails. With `automatic`, the member
                            continues if the guard cannot run. With `required`, it cannot be the
                            leader without the guard.
                            """);

    static final SettingDefinition<Boolean> WITNESS =
            CATALOG.declare("tamada.witness", SettingType.BOOLEAN)
                    .withDefault(false)
                    .needsRestart()
                    .variable("TAMADA_WITNESS")
                    .describedAs(
                            "Makes this node a [witness](../how-to/witness.md), which votes in the managed etcd and runs no PostgreSQL. Its data directory must be empty.");

    static final SettingDefinition<String> NODE_SECRET =
            CATALOG.declare("tamada.node.secret", SettingType.TEXT)
                    .secret()
                    .needsRestart()
                    .describedAs(
                            """
                            Specifies the cluster secret, which proves that a node belongs to the
                            cluster. It must have at least 16 characters and be the same on every
                            node. It is required if the mapping
                            [`tamada.node`](../how-to/configure.md) is present.
                            """);

    static final SettingDefinition<String> NODE_CA_NAME =
            CATALOG.declare("tamada.node.ca_name", SettingType.NAME)
                    .needsRestart()
                    .describedAs(
                            """
                            Specifies the cluster name from which, together with the secret, the CA
                            is derived. The default is `scope`. A
                            [follower](../how-to/dedicated-clusters.md#follow-a-cluster) uses it to share the CA of
                            its source. It must be the same on every node.
                            """);

    static final SettingDefinition<List<String>> NODE_HOSTS =
            CATALOG.declare("tamada.node.hosts", SettingType.TEXT_LIST)
                    .withDefault(List.of())
                    .needsRestart()
                    .describedAs(
                            """
                            Lists the hosts of other nodes, without ports. One voting member of etcd
                            is sufficient, and it is needed only until this node has joined.
                            """);

    static final SettingDefinition<Boolean> NODE_VOTE =
            CATALOG.declare("tamada.node.vote", SettingType.BOOLEAN)
                    .withDefault(true)
                    .needsRestart()
                    .describedAs("Specifies whether this node may run a member of etcd.");

    static final SettingDefinition<Integer> ETCD_CLIENT_PORT =
            CATALOG.declare("tamada.node.etcd_client_port", SettingType.integer(1, 65_535))
                    .withDefault(2379)
                    .needsRestart()
                    .describedAs("Specifies the client port of the managed etcd.");

    static final SettingDefinition<Integer> ETCD_PEER_PORT =
            CATALOG.declare("tamada.node.etcd_peer_port", SettingType.integer(1, 65_535))
                    .withDefault(2380)
                    .needsRestart()
                    .describedAs("Specifies the peer port of the managed etcd.");

    static final SettingDefinition<Integer> POOLER_PORT =
            CATALOG.declare("tamada.pooler.port", SettingType.integer(1, 65_534))
                    .withDefault(NodePoolerSettings.DEFAULT_PORT)
                    .needsRestart()
                    .describedAs(
                            """
                            Specifies the port of this node's read-write
                            [pooler](../how-to/pooling.md). The read-only pooler listens on the next
                            port.
                            """);

    static final SettingDefinition<Boolean> PLAIN_HEALTH_CHECKS =
            CATALOG.declare("tamada.plain_health_checks", SettingType.BOOLEAN)
                    .withDerivedDefault("`true` with `tamada.node`, otherwise `false`")
                    .needsRestart()
                    .describedAs(
                            """
                            Specifies whether a REST API that uses TLS also answers health checks
                            without TLS, which costs much less CPU time. It has no effect if
                            `restapi.verify_client` is `required`.
                            """);

    static final SettingDefinition<String> TUNING_MEMORY =
            CATALOG.declare("tamada.tuning.memory", ClusterSettings.NODE_MEMORY)
                    .withDerivedDefault("measured")
                    .variable("TAMADA_TUNING_MEMORY")
                    .describedAs(
                            """
                            Specifies the memory for which this member is [tuned](../how-to/tuning.md), including
                            its agent, etcd and poolers. Set it if other programs share the machine. A lower limit
                            of the machine, the cgroup or the dynamic configuration takes precedence.
                            """);

    private TamadaSchema() {}
}
