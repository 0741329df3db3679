package io.tamada.features.health;

import io.tamada.command.ReadableUnits;
import io.tamada.core.postgres.Storage;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.Diagnosis.Grade;
import io.tamada.features.health.HealthReport.HealthFinding;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Predicts when one file system will be full, from the growth of its used space.
final class DiskTrend {

    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);
    private static final Duration SHORTEST_SPAN = Duration.ofSeconds(30);

    /// The short window sees a sudden growth, and the long one a slow growth.
    private static final Duration SHORT_WINDOW = Duration.ofMinutes(5);

    private static final Duration LONG_WINDOW = Duration.ofHours(1);

    /// The long window counts with the slowest of its parts, so that a load that has ended is not
    /// taken for a lasting growth.
    private static final int LONG_WINDOW_PARTS = 3;

    /// A growth is a reason to warn if it fills the disk within this multiple of the time for which
    /// it was observed. That is a day for the long window.
    private static final int WARNING_FACTOR = 24;

    private record DiskSample(Monotonic at, long usedBytes, long freeBytes) {}

    /// @param secondsUntilFull infinite if the used space is not growing.
    record DiskForecast(double secondsUntilFull, boolean isSoon) {}

    private final ArrayDeque<DiskSample> samples = new ArrayDeque<>();

    /// @param space null if it is not known, or if its growth predicts nothing.
    synchronized void observe(Monotonic now, Storage.@Nullable Space space) {
        if (space == null) {
            samples.clear();
        } else if (samples.isEmpty()
                || now.isAtOrAfter(samples.getLast().at().plus(SAMPLE_INTERVAL))) {
            samples.add(
                    new DiskSample(now, space.totalBytes() - space.freeBytes(), space.freeBytes()));
            samples.removeIf(sample -> sample.at().plus(LONG_WINDOW).isBefore(now));
        }
    }

    /// Returns null if the space is not known.
    synchronized @Nullable DiskForecast forecast() {
        if (samples.isEmpty()) {
            return null;
        }
        DiskForecast recent = forecast(SHORT_WINDOW, 1);
        DiskForecast overall = forecast(LONG_WINDOW, LONG_WINDOW_PARTS);
        return new DiskForecast(
                Math.min(recent.secondsUntilFull(), overall.secondsUntilFull()),
                recent.isSoon() || overall.isSoon());
    }

    private DiskForecast forecast(Duration window, int parts) {
        DiskSample last = samples.getLast();
        List<DiskSample> recent =
                samples.stream().filter(it -> it.at().plus(window).isAtOrAfter(last.at())).toList();
        long span = recent.getFirst().at().until(last.at()).toSeconds();
        double seconds = 0;
        for (int part = 0; part < parts; part++) {
            DiskSample from = recent.get((recent.size() - 1) * part / parts);
            DiskSample to = recent.get((recent.size() - 1) * (part + 1) / parts);
            // On ZFS, snapshots and other datasets take free space without adding to the used one.
            long growth =
                    Math.max(to.usedBytes() - from.usedBytes(), from.freeBytes() - to.freeBytes());
            if (span < SHORTEST_SPAN.toSeconds() || growth <= 0) {
                return new DiskForecast(Double.POSITIVE_INFINITY, false);
            }
            long elapsed = from.at().until(to.at()).toSeconds();
            seconds = Math.max(seconds, (double) last.freeBytes() * elapsed / growth);
        }
        return new DiskForecast(seconds, seconds < (double) span * WARNING_FACTOR);
    }

    static HealthFinding finding(String filesystem, DiskForecast forecast) {
        String check = filesystem.equals("wal") ? "WAL disk" : "data disk";
        if (Double.isInfinite(forecast.secondsUntilFull())) {
            return HealthFinding.ok(check, "no growth has been measured");
        }
        if (!forecast.isSoon()
                && forecast.secondsUntilFull() < LONG_WINDOW.toSeconds() * WARNING_FACTOR) {
            return HealthFinding.ok(
                    check, "the used space has grown, but too briefly for a forecast");
        }
        String summary =
                "full in %s at the present rate"
                        .formatted(
                                ReadableUnits.duration(
                                        Duration.ofSeconds((long) forecast.secondsUntilFull())));
        return forecast.isSoon()
                ? HealthFinding.problem(
                        check,
                        Grade.WARN,
                        summary,
                        "enlarge the disk or free space on it, and check whether a replication slot or failing archiving retains WAL")
                : HealthFinding.ok(check, summary);
    }
}
