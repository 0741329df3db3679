package io.tamada.core.decision;

/// The rules, grouped by situation. A rule code is a public interface, because it appears in logs,
/// metrics, `/cluster` and bug reports. A code is never reused.
public enum RuleId {
    // S1: etcd is unreachable.
    STORE_AWAITED_AT_START("S110", "waiting for the first response from etcd"),
    STORE_SILENT_LEASE_GOOD("S120", "etcd is unreachable; the lease is still valid"),
    STORE_SILENT_ONLY_NODE(
            "S125", "etcd is unreachable; this is the only node, so its primary keeps running"),
    STORE_SILENT_ONLY_NODE_STARTS(
            "S127", "etcd is unreachable; this is the only node, so its primary is started"),
    STORE_SILENT_DEADLINE_REACHED(
            "S130", "etcd is unreachable and the lease is about to expire; stopping the primary"),
    STORE_SILENT_PRIMARY_WITHOUT_LEASE(
            "S140", "etcd is unreachable and this primary has no lease; stopping the primary"),
    STORE_SILENT_STANDBY_GOES_ON("S150", "etcd is unreachable; continuing as a standby"),
    STORE_SILENT_START_READ_ONLY(
            "S160", "etcd is unreachable; starting PostgreSQL as a read-only standby"),
    FAILSAFE_ASKS(
            "S170",
            "etcd is unreachable; requesting failsafe acknowledgements from the other members"),
    FAILSAFE_KEEPS("S175", "etcd is unreachable; continuing as the leader in failsafe mode"),

    // M2: The cluster is paused for maintenance.
    PAUSED_LEADER("M210", "cluster is paused; keeping the leader lock"),
    PAUSED_LEADER_WITHOUT_PRIMARY(
            "M220",
            "cluster is paused and the leader's server is not a primary; releasing"
                    + " the leader lock"),
    PAUSED_MEMBER("M230", "cluster is paused; taking no automatic action"),
    PAUSED_STANDBY_FOLLOWS("M235", "cluster is paused; pointing the standby at the leader"),
    PAUSED_PRIMARY_RECLAIMS(
            "M240", "cluster is paused; the running primary acquires the free leader lock"),
    PAUSE_ENDS("M250", "the pause has expired; resuming the cluster"),
    PAUSE_OUTLASTS_ITS_TIME("M260", "the pause has expired, but the cluster cannot be resumed yet"),

    // O3: An operation is running.
    OPERATION_RUNNING("O310", "an operation is running"),
    OPERATION_RUNNING_AS_LEADER("O320", "an operation is running; keeping the leader lock"),
    OPERATION_AGAINST_LOST_LEASE(
            "O330", "the leader lock was lost; aborting the start or promotion of the primary"),
    OPERATION_STOP_HANGS(
            "O340", "the shutdown is taking too long; stopping PostgreSQL in immediate mode"),

    // B4: The cluster or this member's data does not exist yet.
    BOOTSTRAP_CLAIM("B410", "the cluster is not initialized; claiming the right to bootstrap it"),
    BOOTSTRAP_INITDB("B420", "creating the first data directory of the cluster"),
    BOOTSTRAP_FAILED("B430", "bootstrap of the cluster failed"),
    BOOTSTRAP_TAKE_LEASE("B440", "acquiring the leader lock of the new cluster"),
    BOOTSTRAP_START("B445", "starting the first primary of the cluster"),
    BOOTSTRAP_PROVISION("B450", "creating the database roles that the cluster needs"),
    BOOTSTRAP_COMPLETE("B460", "the cluster is initialized"),
    BOOTSTRAP_AWAITED("B470", "waiting for another member to bootstrap the cluster"),
    CLONE_FROM_LEADER("B480", "no local data; creating a standby of the leader"),
    CLONE_AWAITS_LEADER("B490", "no local data; waiting for a leader to clone from"),
    COPY_WITHOUT_LEADER(
            "B492",
            "no local data and no leader; creating the standby with a method that needs no leader"),
    CLONE_FROM_STANDBY(
            "B491",
            "no local data; cloning from a standby that is tagged clonefrom or is in this site"),

