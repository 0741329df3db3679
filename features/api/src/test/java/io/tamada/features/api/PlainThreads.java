package io.tamada.features.api;

import java.time.Duration;

/// Runs the tasks of a feature in a unit test, without the agent's supervision.
public final class PlainThreads implements FeatureThreads {

    @Override
    public Thread start(String name, BackgroundTask task) {
        return Thread.ofPlatform().name(name).daemon().start(() -> run(task));
    }

    @Override
    public Thread repeat(String name, Duration interval, BackgroundTask task) {
        return start(
                name,
                () -> {
                    while (true) {
                        task.run();
                        Thread.sleep(interval);
                    }
                });
    }

    private static void run(BackgroundTask task) {
        try {
            task.run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (Exception failure) {
            throw new AssertionError(failure);
        }
    }
}
