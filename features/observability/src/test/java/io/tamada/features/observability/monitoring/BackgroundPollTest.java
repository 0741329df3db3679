package io.tamada.features.observability.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.features.api.ClusterScene;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class BackgroundPollTest {

    private final ClusterScene clock = new ClusterScene();
    private final Queue<Runnable> started = new ArrayDeque<>();
    private final BackgroundPoll<String> poll =
            new BackgroundPoll<>(clock, started::add, Duration.ofSeconds(1), Duration.ofSeconds(5));

    @Test
    void readersShareOneQueryAndNeverSeeAnOldResult() {
        assertThat(poll.latest(() -> "first")).isNull();
        assertThat(poll.latest(() -> "second")).isNull();
        started.remove().run();
        assertThat(poll.latest(() -> "second")).isEqualTo("first");
        assertThat(started).isEmpty();

        clock.pass(1);
        assertThat(poll.latest(() -> "second")).isEqualTo("first");
        clock.pass(4);
        assertThat(poll.latest(() -> "third")).isNull();
        assertThat(started).hasSize(1);
    }

    @Test
    void pollingContinuesAfterAQueryHasThrown() {
        assertThat(
                        poll.latest(() -> {
                            throw new IllegalStateException();
                        }))
                .isNull();
        assertThatThrownBy(started.remove()::run).isInstanceOf(IllegalStateException.class);
        clock.pass(1);
        assertThat(poll.latest(() -> "next")).isNull();
        started.remove().run();
        assertThat(poll.latest(() -> "later")).isEqualTo("next");
    }
}
