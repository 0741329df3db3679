package io.tamada.features.topology.plan;

import io.tamada.haproxy.ReadBalance;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Declares the settings of this feature.
public final class TopologySettings {

    public static final SettingDefinition<List<String>> ROUTING_NODES =
            SettingDefinition.cluster("tamada.routing.nodes", SettingType.TEXT_LIST)
                    .withDerivedDefault("all nodes")
                    .describedAs("Lists the nodes that run HAProxy.");

    public static final SettingDefinition<ReadBalance> BALANCE =
            SettingDefinition.cluster(
                            "tamada.routing.load_balancing", SettingType.choice(ReadBalance.class))
                    .withDefault(ReadBalance.SOURCE)
                    .describedAs(
                            """
                            Specifies how HAProxy distributes connections over the standbys. Only with
                            `source` does a request to cancel a query reach the right standby. A change
                            restarts HAProxy, which closes its sessions.
                            """);

    private static final int USUAL_WRITE_PORT = 5000;

    /// The ports right after the usual ones are a likely choice for a second cluster.
    private static final int USUAL_POOLED_PORT = 5032;

    public static final SettingDefinition<Integer> WRITE_PORT =
            port(
                    "write_port",
                    USUAL_WRITE_PORT,
                    "Sets the port that HAProxy routes to the primary.");

    public static final SettingDefinition<Integer> READ_PORT =
            port("read_port", 5001, "Sets the port that HAProxy routes to the standbys.");

    public static final SettingDefinition<Integer> POOLED_PORT =
            SettingDefinition.node("tamada.routing.pooled_port", SettingType.integer(1, 65_534))
                    .needsRestart()
                    .describedAs(
                            """
                            Sets the port that HAProxy routes to the read-write poolers while pooling is on.
                            The next port leads to the read-only poolers. The default is 5032 if `write_port`
                            has its default, and otherwise there are no such ports.
                            """);

    public static final SettingDefinition<Integer> STATISTICS_PORT =
            port("statistics_port", 8404, "Sets the port of HAProxy's statistics page.");

    public static final SettingDefinition<String> PREFERRED_NODE =
            SettingDefinition.cluster("tamada.failback.node", SettingType.NAME)
                    .describedAs(
                            """
                            Names the member to which the leader [switches over
                            automatically](../how-to/grow-and-shrink.md#automatic-failback). By default,
                            there is no automatic failback.
                            """);

    public static final SettingDefinition<Duration> HOLD_DOWN =
            SettingDefinition.cluster("tamada.failback.hold_down", SettingType.POSITIVE_DURATION)
                    .withDefault(Duration.ofMinutes(10))
                    .describedAs(
                            """
                            Sets how long the preferred member must stream from the present leader
                            without interruption before a failback.
                            """);

    public static final SettingDefinition<String> POOLING_END =
            SettingDefinition.cluster(
                            "tamada.pooling.remove_at",
                            SettingType.checkedText(
                                    "ISO 8601 time with a zone",
                                    "a time such as 2027-01-31T14:30:00Z",
                                    TopologySettings::isTime))
                    .describedAs(
                            """
                            Specifies when the leader turns pooling off. `tamada shrink` writes this
                            setting.
                            """);

    public static final SettingDefinition<Duration> PROGRESS_TIMEOUT =
            SettingDefinition.cluster(
                            "tamada.topology.progress_timeout", SettingType.POSITIVE_DURATION)
                    .withDefault(Duration.ofMinutes(30))
                    .describedAs(
                            """
                            Sets how long a step of an expansion may make no progress before the
                            expansion is rolled back.
                            """);

    public static final SettingDefinition<Boolean> GRAPHQL =
            SettingDefinition.cluster("tamada.topology.graphql", SettingType.BOOLEAN)
                    .withDefault(false)
                    .describedAs("Enables the [GraphQL endpoint](topology-api.md#graphql).");

