package io.tamada.core.port;

import io.tamada.core.membership.KnownCluster;

/// What the node remembers on its own volume of the cluster it belongs to.
public interface NodeFiles {

    StoredCluster read();

    /// Durable when it returns true (written aside, synced, renamed).
    boolean write(KnownCluster known);

    sealed interface StoredCluster {
        /// There has never been one.
        record None() implements StoredCluster {}

        record Known(KnownCluster cluster) implements StoredCluster {}

        /// There is one, and it cannot be read: a trace of an earlier life all the same.
        record Unreadable(String reason) implements StoredCluster {}
    }
}
