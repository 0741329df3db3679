package io.tamada.platform.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DeadlineTest {

    @Test
    void passesWithItsClockAlsoWhenThatOverflows() {
        var nanos = new AtomicLong(Long.MAX_VALUE - 5);
        Deadline deadline = Deadline.after(Duration.ofNanos(10), () -> new Monotonic(nanos.get()));

        nanos.addAndGet(9);
        assertThat(deadline.hasPassed()).isFalse();
        assertThat(deadline.remaining()).isEqualTo(Duration.ofNanos(1));

        nanos.addAndGet(1);
        assertThat(deadline.hasPassed()).isTrue();
    }

    @Test
    void aTimeoutOfAThousandYearsDoesNotOverflow() {
        assertThat(Deadline.after(Duration.ofDays(365_000)).hasPassed()).isFalse();
    }
}