    // R5: The member has data, but its server is not running.
    FOREIGN_SYSTEM("R510", "the data directory belongs to another cluster"),
    UNUSABLE_DIRECTORY("R520", "the data directory cannot be used"),
    LEADER_RESTART_IN_PLACE("R530", "the leader's server is down; restarting it in place"),
    LEADER_START_AS_STANDBY(
            "R535", "the leader has the data of a standby; starting PostgreSQL before promotion"),
    LEADER_HANDS_OVER("R540", "the leader cannot start its server; stepping down"),
    LEADER_WITHOUT_DATA("R550", "the leader has no usable data; stepping down"),
    SERVER_WITHOUT_DATA("R555", "PostgreSQL is running without its data directory; stopping it"),
    REWIND_NEEDED("R560", "local timeline has diverged from the leader; running pg_rewind"),
    OPERATION_STALLED("R561", "the running operation makes no progress; aborting it"),
    REWIND_SPENT("R562", "pg_rewind has failed repeatedly, and re-cloning is not allowed"),
    REWIND_NOT_ALLOWED(
            "R565",
            "local timeline has diverged from the leader, and no allowed method can repair it"),
    RECLONE_DIVERGED(
            "R570",
            "local timeline has diverged from the leader; re-cloning, as the settings allow"),
    RECLONE_STANDBY("R571", "the standby cannot continue from its own data; re-cloning"),
    RECLONE_WAITS("R572", "this member must be re-cloned, but has to wait"),
    RECLONE_NOT_ALLOWED("R573", "PostgreSQL does not start, and re-cloning is not allowed"),
    START_FAILS("R574", "PostgreSQL does not start, and re-cloning would not help"),
    REJOIN_AS_STANDBY("R580", "starting as a standby of the leader"),
    REJOIN_AWAITS_LEADER("R585", "waiting to compare the local timeline with the leader's history"),
    START_WITHOUT_LEADER(
            "R590", "no leader; starting as a standby to determine the local WAL position"),
    ADOPT_STOPPED_INSTANCE(
            "R595", "adopting a stopped instance as the first member of a new cluster"),

    // L6: This member holds the leader lock.
    LEADER_STEADY("L610", "this member is the leader"),
    LEADER_VERIFIED("L612", "holding the leader lock; this member has every acknowledged commit"),
    LEADER_FETCHES_WAL(
            "L615", "holding the leader lock; fetching missing WAL before the promotion"),
    LEADER_PROMOTES("L620", "holding the leader lock; promoting PostgreSQL"),
    LEADER_SERVER_SILENT("L630", "holding the leader lock; PostgreSQL is not responding"),
    LEADER_CANNOT_PROMOTE("L640", "promotion failed; stepping down"),
    LEADER_LACKS_COMMITS(
            "L645",
            "this leader may lack acknowledged commits; stepping down instead of promoting"),
    LEADER_ADOPTS_FORMER_LIFE(
            "L650", "taking over the leader lock from the previous run of this agent"),
    LEADER_TOO_LATE("L660", "the lease could not be renewed in time; stopping the primary"),
    LEADER_UNFENCED_STOPS(
            "L670",
            "required fencing (guard or watchdog) is unavailable; shutting down"
                    + " the primary cleanly"),
    LEADER_UNFENCED_HANDS_OVER(
            "L675", "required fencing (guard or watchdog) is unavailable; stepping down"),
    LEADER_SHUT("L680", "the leader's server accepts no new connections; stopping it"),
    LEADER_STORAGE_FAILS(
            "L696",
            "the leader's storage has failed; stopping PostgreSQL so that a standby can take over"),
    LEADER_STORAGE_STOP_HANGS(
            "L697",
            "the leader's storage has failed and PostgreSQL has not stopped;"
                    + " letting the lease expire"),
    LEADER_STORAGE_HANDS_OVER("L698", "the leader's storage has failed; stepping down"),
    LEADER_STORAGE_ALONE(
            "L699",
            "the leader's storage has failed, but no member can take over; remaining the leader"),

    // C10: The leader manages synchronous replication.
    SYNC_PUBLISHES("C1010", "recording the members that can take over without losing commits"),
    SYNC_SETS_NAMES("C1020", "setting synchronous_standby_names"),
    SYNC_CATCHES_UP("C1030", "waiting for the synchronous standbys to catch up"),
    SYNC_AWAITS_STANDBY(
            "C1035", "a synchronous standby has disconnected; waiting for it to reconnect"),
    SYNC_BLOCKED(
            "C1040", "no synchronous standby is available in strict mode; commits are blocked"),
    SYNC_CLAIMS("C1050", "recording this member as the synchronous leader, then promoting"),
    SYNC_PREPARES("C1055", "setting synchronous_standby_names before promotion"),
    SYNC_ENDS("C1060", "synchronous mode is off; clearing the sync key"),
    GATE_SHUT("C1070", "recovered commits are not replicated yet; client connections are blocked"),
    SYNC_AWAITS_RETURN("C1075", "waiting for a standby to return before accepting writes"),
    GATE_OPENS("C1080", "all visible commits are safe; accepting client connections"),
    SYNC_RESTARTS("C1090", "the synchronous leader's server is down; restarting it in place"),

