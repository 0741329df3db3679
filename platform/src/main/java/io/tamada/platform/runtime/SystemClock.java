package io.tamada.platform.runtime;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.os.PosixClock;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;

/// Provides `CLOCK_BOOTTIME` for decisions, and the wall clock for timestamps and scheduled
/// operations.
public final class SystemClock implements TimeSource {

    private final PosixClock boottime = new PosixClock();

    @Override
    public Monotonic now() {
        return boottime.now();
    }

    @Override
    public Duration untilWall(long epochMillis) {
        return Duration.ofMillis(epochMillis - System.currentTimeMillis());
    }

    @Override
    public String wallTime() {
        return IsoTimestamp.of(OffsetDateTime.now(ZoneOffset.UTC));
    }
}
