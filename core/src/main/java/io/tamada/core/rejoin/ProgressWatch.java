package io.tamada.core.rejoin;

import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Whether something gets on. A deadline judged by progress: however long a copy of a large
/// database takes, it is not late while bytes move; and what does not move is late, however short
/// it has been at it.
///
/// @param subject what is watched; another subject restarts the watch.
/// @param reading the largest number it has shown.
/// @param movedAt when that number last grew, or the watch began.
public record ProgressWatch(String subject, long reading, Monotonic movedAt) {

    /// One thing to watch, and what it shows now.
    public record ProgressSample(String subject, long reading) {}

    /// The watch after one more look; null when there is nothing to watch.
    public static @Nullable ProgressWatch after(
            @Nullable ProgressWatch before, @Nullable ProgressSample sight, Monotonic now) {
        if (sight == null) {
            return null;
        }
        boolean moved =
                before == null
                        || !before.subject().equals(sight.subject())
                        || sight.reading() > before.reading();
        return moved ? new ProgressWatch(sight.subject(), sight.reading(), now) : before;
    }

    public boolean isStalled(Monotonic now, Duration timeout) {
        return now.isAtOrAfter(movedAt.plus(timeout));
    }

    public boolean isOf(String other) {
        return subject.equals(other);
    }
}
