package io.tamada.features.backup.standby;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import java.util.List;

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

    static int port(ClusterConfig config) {
        return ClusterConfigCodec.values(config).get(PORT);
    }
}
