package io.tamada.agent.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.fencing.FencingStatus.FencingMode;
import io.tamada.core.fencing.FencingStatus.LayerState;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LinuxWatchdogTest {

    private static final LeaseTiming TIMING = timing(30, 10);

    private final FakeDevice device = new FakeDevice();
    private Monotonic now = at(0);

    private LinuxWatchdog watchdog(int margin) {
        return new LinuxWatchdog(FencingMode.AUTOMATIC, margin, device, () -> now);
    }

    private static LeaseTiming timing(int ttl, int loopWait) {
        return new LeaseTiming(
                Duration.ofSeconds(ttl), Duration.ofSeconds(loopWait), Duration.ofSeconds(1));
    }

    private static Monotonic at(long seconds) {
        return new Monotonic(Duration.ofSeconds(seconds).toNanos());
    }

    private static WriteDeadline.Term until(long seconds) {
        return new WriteDeadline.Term(at(seconds), TIMING);
    }

    @Test
    void theFirstProvenRenewalOpensItAndEveryFurtherOneFeedsIt() {
        LinuxWatchdog watchdog = watchdog(5);
        assertThat(watchdog.layer().state()).isEqualTo(LayerState.READY);
        assertThat(watchdog.arm(until(30))).isNull();
        now = at(10);
        assertThat(watchdog.arm(until(40))).isNull();
        assertThat(device.calls).containsExactly("open", "timeout 25", "alive");
        assertThat(watchdog.layer().state()).isEqualTo(LayerState.ARMED);
    }

    @Test
    void aMarginOfMinusOneMeansHalfTheTtl() {
        watchdog(-1).arm(until(30));
        assertThat(device.calls).containsExactly("open", "timeout 15");
    }

    /// It would go on counting beyond the end of the lease.
    @Test
    void aProofThatIsOlderThanTheMarginDoesNotFeedIt() {
        LinuxWatchdog watchdog = watchdog(5);
        watchdog.arm(until(30));
        now = at(15);
        assertThat(watchdog.arm(until(39))).isNull();
        assertThat(device.calls).containsExactly("open", "timeout 25");
    }

    @Test
    void itIsNotOpenedByAProofThatIsTooOld() {
        now = at(6);
        assertThat(watchdog(5).arm(until(30))).contains("too late");
        assertThat(device.calls).isEmpty();
    }

    @Test
    void anotherTtlSetsAnotherTimeout() {
        LinuxWatchdog watchdog = watchdog(-1);
        watchdog.arm(until(30));
        watchdog.arm(new WriteDeadline.Term(at(20), timing(20, 5)));
        assertThat(device.calls).containsExactly("open", "timeout 15", "timeout 10");
    }

    @Test
    void underATtlThatPatroniDoesNotHaveItStrikesAfterTheGuard() {
        watchdog(5).arm(new WriteDeadline.Term(at(5), timing(5, 1)));
        assertThat(device.calls).containsExactly("open", "timeout 4");
    }

    @Test
    void aTimeoutBelowTheLoopsRhythmIsRefused() {
        assertThat(watchdog(21).arm(until(30))).contains("less than loop_wait");
        assertThat(device.calls).isEmpty();
    }

    @Test
    void aDeviceThatRoundsTheTimeoutUpIsStoppedAgain() {
        device.roundedUpToSeconds = 60;
        LinuxWatchdog watchdog = watchdog(5);
        assertThat(watchdog.arm(until(30))).contains("cannot be set to 25 s");
        assertThat(device.calls).containsExactly("open", "timeout 25", "stop");
        assertThat(watchdog.layer().state()).isEqualTo(LayerState.UNAVAILABLE);
        now = at(60);
        assertThat(watchdog.layer().state())
                .as("it may be tried again")
                .isEqualTo(LayerState.READY);
    }

    @Test
    void aDeviceThatIsNotThereIsToldSinceWhen() {
        device.unusable = "/dev/watchdog does not exist";
        LinuxWatchdog watchdog = watchdog(5);
        assertThat(watchdog.layer().missingSince()).isEqualTo(at(0));
        now = at(3);
        assertThat(watchdog.layer().missingSince()).isEqualTo(at(0));
        assertThat(watchdog.layer().reason()).isEqualTo("/dev/watchdog does not exist");
        device.unusable = null;
        assertThat(watchdog.layer().state()).as("it has come").isEqualTo(LayerState.READY);
        assertThat(watchdog.arm(until(33))).isNull();
        assertThat(watchdog.layer().missingSince()).isNull();
    }

    @Test
    void disarmingStopsIt() {
        LinuxWatchdog watchdog = watchdog(5);
        assertThat(watchdog.disarm()).isTrue();
        watchdog.arm(until(30));
        assertThat(watchdog.disarm()).isTrue();
        assertThat(device.calls).containsExactly("open", "timeout 25", "stop");
        assertThat(watchdog.layer().state()).isEqualTo(LayerState.READY);
    }

    @Test
    void aDeviceThatCannotBeStoppedIsFedInstead() {
        device.stoppable = false;
        LinuxWatchdog watchdog = watchdog(5);
        watchdog.arm(until(30));
        assertThat(watchdog.disarm()).isTrue();
        assertThat(watchdog.disarm()).isTrue();
        assertThat(device.calls).containsExactly("open", "timeout 25", "alive", "alive");
    }

    @Test
    void aDeviceThatRefusesToStopIsFedFromThenOn() {
        device.refusesToStop = true;
        LinuxWatchdog watchdog = watchdog(5);
        watchdog.arm(until(30));
        assertThat(watchdog.disarm()).isTrue();
        assertThat(watchdog.disarm()).isTrue();
        assertThat(device.calls).containsExactly("open", "timeout 25", "stop", "alive", "alive");
        now = at(10);
        assertThat(watchdog.arm(until(40))).isNull();
    }

    @Test
    void aTimeoutThatWasRefusedIsNotTakenForGoodLater() {
        device.stoppable = false;
        device.roundedUpToSeconds = 60;
        LinuxWatchdog watchdog = watchdog(5);
        assertThat(watchdog.arm(until(30))).contains("cannot be set to 25 s");
        assertThat(watchdog.arm(until(30))).contains("cannot be set to 25 s");
    }
}
