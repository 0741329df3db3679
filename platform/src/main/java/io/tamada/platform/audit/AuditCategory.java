package io.tamada.platform.audit;

import java.util.Locale;

/// The parts of the audit log. Each has its own capacity, so that the entries of one part never
/// displace those of another.
public enum AuditCategory {
    /// A change that was attempted by somebody who may make it.
    CHANGE(10_000),
    /// A request or a command that returns a password or another secret.
    PASSWORD(10_000),
    /// A request of a known client that was refused, and has changed nothing.
    REFUSED(2_000),
    /// A request that was refused because the client has no valid credentials.
    UNAUTHENTICATED(2_000);

    private final int capacity;

    AuditCategory(int capacity) {
        this.capacity = capacity;
    }

    /// The number of entries that are kept.
    public int capacity() {
        return capacity;
    }

    public boolean isRefusal() {
        return this == REFUSED || this == UNAUTHENTICATED;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
