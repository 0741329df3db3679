package io.tamada.core.rejoin;

import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.in;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.rejoin.ProgressWatch.ProgressSample;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ProgressWatchTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static ProgressWatch look(
            @Nullable ProgressWatch before, String subject, long reading, int at) {
        return Objects.requireNonNull(
                ProgressWatch.after(before, new ProgressSample(subject, reading), in(at)));
    }

    @Test
    void whatGrowsIsNeverLateHoweverLongItTakes() {
        ProgressWatch watch = look(null, "clone", 0, 0);
        for (int second = 50; second < 5000; second += 50) {
            watch = look(watch, "clone", second, second);
            assertThat(watch.isStalled(in(second + 49), TIMEOUT)).isFalse();
        }
    }

    @Test
    void whatStandsStillOrFallsIsLate() {
        ProgressWatch watch =
                look(look(look(null, "clone", 10, 0), "clone", 10, 30), "clone", 3, 59);
        assertThat(watch.isStalled(in(59), TIMEOUT)).isFalse();
        assertThat(watch.isStalled(in(60), TIMEOUT)).isTrue();
    }

    @Test
    void anotherSubjectBeginsAnewAndNothingIsWatchedWithoutOne() {
        ProgressWatch watch = look(look(null, "start", 10, 0), "rewind", 1, 100);
        assertThat(watch.isStalled(in(101), TIMEOUT)).isFalse();
        assertThat(ProgressWatch.after(watch, null, in(102))).isNull();
    }

    @Test
    void aLagIsHopelessWhenItIsTooLargeAndDoesNotShrink() {
        StandbyLag lag = Objects.requireNonNull(StandbyLag.after(null, 200, 100, ago(100)));
        StandbyLag still = Objects.requireNonNull(StandbyLag.after(lag, 250, 100, NOW));
        assertThat(still.exceedsLimit(NOW, TIMEOUT)).isTrue();
        StandbyLag nearer = Objects.requireNonNull(StandbyLag.after(lag, 150, 100, NOW));
        assertThat(nearer.exceedsLimit(NOW, TIMEOUT)).isFalse();
        assertThat(StandbyLag.after(lag, 100, 100, NOW)).isNull();
        assertThat(StandbyLag.after(null, 1_000_000, 0, NOW)).as("no limit is set").isNull();
    }
}
