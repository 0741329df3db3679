package io.tamada.core.slot;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.cluster.SlotSettings.WalBudget;
import io.tamada.core.postgres.ServerStatus.SlotState;
import io.tamada.core.slot.SlotPlan.Notice;
import io.tamada.core.slot.SlotPlan.NoticeReason;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The physical slot with which each member retains the WAL that is not archived yet, so that it
/// can archive that WAL if it is promoted.
///
/// The backup feature creates and advances the slot. Its position is local to one member and is
/// never published. The HA loop only drops the slot, so that it cannot fill the disk if the feature
/// has stopped advancing it.
public final class ArchiveSlot {

    public static final String NAME = "tamada_wal_archive";

    /// Retaining this much WAL is normal, and releasing it would not save a disk.
    public static final long HARMLESS_BYTES = 64L << 20;

    private static final String MANAGED_COMMAND_SUFFIX = "/backup/pgbackrest-archive %p";

    /// The backup feature releases the WAL earlier than this.
    private static final WalBudget BUDGET = new WalBudget(null, 90, Duration.ZERO);

    private ArchiveSlot() {}

    /// Whether the cluster archives its WAL with the `archive_command` that Tamada manages.
    public static boolean isWanted(ClusterConfig config) {
        String command =
                config.postgres()
                        .in(ConfiguredRole.PRIMARY)
                        .parameters()
                        .getOrDefault("archive_command", "");
        return command.endsWith(MANAGED_COMMAND_SUFFIX) && !config.standbyCluster();
    }

    /// Returns null if the slot is kept.
    static @Nullable Notice whyDropped(SlotState slot, SlotFacts facts) {
        if (!isWanted(facts.config())) {
            return new Notice(NoticeReason.UNKNOWN, NAME + ", because Tamada archives no WAL");
        }
        Lsn restart = slot.restartLsn();
        if (slot.lost() || restart == null) {
            return new Notice(NoticeReason.LOST, NAME);
        }
        long retained = facts.status().position().bytesSince(restart);
        Long free = facts.walHeadroomBytes();
        boolean fillsDisk =
                free != null
                        && retained > HARMLESS_BYTES
                        && (free < HARMLESS_BYTES || BUDGET.isExceededBy(retained, free));
        return fillsDisk
                ? new Notice(
                        NoticeReason.OVER_BUDGET,
                        "%s retains %d MB, and the disk is almost full"
                                .formatted(NAME, retained >> 20))
                : null;
    }
}
