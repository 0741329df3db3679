package io.tamada.rest.control;

import io.tamada.platform.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Runs the trial start of this member's server with a timeout, for `POST /start-check` and before
/// planned stops. Concurrent requests share one trial, so a hung disk blocks only one thread.
public final class TrialStartCheck {

    public static final String PATH = "/start-check";

    /// Shorter than the time that the command line waits for an answer.
    static final Duration TIMEOUT = Duration.ofSeconds(8);

    /// The result of a start check.
    ///
    /// @param problems why the server would not start; empty if it would, or if that is not known.
    /// @param ignored the server's reason for each configured parameter that the agent omits.
    /// @param error why the check gave no result; null if it gave one.
    public record TrialStartResult(
            List<String> problems, List<String> ignored, @Nullable String error) {

        static TrialStartResult unknown(String error) {
            return new TrialStartResult(List.of(), List.of(), error);
        }

        /// Reads the response of a member; null if it is not the result of a start check, as from
        /// Patroni or an older release.
        public static @Nullable TrialStartResult parse(String body) {
            ObjectNode json = JsonBody.parse(body);
            if (json == null || !json.path("problems").isArray()) {
                return null;
            }
            return new TrialStartResult(
                    Json.texts(json.path("problems")),
                    Json.texts(json.path("ignored")),
                    JsonBody.text(json, "error"));
        }

        String json() {
            ObjectNode json = JsonBody.empty();
            problems.forEach(json.putArray("problems")::add);
            ignored.forEach(json.putArray("ignored")::add);
            if (error != null) {
                json.put("error", error);
            }
            return JsonBody.write(json);
        }

        public boolean fails() {
            return !problems.isEmpty();
        }

        public String summary() {
            return String.join("; ", problems);
        }
    }

    private final Callable<TrialStartResult> trial;
    private @Nullable FutureTask<TrialStartResult> running;

    /// @param trial throws if it gives no result.
    public TrialStartCheck(Callable<TrialStartResult> trial) {
        this.trial = trial;
    }

    TrialStartResult run(Duration timeout) {
        try {
            return begin().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            return TrialStartResult.unknown(
                    String.valueOf(
                            failed.getCause() == null ? failed : failed.getCause().getMessage()));
        } catch (TimeoutException late) {
            return TrialStartResult.unknown(
                    "the trial start did not finish within " + timeout.toSeconds() + " s");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return TrialStartResult.unknown("the agent is shutting down");
        }
    }

    private synchronized FutureTask<TrialStartResult> begin() {
        FutureTask<TrialStartResult> task = running;
        if (task == null || task.isDone()) {
            task = new FutureTask<>(trial);
            running = task;
            Thread.ofPlatform().name("start-check").daemon().start(task);
        }
        return task;
    }
}
