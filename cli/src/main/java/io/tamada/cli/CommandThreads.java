package io.tamada.cli;

import java.util.logging.Filter;
import java.util.logging.Handler;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// The threads of commands, including those that a command starts itself. An exception in one of
/// them does not halt the agent, and their messages about etcd stay out of the agent's log.
final class CommandThreads extends ThreadGroup {

    private CommandThreads() {
        super("commands");
    }

    static CommandThreads create() {
        var threads = new CommandThreads();
        Filter ofAgent = _ -> !(Thread.currentThread().getThreadGroup() instanceof CommandThreads);
        for (Handler handler : Logger.getLogger("").getHandlers()) {
            handler.setFilter(ofAgent);
        }
        return threads;
    }

    /// Returns null if the system permits no further thread.
    @Nullable Thread start(Runnable work) {
        try {
            return Thread.ofPlatform().group(this).daemon().name("command").start(work);
        } catch (OutOfMemoryError _) {
            return null;
        }
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        // The caller gets no response and runs the command itself, which then reports the failure.
    }
}
