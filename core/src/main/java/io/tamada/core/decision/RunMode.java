package io.tamada.core.decision;

/// Whether the operator wants this agent to keep running or to shut down.
public enum RunMode {
    RUN,
    /// The agent has received SIGTERM. It shuts PostgreSQL down cleanly, releases the leader lock
    /// and exits.
    SHUT_DOWN
}
