package io.tamada.features.api.link;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What the dynamic configuration of a cluster says about a changeover.
///
/// @param source the cluster that this one replaces; null unless that changeover is running or
///     awaits its confirmation.
/// @param target the new cluster; null unless a changeover is running or awaits its confirmation.
/// @param servers the servers of the new cluster, its primary first. The list is empty until the
///     applications are shut out of the old cluster.
public record ChangeoverSettings(
        @Nullable String source, @Nullable String target, List<HostPort> servers) {

    private static final int DEFAULT_PORT = 5432;

    public static final SettingDefinition<String> SOURCE =
            SettingDefinition.cluster("tamada.changeover.source", SettingType.NAME)
                    .protect()
                    .describedAs(
                            "Names the cluster that this one replaces in a [changeover](../how-to/major-upgrade.md#upgrade-by-changeover). Only `tamada upgrade` should change this setting.");

    public static final SettingDefinition<String> TARGET =
            SettingDefinition.cluster("tamada.changeover.target", SettingType.NAME)
                    .protect()
                    .describedAs(
                            "Names the new cluster of a [changeover](../how-to/major-upgrade.md#upgrade-by-changeover). While it is set, `tamada db` changes nothing in this cluster. Only `tamada upgrade` should change this setting.");

    public static final SettingDefinition<List<String>> SERVERS =
            SettingDefinition.cluster(
                            "tamada.changeover.servers",
                            SettingType.checkedNames(
                                    "list of host:port",
                                    "a host and a port, such as db1:20000",
                                    text ->
                                            !text.startsWith("*")
                                                    && HostPort.parse(text, DEFAULT_PORT) != null))
                    .protect()
                    .describedAs(
                            "Lists the servers of the new cluster of a [changeover](../how-to/major-upgrade.md#upgrade-by-changeover). The poolers route writers to the primary among them, and readers to a standby. Only `tamada upgrade` should change this setting.");

    public static ChangeoverSettings of(ClusterConfig config) {
        SettingValues values = ClusterConfigCodec.values(config);
        List<String> servers = Objects.requireNonNullElse(values.find(SERVERS), List.of());
        return new ChangeoverSettings(
                values.find(SOURCE),
                values.find(TARGET),
                servers.stream()
                        .map(text -> Objects.requireNonNull(HostPort.parse(text, DEFAULT_PORT)))
                        .toList());
    }

    /// Whether the applications are shut out of this cluster.
    public boolean isReplaced() {
        return !servers.isEmpty();
    }
}