    SYNC_SERVER_DIED("C1095", "the synchronous leader's server has crashed; stepping down"),

    // E7: There is no leader.
    RACE_WON_BY_RIGHT("E710", "no leader, and this member is eligible; acquiring the leader lock"),
    RACE_PRIMARY_CONTINUES(
            "E720",
            "no leader, and this member is running as the primary; acquiring the leader lock"),
    RACE_NOT_OURS("E730", "no leader, but this member is not eligible"),
    RACE_PREFERS_COLLATION(
            "E731",
            "no leader; letting a standby with the collation versions of the last leader go first"),
    RACE_PREFERS_SITE("E732", "no leader; letting a standby in a preferred site go first"),
    RACE_FETCHES_WAL("E735", "no leader; fetching the WAL that this member needs to be eligible"),
    RACE_OUTDATED_PRIMARY("E740", "no leader, and this primary may be outdated; stopping it"),
    RACE_SERVER_NOT_READY("E750", "no leader; the local server is not ready"),
    RACE_UNFENCED(
            "E760",
            "no leader, but required fencing (guard or watchdog) is unavailable on this member"),
    RACE_CONSENTED("E770", "no leader in etcd, but a leader may be running in failsafe mode"),
    RACE_CONSENT_ENDS(
            "E771",
            "no leader, and the failsafe acknowledgements are expiring; stopping the primary"),
    RACE_STORE_DOUBTED(
            "E772", "no leader, and etcd appears to have been wiped or restored; waiting"),
    LEADER_KEY_DOUBTED(
            "E773", "the leader key names this member, but etcd is older than the local record"),
    CLUSTER_RECORDED(
            "E774", "etcd has no record of the cluster, but this member has been in one; waiting"),

    RACE_LEFT_TO_OTHERS(
            "E780", "this member has just stepped down; letting the other members go first"),

    // F8: Another member is the leader.
    FOLLOWING("F810", "following the leader"),
    DEPOSED_PRIMARY_STOPS(
            "F820", "another member is the leader; stopping the local primary immediately"),
    FOLLOW_NEW_LEADER("F830", "pointing the standby at the leader"),
    STANDBY_DIVERGED("F840", "the standby has diverged from the leader; stopping it for a rewind"),
    STANDBY_NOT_READY("F850", "the standby is not ready"),
    LEADER_NOT_READY("F860", "another member is the leader, but its server is not ready yet"),
    NAME_TAKEN("F870", "another agent holds the leader lock under this member's name"),
    FOLLOW_OTHER_MEMBER("F880", "pointing the standby at the member that replicatefrom names"),
    FOLLOW_ARCHIVE("F881", "the standby is tagged nostream; restoring WAL from the archive only"),
    STANDBY_STUCK("F882", "the standby cannot catch up; stopping it for a re-clone"),
    STANDBY_HELD_UP("F883", "the standby cannot catch up, and re-cloning is not allowed"),
    STANDBY_GETS_NOTHING("F884", "the standby makes no progress; restarting it"),
    STANDBY_LOGINS_FAIL("F885", "the standby does not accept new logins; restarting it"),

    // K12: Replication slots are maintained in addition to the normal work of the cycle.
    SLOT_UNKNOWN("K1210", "dropping a replication slot that no member or setting uses"),
    SLOT_EXPIRED(
            "K1220",
            "dropping the replication slot of a member that has been absent for member_slots_ttl"),
    SLOT_OVER_BUDGET("K1230", "dropping a replication slot that retains more WAL than allowed"),
    SLOT_LOST("K1240", "recreating a replication slot whose WAL was removed"),
    SLOT_UNFIT("K1250", "recreating a replication slot that does not serve its purpose"),
    SLOT_LEFT_BEHIND("K1260", "a permanent logical slot was lost in the change of leader"),
    SLOT_UNSAFE("K1270", "dropping a copy of a logical slot that may lack required catalog rows"),
    SLOT_COPIED("K1280", "restarting the standby to copy the leader's logical slots"),

