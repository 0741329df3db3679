package io.tamada.core.member;

/// How a member takes part in fast failover.
public enum TakeoverSupport {
    /// The setting is off, or the member's agent does not know it.
    NONE,
    /// The member is not a synchronous standby, or the primary has not answered its heartbeats.
    WITHOUT_HEARTBEATS,
    /// The response times of the heartbeats vary too much to detect a failure quickly.
    IRREGULAR_HEARTBEATS,
    REGULAR_HEARTBEATS
}