    public static final SettingDefinition<String> PROVISIONER =
            SettingDefinition.node("tamada.provisioner", SettingType.TEXT)
                    .variable("TAMADA_PROVISIONER")
                    .describedAs(
                            """
                            Specifies a [command that creates and removes
                            nodes](../how-to/grow-and-shrink.md#create-nodes-with-a-provisioner) for `tamada expand` and `tamada shrink`.
                            """);

    static final SettingDefinition<String> CURRENCY =
            SettingDefinition.cluster("tamada.prices.currency", SettingType.NAME)
                    .withDefault("USD")
                    .describedAs("Names the currency of the prices in a plan.");

    static final SettingDefinition<String> NODE_PRICE = price("node", "one PostgreSQL node");
    static final SettingDefinition<String> WITNESS_PRICE = price("witness", "one witness");
    static final SettingDefinition<String> ETCD_PRICE = price("etcd", "one voting etcd member");
    static final SettingDefinition<String> POOLER_PRICE = price("pooler", "PgBouncer on one node");
    static final SettingDefinition<String> PROXY_PRICE = price("proxy", "HAProxy on one node");
    static final SettingDefinition<String> STORAGE_PRICE =
            price("gigabyte", "one gigabyte of data on one node");

    public static final List<SettingDefinition<?>> ALL =
            List.of(
                    ROUTING_NODES,
                    BALANCE,
                    WRITE_PORT,
                    READ_PORT,
                    POOLED_PORT,
                    STATISTICS_PORT,
                    PREFERRED_NODE,
                    HOLD_DOWN,
                    POOLING_END,
                    PROGRESS_TIMEOUT,
                    GRAPHQL,
                    PROVISIONER,
                    CURRENCY,
                    NODE_PRICE,
                    WITNESS_PRICE,
                    ETCD_PRICE,
                    POOLER_PRICE,
                    PROXY_PRICE,
                    STORAGE_PRICE);

    private TopologySettings() {}

    /// Whether the dynamic configuration asks this node to run HAProxy.
    public static boolean runsProxy(SettingValues values, String node) {
        List<String> nodes = values.find(ROUTING_NODES);
        return runsProxyEverywhere(values)
                || (values.get(ClusterSettings.ROUTING_ENABLED)
                        && nodes != null
                        && nodes.contains(node));
    }

    /// Whether the dynamic configuration asks every node to run HAProxy, including future ones.
    public static boolean runsProxyEverywhere(SettingValues values) {
        List<String> nodes = values.find(ROUTING_NODES);
        return values.get(ClusterSettings.ROUTING_ENABLED) && (nodes == null || nodes.isEmpty());
    }

    /// Returns zero if the node has no such port. Only one cluster on a machine can have the usual
    /// ports, so no two share this one.
    public static int pooledPort(SettingValues node) {
        return Objects.requireNonNullElse(
                node.find(POOLED_PORT),
                node.get(WRITE_PORT) == USUAL_WRITE_PORT ? USUAL_POOLED_PORT : 0);
    }

    /// Returns the end of the poolers' grace period, or null if none has begun.
    public static @Nullable Instant poolingEnd(SettingValues values) {
        String time = values.find(POOLING_END);
        return time == null ? null : Instant.parse(time);
    }

    private static boolean isTime(String text) {
        try {
            var _ = Instant.parse(text);
            return true;
        } catch (DateTimeParseException _) {
            return false;
        }
    }

    private static SettingDefinition<Integer> port(String name, int usual, String description) {
        return SettingDefinition.node("tamada.routing." + name, SettingType.integer(1, 65_535))
                .withDefault(usual)
                .needsRestart()
                .describedAs(description);
    }

    private static SettingDefinition<String> price(String name, String item) {
        return SettingDefinition.cluster(
                        "tamada.prices." + name,
                        SettingType.checkedText(
                                "number",
                                "a price such as 12.50",
                                text -> text.matches("[0-9]{1,9}(\\.[0-9]{1,6})?")))
                .describedAs("Sets the monthly price of " + item + ".");
    }
}
