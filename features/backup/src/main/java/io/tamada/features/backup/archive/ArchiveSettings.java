package io.tamada.features.backup.archive;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import java.time.Duration;
import java.util.List;

/// The settings that determine what happens while WAL cannot be archived.
///
/// @param maxUnarchivedBytes 0 if only the free disk space limits the unarchived WAL.
public record ArchiveSettings(long maxUnarchivedBytes, Duration alertDelay) {

    public static final SettingDefinition<Long> MAX_UNARCHIVED_WAL =
            SettingDefinition.cluster("tamada.backup.max_unarchived_wal", SettingType.SIZE)
                    .withDefault(0L)
                    .protect()
                    .describedAs(
                            "Sets how much unarchived WAL a member keeps before it is discarded, which leaves [a gap in the archive](../how-to/backups.md#keep-the-wal-archive-complete). At least 64 MB are kept. With the value 0, WAL is discarded only when the disk is about to fill up.");

    public static final SettingDefinition<Duration> ALERT_DELAY =
            SettingDefinition.cluster(
                            "tamada.backup.archive_alert_delay", SettingType.POSITIVE_DURATION)
                    .withDefault(Duration.ofMinutes(1))
                    .describedAs(
                            "Sets how long WAL archiving must have been failing before the leader records an event.");

    public static final List<SettingDefinition<?>> DEFINITIONS =
            List.of(MAX_UNARCHIVED_WAL, ALERT_DELAY);

    static ArchiveSettings of(ClusterConfig config) {
        SettingValues values = ClusterConfigCodec.values(config);
        return new ArchiveSettings(values.get(MAX_UNARCHIVED_WAL), values.get(ALERT_DELAY));
    }
}
