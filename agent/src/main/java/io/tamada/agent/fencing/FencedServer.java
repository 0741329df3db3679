package io.tamada.agent.fencing;

/// The operations that the fencing thread needs on the instance. That thread may call them at any
/// time. They share no lock with the HA loop or with server tasks, write no file and log nothing.
public interface FencedServer {

    /// Whether the server might accept writes now or in a moment.
    boolean mayBePrimary();

    /// Sends SIGQUIT to the postmaster for an immediate shutdown. A suspended postmaster does not
    /// act on it.
    void quit();

    /// Sends SIGKILL to every process of the instance.
    void kill();

    /// Whether the guard is also armed with a deadline.
    default boolean isGuarded() {
        return false;
    }
}
