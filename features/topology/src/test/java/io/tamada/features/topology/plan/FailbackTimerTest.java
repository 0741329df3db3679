package io.tamada.features.topology.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FailbackTimerTest {

    private static final ClusterShape HEALTHY = Shapes.of("{}", "db2", "db1", "db3");

    private final FailbackTimer timer = new FailbackTimer();

    private boolean isDue(ClusterShape shape, @Nullable String preferred, int minute) {
        return timer.isDue(
                shape.view(),
                preferred,
                Duration.ofMinutes(10),
                new Monotonic(Duration.ofMinutes(minute).toNanos()));
    }

    @Test
    void everyAttemptNeedsAHoldDownOfItsOwn() {
        assertThat(IntStream.range(0, 25).filter(minute -> isDue(HEALTHY, "db1", minute)))
                .containsExactly(10, 21);
    }

    @Test
    void aMemberThatKeepsFailingNeverGetsTheLeadershipBack() {
        ClusterShape down = Shapes.withDown(HEALTHY, "db1");

        assertThat(
                        IntStream.range(0, 100)
                                .filter(minute ->
                                        isDue(minute % 9 == 0 ? down : HEALTHY, "db1", minute)))
                .isEmpty();
    }

    @Test
    void nothingHappensByDefaultDuringAPauseOrWhenThePreferredMemberIsTheLeader() {
        ClusterShape paused = Shapes.of("{'pause':true}", "db2", "db1");

        assertThat(IntStream.range(0, 30).filter(minute -> isDue(HEALTHY, null, minute))).isEmpty();
        assertThat(IntStream.range(0, 30).filter(minute -> isDue(paused, "db1", minute))).isEmpty();
        assertThat(IntStream.range(0, 30).filter(minute -> isDue(HEALTHY, "db2", minute)))
                .isEmpty();
    }
}
