package io.tamada.core.member;

/// The rejoin stages, in the order in which a member tries them.
public enum RejoinStep {
    /// Starting as a standby, and streaming from the upstream.
    STREAM,
    /// Replaying from the archive what the upstream has no longer, which PostgreSQL does by itself.
    RESTORE,
    /// pg_rewind against the leader.
    REWIND,
    /// A new copy.
    RECLONE,
    /// Nothing more is tried by itself, or only now and then: the reason says what to type.
    STOPPED;

    public String label() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }
}
