package io.tamada.agent.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.fencing.FencingStatus.FencingMode;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.port.Fencing.Armed;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class FencingLayersTest {

    private static final WriteDeadline.Term TERM =
            new WriteDeadline.Term(
                    new Monotonic(Duration.ofSeconds(30).toNanos()),
                    new LeaseTiming(
                            Duration.ofSeconds(30),
                            Duration.ofSeconds(10),
                            Duration.ofSeconds(10)));

    private final FakeDevice device = new FakeDevice();

    private FencingLayers withWatchdog(FencingMode mode) {
        return new FencingLayers(null, new LinuxWatchdog(mode, 5, device, () -> new Monotonic(0)));
    }

    @Test
    void whereNothingIsWantedNothingIsMissing() {
        FencingLayers layers = new FencingLayers(null, null);
        assertThat(layers.observe()).isEqualTo(FencingStatus.OFF);
        assertThat(layers.arm(TERM)).isEqualTo(new Armed.Confirmed());
        assertThat(layers.disarm()).isTrue();
    }

    @Test
    void aRungThatIsMissingIsToldAndOneThatIsRequiredRefuses() {
        device.unusable = "no such device";
        assertThat(withWatchdog(FencingMode.AUTOMATIC).arm(TERM))
                .isEqualTo(new Armed.Incomplete("watchdog: no such device"));
        assertThat(withWatchdog(FencingMode.REQUIRED).arm(TERM))
                .isEqualTo(new Armed.Refused("watchdog: no such device"));
    }

    @Test
    void disarmingStopsTheWatchdog() {
        FencingLayers layers = withWatchdog(FencingMode.REQUIRED);
        assertThat(layers.arm(TERM)).isEqualTo(new Armed.Confirmed());
        assertThat(layers.disarm()).isTrue();
        assertThat(device.calls).containsExactly("open", "timeout 25", "stop");
    }

    @Test
    void aPinnedLockStopsTheWatchdog() {
        FencingLayers layers = withWatchdog(FencingMode.REQUIRED);
        var pinned = new WriteDeadline.Term(TERM.mayWriteUntil(), TERM.timing(), true);

        assertThat(layers.arm(TERM)).isEqualTo(new Armed.Confirmed());
        assertThat(layers.arm(pinned)).isEqualTo(new Armed.Confirmed());

        assertThat(device.calls).containsExactly("open", "timeout 25", "stop");
    }
}
