package io.tamada.core.cluster;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where the WAL of a standby cluster comes from: `standby_cluster` in the dynamic configuration.
/// Its leader follows another cluster, the other members follow the leader, and nobody is promoted
/// until the setting is taken away.
///
/// @param host a server of the other cluster, or several with commas; null when WAL comes from an
///     archive only.
/// @param slot `primary_slot_name`: a slot on that server; null for none.
/// @param createReplicaMethods how copies are made here while the cluster follows, by name, in the
///     order in which they are tried; empty for pg_basebackup alone.
/// @param restoreCommand how every member fetches WAL from the other cluster's archive.
/// @param archiveCleanupCommand as in postgresql.conf; null for none, as is `applyDelay`.
/// @param applyDelay `recovery_min_apply_delay` of the leader.
public record RemoteSource(
        @Nullable String host,
        int port,
        @Nullable String slot,
        List<String> createReplicaMethods,
        @Nullable String restoreCommand,
        @Nullable String archiveCleanupCommand,
        @Nullable String applyDelay) {

    /// The `restore_command` of a cluster that is read-only without having any source of WAL.
    public static final String NO_ARCHIVE = "exit 1";

    /// The slot from which a standby region streams.
    public static final String REGION_SLOT = "tamada_region";

    /// The names of the slots from which followers stream begin with this text.
    public static final String FOLLOWER_SLOT_PREFIX = "tamada_follower_";

    public RemoteSource {
        createReplicaMethods = List.copyOf(createReplicaMethods);
    }

    /// Returns how soon the source should give up a silent standby that uses this slot, or null for
    /// its default. The leaders of a standby region or of a follower share one slot. If the machine
    /// of one fails, the next cannot stream until the former WAL sender has exited, which by
    /// default takes a minute.
    public static @Nullable Duration senderTimeoutOf(@Nullable String slot) {
        return slot != null && (slot.equals(REGION_SLOT) || slot.startsWith(FOLLOWER_SLOT_PREFIX))
                ? Duration.ofSeconds(10)
                : null;
    }

    /// Returns whether a standby that uses this slot must not reconnect of its own accord. That
    /// could happen while the source shuts down for a switch of regions, and keep the last WAL from
    /// arriving.
    public static boolean needsSteadyConnection(@Nullable String slot) {
        return REGION_SLOT.equals(slot);
    }

    @Override
    public String toString() {
        if (host != null) {
            return host + ":" + port;
        }
        return NO_ARCHIVE.equals(restoreCommand) ? "no source" : "the archive";
    }
}
