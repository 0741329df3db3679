package io.tamada.features.imports.check;

import io.tamada.features.api.FeatureThreads;
import io.tamada.features.imports.check.ImportCheck.CheckOutcome;
import io.tamada.features.imports.model.ImportRequest;
import io.tamada.platform.files.DurableFiles;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Runs checks in the background, because one can take longer than a request may. The start of an
/// import uses the result of the check that has preceded it.
public final class RecentChecks {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration VALIDITY = Duration.ofMinutes(5);
    private static final int MAX_RUNNING = 4;

    private static final class CheckRun {
        final String name;
        final CompletableFuture<CheckOutcome> outcome = new CompletableFuture<>();
        volatile boolean isReported;

        CheckRun(String name) {
            this.name = name;
        }
    }

    private final FeatureThreads threads;
    private final Map<ImportRequest, CheckRun> runs = new HashMap<>();

    public RecentChecks(FeatureThreads threads) {
        this.threads = threads;
    }

    /// Whether the directory of this import is still needed for a check, or for the start after it.
    public synchronized boolean uses(String name) {
        return runs.values().stream().anyMatch(run -> run.name.equals(name));
    }

    /// Returns null if the check is still running.
    ///
    /// @param reusesResult whether a result that was reported before may be returned again.
    public @Nullable CheckOutcome outcomeOf(ImportCheck check, boolean reusesResult) {
        CheckRun run = join(check, reusesResult);
        try {
            CheckOutcome outcome =
                    run.outcome.get(RESPONSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            run.isReported = true;
            return outcome;
        } catch (TimeoutException _) {
            return null;
        } catch (ExecutionException failure) {
            forget(check.request(), run);
            throw failure.getCause() instanceof ProblemException problem
                    ? problem
                    : ProblemException.unavailable(
                            "The check has failed unexpectedly. The leader's log has the details.");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw ProblemException.unavailable("The agent is shutting down.");
        }
    }

    /// A plan must be started only once, because its name has to be unique.
    public synchronized void forget(ImportRequest request) {
        runs.remove(request);
    }

    private synchronized void forget(ImportRequest request, CheckRun run) {
        runs.remove(request, run);
    }

    private synchronized CheckRun join(ImportCheck check, boolean reusesResult) {
        CheckRun earlier = runs.get(check.request());
        if (earlier != null && (reusesResult || !earlier.isReported)) {
            return earlier;
        } else if (runs.values().stream().filter(run -> !run.outcome.isDone()).count()
                >= MAX_RUNNING) {
            throw ProblemException.unavailable(
                    "%d other imports are being checked. Try again later.".formatted(MAX_RUNNING));
        }
        var run = new CheckRun(check.name());
        runs.put(check.request(), run);
        var _ = threads.start("check", () -> execute(check, run));
        return run;
    }

    /// The request has a password, so it is kept no longer than its result is valid.
    private void execute(ImportCheck check, CheckRun run) throws IOException, InterruptedException {
        try {
            Files.createDirectories(check.tools().work(), DurableFiles.PRIVATE_DIRECTORY);
            CheckOutcome outcome;
            try {
                outcome = check.run();
            } finally {
                if (check.request().upload() == null) {
                    DurableFiles.deleteTree(check.tools().work());
                }
            }
            run.outcome.complete(outcome);
            Thread.sleep(VALIDITY);
        } catch (ProblemException refusal) {
            run.outcome.completeExceptionally(refusal);
        } finally {
            run.outcome.completeExceptionally(new IOException("The check has not ended."));
            forget(check.request(), run);
        }
    }
}
