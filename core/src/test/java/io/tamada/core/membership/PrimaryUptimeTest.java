package io.tamada.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.MemberName;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PrimaryUptimeTest {

    private final PrimaryUptime uptime = new PrimaryUptime();

    private boolean isSettled(@Nullable String primary, int second) {
        return uptime.observe(
                primary == null ? null : new MemberName(primary),
                new Monotonic(Duration.ofSeconds(second).toNanos()));
    }

    @Test
    void everyNewPrimarySettlesAfterTenSeconds() {
        assertThat(isSettled("a", 0)).isFalse();
        assertThat(isSettled("a", 9)).isFalse();
        assertThat(isSettled("a", 10)).isTrue();
        assertThat(isSettled("b", 11)).isFalse();
        assertThat(isSettled("b", 21)).isTrue();
    }

    @Test
    void aRestartOfThePrimaryBeginsTheWaitAgain() {
        assertThat(isSettled("a", 0)).isFalse();
        assertThat(isSettled(null, 20)).isFalse();
        assertThat(isSettled(null, 40)).isFalse();
        assertThat(isSettled("a", 41)).isFalse();
        assertThat(isSettled("a", 51)).isTrue();
    }
}
