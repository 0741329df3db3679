package io.tamada.features.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.postgres.Storage;
import io.tamada.core.time.Monotonic;
import io.tamada.features.health.HealthReport.HealthFinding;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class DiskTrendTest {

    private static final long GB = 1_000_000_000;

    private final DiskTrend trend = new DiskTrend();
    private Monotonic now = new Monotonic(0);
    private long used = 0;
    private long total = 100 * GB;

    private DiskTrend.DiskForecast grow(int seconds, long bytesPerSecond) {
        for (int passed = 0; passed < seconds; passed += 10) {
            now = now.plus(Duration.ofSeconds(10));
            used += 10 * bytesPerSecond;
            trend.observe(now, new Storage.Space(total - used, total));
        }
        return Objects.requireNonNull(trend.forecast());
    }

    @Test
    void aSlowGrowthIsReportedOnlyAfterItHasLasted() {
        assertThat(grow(20, 2_000_000).secondsUntilFull()).isInfinite();
        assertThat(grow(280, 2_000_000)).isEqualTo(new DiskTrend.DiskForecast(49_700, false));
        assertThat(grow(3300, 2_000_000)).isEqualTo(new DiskTrend.DiskForecast(46_400, true));
    }

    @Test
    void aCheckThatPassesNeverPredictsAFullDiskWithinADay() {
        assertThat(DiskTrend.finding("data", grow(300, 10_000_000)))
                .isEqualTo(
                        HealthFinding.ok(
                                "data disk",
                                "the used space has grown, but too briefly for a forecast"));
        assertThat(DiskTrend.finding("data", grow(300, 10_000_000)).toString())
                .contains("WARN", "full in 2");
        assertThat(DiskTrend.finding("data", grow(3600, 100_000)).toString())
                .contains("OK", "full in 10");
    }

    @Test
    void aSuddenGrowthIsNotAveragedAway() {
        assertThat(grow(7200, 0).secondsUntilFull()).isInfinite();
        assertThat(grow(300, 100_000_000)).isEqualTo(new DiskTrend.DiskForecast(700, true));
    }

    @Test
    void aLoadThatHasEndedIsNoLongerExtrapolated() {
        var _ = grow(3600, 1000);
        assertThat(grow(120, 400_000_000).isSoon()).isTrue();
        var _ = grow(300, 1000);
        for (int minute = 0; minute < 60; minute++) {
            assertThat(grow(60, 1000).secondsUntilFull()).isGreaterThan(1e7);
        }
    }

    @Test
    void repeatedLoadsAreReportedBetweenTwoOfThem() {
        for (int load = 0; load < 5; load++) {
            var _ = grow(10, GB);
            var _ = grow(890, 0);
        }
        assertThat(grow(0, 0).secondsUntilFull()).isLessThan(7200);
    }

    @Test
    void freeSpaceThatSnapshotsTakeCountsAsGrowth() {
        for (int step = 0; step < 30; step++) {
            total -= GB;
            var _ = grow(10, 0);
        }
        assertThat(grow(0, 0)).isEqualTo(new DiskTrend.DiskForecast(700, true));
    }

    @Test
    void aLargerDiskEndsTheWarningButNotTheForecast() {
        assertThat(grow(600, 100_000_000).isSoon()).isTrue();
        total *= 100;
        DiskTrend.DiskForecast forecast = grow(10, 100_000_000);
        assertThat(forecast.isSoon()).isFalse();
        assertThat(forecast.secondsUntilFull()).isFinite();
    }
}
