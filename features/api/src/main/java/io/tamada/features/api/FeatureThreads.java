package io.tamada.features.api;

import java.time.Duration;

/// Runs the background work of one feature. If a task throws, the agent logs the failure, reports
/// it in `tamada doctor`, and continues. The same applies to every platform thread that one of the
/// feature's threads starts by itself, but such a thread is not interrupted when the agent exits.
public interface FeatureThreads {

    /// Background work. An `InterruptedException` ends it normally.
    @FunctionalInterface
    interface BackgroundTask {
        void run() throws Exception;
    }

    /// Runs the task once on a new daemon thread. The task may take any time.
    ///
    /// @return the thread, which the feature may interrupt to cancel the task.
    Thread start(String name, BackgroundTask task);

    /// Runs the task on a new daemon thread: immediately, and again `interval` after each run has
    /// ended, even if the run has failed.
    ///
    /// @return the thread, which the feature may interrupt to end the repetition.
    Thread repeat(String name, Duration interval, BackgroundTask task);
}
