package io.tamada.core.rejoin;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.rewind.RewindCheck;
import io.tamada.core.wal.Lsn;
import org.jspecify.annotations.Nullable;

/// Decides whether a data directory that cannot stream may be replaced by a re-clone.
///
/// Data that only this member has is never removed unless a setting allows it. That covers the data
/// of a primary, and WAL that is not known to be part of the leader's timeline history. Any other
/// data is a prefix of the leader's, so a re-clone loses nothing. The exception is a delayed
/// standby, whose purpose is to hold an earlier state.
public final class RebuildCheck {

    private static final String BY_HAND =
            "; or move the data directory away (mv DATA_DIR DATA_DIR.old) to have it re-cloned";

    private RebuildCheck() {}

    /// Returns why the data may not be replaced and what to do, or null if it may be replaced.
    ///
    /// @param check how the local WAL relates to the leader's timeline history.
    /// @param reached the known end of the local WAL; null if it is not known.
    /// @param leaderPosition the last known position of the leader.
    public static @Nullable String whyNot(
            ClusterConfig config,
            RejoinState rejoinState,
            RecoveryProgress recoveryProgress,
            RewindCheck check,
            @Nullable Lsn reached,
            Lsn leaderPosition) {
        var settings = config.postgres();
        if (rejoinState.copies().areExhausted()) {
            return ("%d re-clones in a row never started streaming, and another would fail in"
                                    + " the same way: check the server log")
                            .formatted(rejoinState.copies().inARow())
                    + BY_HAND;
        }
        if (recoveryProgress.applyDelay().isPositive()) {
            return "it is a delayed standby (recovery_min_apply_delay), and a re-clone would"
                    + " discard the earlier state of the data that it holds: run tamada node reinit to"
                    + " re-clone it";
        }
        boolean isAllowedAll =
                settings.removeDataDirectoryOnRewindFailure()
                        || settings.removeDataDirectoryOnDivergedTimelines();
        if (isAllowedAll) {
            return null;
        }
        String unique = unique(recoveryProgress, check, reached, leaderPosition);
        if (unique != null) {
            return unique
                    + ": set remove_data_directory_on_diverged_timelines or"
                    + " remove_data_directory_on_rewind_failure"
                    + BY_HAND;
        }
        return config.rejoin().rebuildStandby()
                ? null
                : "tamada.rebuild_standby is off: turn it on" + BY_HAND;
    }

    private static @Nullable String unique(
            RecoveryProgress recoveryProgress,
            RewindCheck check,
            @Nullable Lsn reached,
            Lsn leaderPosition) {
        if (recoveryProgress.hasLed()) {
            return "it was a primary and has not streamed since, so it may have WAL that no"
                    + " other member has";
        }
        if (check != RewindCheck.ON_LINE) {
            return "its WAL is not known to be part of the leader's timeline history ("
                    + check
                    + ")";
        }
        if (reached == null || reached.isAfter(leaderPosition)) {
            return "its WAL ends at %s, which the leader is not known to have reached"
                    .formatted(reached == null ? "an unknown position" : reached);
        }
        return null;
    }
}
