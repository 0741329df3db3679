package io.tamada.platform.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class WakerTest {

    private static final Duration FOR_EVER = Duration.ofHours(1);
    private static final Duration MOMENT = Duration.ofMillis(30);

    private final Waker waker = new Waker();

    @Test
    void newsThatCanWaitEndsTheSleepWhenItsTimeIsOver() throws InterruptedException {
        long began = System.nanoTime();
        Thread.ofPlatform().start(() -> waker.wakeWithin(MOMENT));

        assertThat(waker.sleep(FOR_EVER)).isTrue();
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(MOMENT);
    }

    @Test
    void theMostUrgentNewsCountsAndOneTurnServesAll() throws InterruptedException {
        waker.wakeWithin(FOR_EVER);
        waker.wake();
        waker.wakeWithin(FOR_EVER);

        assertThat(waker.sleep(FOR_EVER)).isTrue();
        assertThat(waker.sleep(MOMENT)).isFalse();
    }

    @Test
    void newsThatCanWaitMakesNoSleepLonger() throws InterruptedException {
        waker.wakeWithin(FOR_EVER);

        assertThat(waker.sleep(Duration.ZERO)).isTrue();
    }

    @Test
    void aThreadThatIsWokenAllTheTimeCanStillBeEnded() {
        waker.wake();
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> waker.sleep(FOR_EVER)).isInstanceOf(InterruptedException.class);
    }
}