    // X9: The agent is shutting down.
    SHUTDOWN_STOPS_SERVER("X910", "shutting down; stopping PostgreSQL"),
    SHUTDOWN_STOP_HANGS(
            "X915", "shutting down; PostgreSQL is taking too long, stopping it in immediate mode"),
    SHUTDOWN_HANDS_OVER("X920", "shutting down; PostgreSQL has stopped, releasing the leader lock"),
    SHUTDOWN_COMPLETE("X930", "shutdown complete"),
    SHUTDOWN_IN_PAUSE(
            "X940",
            "shutting down while the cluster is paused; leaving PostgreSQL and the"
                    + " lease as they are"),

    // T11: A switchover or failover was requested.
    SWITCHOVER_PREPARES("T1110", "change of leader requested; writing a checkpoint first"),
    POOLERS_PAUSE("T1115", "pausing the connection poolers before a planned stop"),
    SWITCHOVER_STOPS("T1120", "change of leader requested; stopping PostgreSQL"),
    SWITCHOVER_HANDS_OVER("T1130", "change of leader requested; releasing the leader lock"),
    SWITCHOVER_CLEARED("T1140", "clearing the switchover or failover request"),
    REQUESTED_TAKES_OVER(
            "T1150",
            "no leader, and this member is the requested candidate; acquiring the leader lock"),
    REQUESTED_AWAITED("T1160", "no leader; waiting for the requested switchover or failover"),

    // V12: A restart or reinitialization of this member was requested.
    RESTART_PREPARES("V1210", "restart requested; writing a checkpoint first"),
    RESTART_REFUSED("V1215", "restart refused, because it would abort transactions"),
    RESTART_STOPS("V1220", "restart requested; stopping PostgreSQL"),
    RESTART_STARTS("V1230", "restart requested while the cluster is paused; starting PostgreSQL"),
    REINITIALIZE_STOPS("V1240", "reinitialization requested; stopping PostgreSQL"),
    REINITIALIZES("V1250", "reinitialization requested; re-cloning"),
    PAUSED_STANDBY_STARTS(
            "V1260",
            "cluster is paused; starting the server that this agent stopped or"
                    + " cloned as a standby"),

    // Y13: The cluster is a standby cluster that follows a remote cluster.
    STANDBY_LEADER("Y1310", "this member is the leader of a standby cluster"),
    STANDBY_LEADER_FOLLOWS(
            "Y1320", "leader of a standby cluster; switching to another upstream server"),
    STANDBY_LEADER_REWINDS(
            "Y1325",
            "leader of a standby cluster; rewinding diverged data against the remote cluster"),
    STANDBY_LEADER_STARTS("Y1330", "leader of a standby cluster; starting PostgreSQL as a standby"),
    STANDBY_CLUSTER_DEMOTES(
            "Y1340", "the cluster has become a standby cluster; stopping the primary"),
    BOOTSTRAP_FROM_REMOTE(
            "Y1350", "bootstrapping the standby cluster as a copy of the remote cluster"),
    REGION_ASKS_FIRST(
            "Y1360", "asking the other region whether it was promoted, before accepting writes"),
    REGION_REPLACED("Y1370", "the other region has been promoted; stopping the primary"),

    // P14: The cluster is being restored in place.
    RESTORE_STOPS_SERVER(
            "P1410", "the cluster is being restored or upgraded in place; stopping PostgreSQL"),
    RESTORE_WAITS(
            "P1420",
            "the cluster is being restored or upgraded in place; waiting for the operation"),

    // H15: The primary does not answer heartbeats, and fast failover is on.
    TAKEOVER_PROPOSES("H1510", "the primary does not answer heartbeats; proposing a takeover"),
    TAKEOVER_AWAITS_VETO("H1520", "a takeover is proposed; waiting for a veto of the leader"),
    TAKEOVER_VETOES("H1530", "this leader is running; vetoing the takeover proposal"),
    TAKEOVER_PLEDGES(
            "H1540", "the leader has not vetoed the takeover; receiving no more WAL from it"),
    TAKEOVER_DEPOSES(
            "H1550",
            "the primary is unreachable and can acknowledge no synchronous commit; taking over the leader lock"),
    TAKEOVER_WITHDRAWS("H1560", "withdrawing the takeover proposal"),
    TAKEOVER_SUSPECTED(
            "H1570",
            "neither etcd nor a standby can be heard, so this primary may have been replaced; stopping it"),

    // W16: This node is a witness.
    WITNESS("W1610", "this node is a witness, and runs no PostgreSQL"),
    WITNESS_WITHOUT_ETCD("W1620", "this node is a witness, and etcd is unreachable");

    private final String code;
    private final String message;

    RuleId(String code, String message) {
        this.code = code;
        this.message = message;
    }

    public String code() {
        return code;
    }

    public String message() {
        return message;
    }
}
