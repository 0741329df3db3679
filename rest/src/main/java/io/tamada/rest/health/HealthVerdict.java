package io.tamada.rest.health;

/// The result of a health check. Every result except {@link #HEALTHY} has status 503, and its
/// message gives the reason.
public enum HealthVerdict {
    HEALTHY("healthy"),
    STARTING("the agent has not finished its first HA loop cycle yet"),
    NOT_LEADER("this member does not hold the leader lock, or its lease has expired"),
    STANDBY_CLUSTER("this is a standby cluster, which has no primary"),
    NO_STANDBY_CLUSTER("this is not a standby cluster"),
    NO_RECENT_ANSWER("PostgreSQL is not running, or has not responded for four seconds"),
    LOGINS_FAIL("PostgreSQL is running, but every new login fails"),
    MAY_BE_DEPOSED(
            "this member is cut off from etcd and its standbys, so a standby may have taken over"),
    IN_RECOVERY("PostgreSQL is in recovery"),
    CONNECTIONS_BLOCKED(
            "client connections are blocked until the commits on this server are"
                    + " safely replicated"),
    NOT_IN_RECOVERY("PostgreSQL is not in recovery"),
    NO_LOAD_BALANCE("the member has the tag noloadbalance"),
    LAGGING("the replay lag is above the limit"),
    REPLICATION_STATE_DIFFERS("the replication state differs from the requested state"),
    NOT_STREAMING("the standby is not streaming"),
    TAG_DIFFERS("a requested tag is absent or has a different value"),
    SITE_DIFFERS("the member is not in the requested site"),
    NO_CLUSTER_VIEW("etcd has not responded yet"),
    STORAGE_FAILS("the storage has refused or delayed writes for storage_timeout"),
    NOT_SYNC("this member is not a synchronous standby"),
    NOT_QUORUM("this member is not a quorum standby"),
    NOT_ASYNC("this member is a synchronous or quorum standby"),
    LOOP_LATE("the HA loop has not completed a cycle in time");

    private final String message;

    HealthVerdict(String message) {
        this.message = message;
    }

    public String message() {
        return message;
    }

    public boolean isHealthy() {
        return this == HEALTHY;
    }

    /// The HTTP status that carries this verdict.
    public int httpStatus() {
        return isHealthy() ? 200 : 503;
    }
}
