package io.tamada.chaos;

import java.util.Locale;
import org.junit.jupiter.api.function.Executable;
import org.opentest4j.TestAbortedException;

/// Runs the steps of a [Journey], prints their durations, and names the step that fails.
public record JourneySteps(String journey) {

    public void run(String step, Executable action) {
        long startNanos = System.nanoTime();
        try {
            action.execute();
        } catch (TestAbortedException skipped) {
            throw skipped;
        } catch (Throwable failure) {
            throw new AssertionError(
                    "The journey \"%s\" has failed at the step \"%s\": %s"
                            .formatted(journey, step, failure),
                    failure);
        }
        System.out.printf(
                Locale.ROOT,
                "%s: %s (%.0f s)%n",
                journey,
                step,
                (System.nanoTime() - startNanos) / 1e9);
    }
}
