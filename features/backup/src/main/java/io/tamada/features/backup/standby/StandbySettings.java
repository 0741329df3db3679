package io.tamada.features.backup.standby;

import io.tamada.config.AgentSettings;
import io.tamada.config.TamadaSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings of backups from a standby.
public final class StandbySettings {

    public static final SettingDefinition<Boolean> ENABLED =
            SettingDefinition.cluster("tamada.backup.from_standby", SettingType.BOOLEAN)
                    .withDefault(false)
                    .protect()
                    .describedAs(
                            "Makes backups [read their files from a standby](../how-to/backups.md#take-backups-from-a-standby). If that fails, they read from the primary.");

    public static final SettingDefinition<Integer> PORT =
            SettingDefinition.cluster(
                            "tamada.backup.standby_port", SettingType.integer(1024, 65535))
                    .withDefault(8432)
                    .protect()
                    .describedAs(
                            "Sets the port on which a standby serves its files to the leader during a backup.");

    public static final List<SettingDefinition<?>> DEFINITIONS = List.of(ENABLED, PORT);

    private StandbySettings() {}

    public static boolean isEnabled(ClusterConfig config) {
        return ClusterConfigCodec.values(config).get(ENABLED);
    }

    /// Returns an error message if this node uses the port for something else, and null otherwise.
    public static @Nullable String portConflict(ClusterConfig config, AgentSettings agent) {
        Map<Integer, String> taken = new HashMap<>();
        taken.put(agent.tamada().pooler().port(), "the read-write pooler");
        taken.put(agent.tamada().pooler().port() + 1, "the read-only pooler");
        taken.put(agent.postgresql().listen().port(), "PostgreSQL");
        taken.put(agent.rest().listen().port(), "the REST API");
        TamadaSettings.Node node = agent.tamada().node();
        if (node != null && node.runsEtcd()) {
            taken.put(node.etcdClientPort(), "etcd");
            taken.put(node.etcdPeerPort(), "etcd");
        }
        String user = isEnabled(config) ? taken.get(port(config)) : null;
        return user == null
                ? null
                : "%s: found %d, which is the port of %s, expected a free port"
                        .formatted(PORT.key(), port(config), user);
    }

    static int port(ClusterConfig config) {
        return ClusterConfigCodec.values(config).get(PORT);
    }
}
