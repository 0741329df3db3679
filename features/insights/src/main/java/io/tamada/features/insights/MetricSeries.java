package io.tamada.features.insights;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Storage;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Keeps the samples of the last hour, and derives rates from the counters of successive samples.
final class MetricSeries {

    static final Duration INTERVAL = Duration.ofSeconds(10);
    static final Duration RETENTION = Duration.ofHours(1);

    /// A cycle of the HA loop that comes slightly early must not be skipped.
    static final Duration MIN_INTERVAL = Duration.ofSeconds(8);

    /// If the HA loop has stalled, its last snapshot must not appear as a current measurement.
    private static final Duration MAX_SNAPSHOT_AGE = Duration.ofMinutes(2);

    private record WalReading(Monotonic at, Lsn position, @Nullable Long bytesPerSecond) {}

    private record MetricReading(
            Monotonic at,
            @Nullable ServerCounters counters,
            @Nullable Double transactionsPerSecond,
            @Nullable WalReading wal,
            Map<String, Long> lags,
            Storage.@Nullable Space disk) {}

    private final ArrayDeque<MetricReading> readings = new ArrayDeque<>();

    synchronized boolean isDue(Monotonic now) {
        return readings.isEmpty() || !now.isBefore(readings.getLast().at().plus(MIN_INTERVAL));
    }

    synchronized void add(
            Monotonic now, @Nullable Snapshot snapshot, @Nullable ServerCounters counters) {
        MetricReading last = readings.peekLast();
        Snapshot current =
                snapshot == null || snapshot.at().plus(MAX_SNAPSHOT_AGE).isBefore(now)
                        ? null
                        : snapshot;
        readings.add(
                new MetricReading(
                        now,
                        counters,
                        last == null || counters == null
                                ? null
                                : transactionRate(last, now, counters),
                        current == null ? null : wal(last == null ? null : last.wal(), current),
                        current == null ? Map.of() : lags(current),
                        current == null ? null : current.postgres().storage().data()));
        while (readings.getFirst().at().plus(RETENTION).isBefore(now)) {
            readings.removeFirst();
        }
    }

    private static @Nullable Double transactionRate(
            MetricReading last, Monotonic now, ServerCounters counters) {
        ServerCounters before = last.counters();
        Double rate =
                before == null
                        ? null
                        : rate(
                                counters.transactions() - before.transactions(),
                                last.at().until(now));
        return rate == null ? null : Math.round(rate * 10) / 10.0;
    }

    private static @Nullable WalReading wal(@Nullable WalReading last, Snapshot snapshot) {
        ServerStatus status = snapshot.postgres().status();
        if (status == null) {
            return null;
        }
        if (last != null && last.at().equals(status.askedAt())) {
            return last;
        }
        Double rate =
                last == null
                        ? null
                        : rate(
                                status.position().bytesSince(last.position()),
                                last.at().until(status.askedAt()));
        return new WalReading(
                status.askedAt(), status.position(), rate == null ? null : Math.round(rate));
    }

    /// A counter decreases after a reset, a rewind or the drop of a database. Its rate is then
    /// unknown.
    private static @Nullable Double rate(long increase, Duration time) {
        return increase < 0 || time.toMillis() <= 0 ? null : increase * 1000.0 / time.toMillis();
    }

    private static Map<String, Long> lags(Snapshot snapshot) {
        ClusterView view = snapshot.view();
        if (view == null || view.leaderMember() == null || snapshot.storeFailure() != null) {
            return Map.of();
        }
        Map<String, Long> lags = new TreeMap<>();
        for (Member member : view.members()) {
            if (!member.equals(view.leaderMember()) && member.state() == MemberState.RUNNING) {
                lags.put(member.name().value(), MemberHealth.lagBytes(view, member));
            }
        }
        // Members publish their positions at different times, so the primary's own view is better.
        ServerStatus status = snapshot.postgres().status();
        if (status != null && !status.inRecovery()) {
            for (ServerStatus.ReplicationConnection standby : status.replication()) {
                if (standby.replayed() != null) {
                    lags.replace(
                            standby.applicationName(),
                            Math.max(0, status.position().bytesSince(standby.replayed())));
                }
            }
        }
        return Map.copyOf(lags);
    }

    /// The times are derived from the monotonic clock, so they stay in order if the wall clock is
    /// set.
    synchronized List<MetricSample> samples(Duration period, Monotonic now, Instant wallClock) {
        return readings.stream()
                .filter(reading -> !reading.at().plus(period).isBefore(now))
                .map(reading -> sample(reading, wallClock.minus(reading.at().until(now))))
                .toList();
    }

    private static MetricSample sample(MetricReading reading, Instant time) {
        ServerCounters counters = reading.counters();
        WalReading wal = reading.wal();
        Storage.Space disk = reading.disk();
        return new MetricSample(
                time.truncatedTo(ChronoUnit.SECONDS),
                reading.transactionsPerSecond(),
                counters == null ? null : counters.connections(),
                counters == null ? null : counters.maxConnections(),
                counters == null ? null : counters.databaseSizeBytes(),
                wal == null ? null : wal.bytesPerSecond(),
                reading.lags(),
                disk == null ? null : disk.totalBytes() - disk.freeBytes(),
                disk == null ? null : disk.freeBytes(),
                disk == null ? null : disk.totalBytes());
    }
}
