package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.platform.json.Json;
import io.tamada.postgres.files.ClusterRecordFile;
import io.tamada.postgres.settings.InstanceSettings;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The cluster's dynamic configuration as far as a node knows it without etcd.
public final class LastKnownConfig {

    private LastKnownConfig() {}

    /// Returns what the node has last recorded of its cluster; null if there is nothing.
    public static @Nullable ClusterRecord record(AgentSettings agent) {
        return ClusterRecordFile.stored(
                InstanceSettings.stateDirectoryOf(agent.postgresql().dataDirectory()),
                agent.scope(),
                agent.name());
    }

    /// Returns the configuration that the node has last recorded, or else `bootstrap.dcs`.
    public static ClusterConfig of(AgentSettings agent) {
        ClusterRecord record = record(agent);
        String json = record == null ? null : record.configJson();
        if (json == null) {
            json = Json.MAPPER.valueToTree(agent.bootstrap().dynamic()).toString();
        }
        return Objects.requireNonNullElse(
                ClusterConfigCodec.decode(Bytes.utf8(json), _ -> {}), ClusterConfig.DEFAULTS);
    }
}
