package io.tamada.core.decision;

/// The severity with which a decision is reported. Normal operations, such as starts, stops,
/// switchovers, restarts and pauses, never cause a warning, because an operator who is paged for
/// warnings must be able to trust them.
public enum Severity {
    /// The decision is reported, but it needs no attention.
    INFO,
    /// The state is normal for a moment during a planned change, but it needs attention if it
    /// persists.
    WARNING_IF_PERSISTENT,
    /// A primary is stopped or steps down, data is discarded or replaced, or commits are blocked.
    WARNING;

    public static Severity of(RuleId rule) {
        return switch (rule) {
            case STORE_SILENT_DEADLINE_REACHED,
                    TAKEOVER_SUSPECTED,
                    STORE_SILENT_PRIMARY_WITHOUT_LEASE,
                    FAILSAFE_ASKS,
                    FAILSAFE_KEEPS,
                    OPERATION_AGAINST_LOST_LEASE,
                    OPERATION_STOP_HANGS,
                    BOOTSTRAP_FAILED,
                    FOREIGN_SYSTEM,
                    UNUSABLE_DIRECTORY,
                    LEADER_HANDS_OVER,
                    LEADER_WITHOUT_DATA,
                    SERVER_WITHOUT_DATA,
                    REWIND_NEEDED,
                    OPERATION_STALLED,
                    REWIND_SPENT,
                    REWIND_NOT_ALLOWED,
                    RECLONE_DIVERGED,
                    RECLONE_STANDBY,
                    RECLONE_NOT_ALLOWED,
                    START_FAILS,
                    LEADER_CANNOT_PROMOTE,
                    LEADER_LACKS_COMMITS,
                    LEADER_TOO_LATE,
                    LEADER_UNFENCED_STOPS,
                    LEADER_UNFENCED_HANDS_OVER,
                    LEADER_SHUT,
                    LEADER_STORAGE_FAILS,
                    LEADER_STORAGE_STOP_HANGS,
                    LEADER_STORAGE_HANDS_OVER,
                    LEADER_STORAGE_ALONE,
                    SYNC_BLOCKED,
                    SYNC_SERVER_DIED,
                    RACE_OUTDATED_PRIMARY,
                    RACE_CONSENT_ENDS,
                    RACE_STORE_DOUBTED,
                    LEADER_KEY_DOUBTED,
                    CLUSTER_RECORDED,
                    DEPOSED_PRIMARY_STOPS,
                    REGION_REPLACED,
                    STANDBY_DIVERGED,
                    NAME_TAKEN,
                    STANDBY_STUCK,
                    STANDBY_HELD_UP,
                    STANDBY_GETS_NOTHING,
                    STANDBY_LOGINS_FAIL,
                    SLOT_OVER_BUDGET,
                    SLOT_LOST,
                    SLOT_LEFT_BEHIND,
                    SHUTDOWN_STOP_HANGS ->
                    WARNING;
            case STORE_SILENT_LEASE_GOOD,
                    STORE_SILENT_ONLY_NODE,
                    STORE_SILENT_ONLY_NODE_STARTS,
                    STORE_SILENT_STANDBY_GOES_ON,
                    STORE_SILENT_START_READ_ONLY,
                    WITNESS_WITHOUT_ETCD,
                    LEADER_SERVER_SILENT,
                    SYNC_AWAITS_STANDBY,
                    GATE_SHUT,
                    PAUSE_OUTLASTS_ITS_TIME,
                    RACE_NOT_OURS,
                    RACE_FETCHES_WAL,
                    RACE_SERVER_NOT_READY,
                    RACE_UNFENCED,
                    RACE_CONSENTED,
                    RECLONE_WAITS,
                    REGION_ASKS_FIRST,
                    REQUESTED_AWAITED ->
                    WARNING_IF_PERSISTENT;
            default -> INFO;
        };
    }
}
