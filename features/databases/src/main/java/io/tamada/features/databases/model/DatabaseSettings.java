package io.tamada.features.databases.model;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The settings of this feature that are in effect.
///
/// @param clientAddress empty if applications connect to the nodes.
public record DatabaseSettings(
        List<DatabaseRequest> declared, List<HostPort> clientAddress, List<HostPort> readAddress) {

    private static final int DEFAULT_PORT = 5432;

    private static final SettingType<List<String>> ADDRESSES =
            SettingType.checkedNames(
                    "list of host:port",
                    "a host with an optional port, such as db.example.com:5432",
                    text -> !text.startsWith("*") && HostPort.parse(text, DEFAULT_PORT) != null);

    public static final SettingDefinition<List<String>> DATABASES =
            SettingDefinition.cluster(
                            "tamada.databases",
                            SettingType.jsonList(
                                    "list of databases",
                                    "a database name, or a mapping with name and optionally owner and extensions; a name has "
                                            + NameRule.EXPECTED,
                                    item -> DatabaseRequest.declared(item) != null))
                    .protect()
                    .describedAs(
                            "Lists [databases that the leader creates or adopts](../how-to/databases.md#declare-databases). An item is a name, or a mapping with `name`, `owner` and `extensions`. Removing an item drops nothing.");

    public static final SettingDefinition<List<String>> CLIENT_ADDRESS =
            SettingDefinition.cluster("tamada.client_address", ADDRESSES)
                    .withDerivedDefault("all nodes")
                    .protect()
                    .describedAs(
                            "Names the proxy or public name that routes applications to the primary. [The URLs of `tamada db`](../how-to/databases.md#which-hosts-the-url-names) use it. The default port is 5432.");

    public static final SettingDefinition<List<String>> READ_ADDRESS =
            SettingDefinition.cluster("tamada.client_read_address", ADDRESSES)
                    .withDerivedDefault("`tamada.client_address`")
                    .protect()
                    .describedAs(
                            "Names the proxy that routes applications to the standbys. The read-only URLs of `tamada db` use it. The default port is 5432.");

    public static DatabaseSettings of(ClusterConfig config) {
        SettingValues values = ClusterConfigCodec.values(config);
        return new DatabaseSettings(
                parse(values, DATABASES, DatabaseRequest::declared),
                parse(values, CLIENT_ADDRESS, text -> HostPort.parse(text, DEFAULT_PORT)),
                parse(values, READ_ADDRESS, text -> HostPort.parse(text, DEFAULT_PORT)));
    }

    public boolean declares(String database) {
        return declared.stream().anyMatch(it -> it.name().equals(database));
    }

    private static <T> List<T> parse(
            SettingValues values,
            SettingDefinition<List<String>> setting,
            Function<String, @Nullable T> parser) {
        List<String> texts = values.find(setting);
        return texts == null
                ? List.of()
                : texts.stream()
                        .<T>map(text -> Objects.requireNonNull(parser.apply(text)))
                        .toList();
    }
}
