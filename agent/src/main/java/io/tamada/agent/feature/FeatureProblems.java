package io.tamada.agent.feature;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.Diagnosis;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Remembers the problems of one feature for `tamada doctor`, one for each activity, and decides
/// which of them are logged. No code of the feature runs while this object is locked.
final class FeatureProblems {

    /// The repeated problems of one activity are logged at most once in this interval.
    static final Duration LOG_INTERVAL = Duration.ofMinutes(5);

    /// An activity that works again is still reported as a warning for this time.
    static final Duration RETENTION = Duration.ofHours(1);

    /// Activities are named after threads, and a feature can start any number of those.
    static final int MAX_ACTIVITIES = 20;

    private static final String HINT = "see the agent's log on that member for details";

    private record RecordedProblem(
            String text, long count, Monotonic at, Monotonic loggedAt, boolean resolved) {}

    private final TimeSource clock;
    private final Map<String, RecordedProblem> problems = new LinkedHashMap<>();

    FeatureProblems(TimeSource clock) {
        this.clock = clock;
    }

    /// @param text describes the problem without data of the feature, because anybody may read it.
    /// @return the message to log; null if this activity was logged recently.
    synchronized @Nullable String add(String activity, String text) {
        Monotonic now = clock.now();
        expire(now);
        String key =
                problems.containsKey(activity) || problems.size() < MAX_ACTIVITIES
                        ? activity
                        : "another activity";
        RecordedProblem last = problems.get(key);
        RecordedProblem next =
                last == null
                        ? new RecordedProblem(text, 1, now, now, false)
                        : new RecordedProblem(text, last.count() + 1, now, last.loggedAt(), false);
        boolean logs = last == null || now.isAtOrAfter(last.loggedAt().plus(LOG_INTERVAL));
        problems.put(key, logs ? new RecordedProblem(text, next.count(), now, now, false) : next);
        return logs ? describe(key, next) : null;
    }

    /// Records that the activity has succeeded.
    synchronized void resolve(String activity) {
        RecordedProblem last = problems.get(activity);
        if (last != null && !last.resolved()) {
            problems.put(
                    activity,
                    new RecordedProblem(
                            last.text(), last.count(), clock.now(), last.loggedAt(), true));
        }
    }

    synchronized void report(String about, Diagnosis diagnosis) {
        expire(clock.now());
        problems.forEach((activity, problem) -> {
            if (problem.resolved()) {
                diagnosis.warn(about, describe(activity, problem) + ", and has recovered", HINT);
            } else {
                diagnosis.fail(about, describe(activity, problem), HINT);
            }
        });
    }

    private void expire(Monotonic now) {
        problems.values()
                .removeIf(old -> old.resolved() && now.isAtOrAfter(old.at().plus(RETENTION)));
    }

    private static String describe(String activity, RecordedProblem problem) {
        return activity
                + " "
                + problem.text()
                + (problem.count() > 1 ? " (" + problem.count() + " times)" : "");
    }
}
