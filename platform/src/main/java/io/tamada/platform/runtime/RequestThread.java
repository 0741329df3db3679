package io.tamada.platform.runtime;

import java.io.IOException;

/// Starts the thread of one piece of routine work, such as a request, which is allowed to fail.
///
/// The agent shares its limit of processes with PostgreSQL's backends. If they reach that limit,
/// the agent has to keep renewing the lease, and must not end in an [UncaughtFailure].
public final class RequestThread {

    private RequestThread() {}

    /// @throws IOException if the system permits no further thread. The work has not begun.
    public static Thread start(String name, Runnable work) throws IOException {
        Thread thread = Thread.ofPlatform().daemon().name(name).unstarted(work);
        try {
            thread.start();
        } catch (OutOfMemoryError refusal) {
            throw new IOException(
                    "no thread can be started, because the limit of processes or memory is reached",
                    refusal);
        }
        return thread;
    }
}
