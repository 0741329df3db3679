package io.tamada.chaos.faults;

import java.util.List;
import java.util.stream.Stream;

/// What the judge has found in one repeat. Times are in milliseconds; those of acknowledgements
/// count from the beginning of the fault.
///
/// @param overlap how long two timelines were acknowledged at the same time; 0 is safe.
/// @param lastOld the last acknowledgement on the timeline of before the fault.
/// @param firstNew the first on a later one; [#NONE] if there was no later one.
/// @param afterThaw the last acknowledgement on the old timeline, counted from the thaw, if the
///     new one had begun by then; [#NONE] if there was none.
/// @param outage the longest time without any acknowledgement.
/// @param lost acknowledged rows that are gone.
/// @param longestWait how long a client that connected anew waited at most for an answer, a session
///     or an error; [#NONE] if none has connected.
/// @param longestShutOut the longest time in which no such client could write; likewise.
/// @param errors what was against the row's expectation; none is a pass.
public record Judgement(
        long overlap,
        long lastOld,
        long firstNew,
        long afterThaw,
        long outage,
        int acknowledged,
        int lost,
        long longestWait,
        long longestShutOut,
        List<String> errors) {

    /// In place of a time that does not exist.
    public static final long NONE = -1;

    public Judgement {
        errors = List.copyOf(errors);
    }

    public boolean passed() {
        return errors.isEmpty();
    }

    Judgement and(List<String> more) {
        return new Judgement(
                overlap,
                lastOld,
                firstNew,
                afterThaw,
                outage,
                acknowledged,
                lost,
                longestWait,
                longestShutOut,
                Stream.concat(errors.stream(), more.stream()).toList());
    }
}
