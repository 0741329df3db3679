package io.tamada.features.databases.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The state of a database that is disabled and will be dropped.
///
/// @param at the earliest time of the drop.
/// @param formerConnectionLimit the limit that the database gets back if the drop is canceled.
/// @param needsBackup whether a backup must still succeed before the drop.
/// @param backupOperation the ID of the operation that takes this backup; null if none has started.
/// @param problem why the last attempt to take the backup has failed.
/// @param removesCluster whether the host destroys the whole cluster. The backup is then the final
///     backup of the cluster.
/// @param removalOperation the ID of the host's operation that is destroying the cluster.
@RecordBuilder
public record PendingDrop(
        Instant at,
        int formerConnectionLimit,
        boolean needsBackup,
        @Nullable String backupOperation,
        @Nullable String problem,
        boolean removesCluster,
        @Nullable String removalOperation)
        implements PendingDropBuilder.With {

    public static final Duration DEFAULT_DELAY = Duration.ofHours(24);

    public boolean isDue(Instant now) {
        return !now.isBefore(at);
    }
}
