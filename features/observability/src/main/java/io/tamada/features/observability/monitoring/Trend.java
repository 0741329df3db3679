package io.tamada.features.observability.monitoring;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;

/// Samples the WAL rate and the largest lag for the dashboard's charts.
final class Trend {

    private static final Duration STEP = Duration.ofSeconds(5);
    private static final Duration KEPT = Duration.ofMinutes(15);

    private record Point(Monotonic at, Lsn position, long bytesPerSecond, long lagBytes) {}

    private final ArrayDeque<Point> points = new ArrayDeque<>();

    synchronized void observed(Snapshot snapshot) {
        ClusterView view = snapshot.view();
        ServerStatus status = snapshot.postgres().status();
        Point last = points.peekLast();
        if (view == null
                || status == null
                || (last != null && status.askedAt().isBefore(last.at().plus(STEP)))) {
            return;
        }
        Monotonic at = status.askedAt();
        long rate =
                last == null
                        ? 0
                        : Math.max(0, status.position().bytesSince(last.position()))
                                * 1000
                                / last.at().until(at).toMillis();
        points.add(
                new Point(
                        at,
                        status.position(),
                        rate,
                        view.members().stream()
                                .mapToLong(member -> MemberHealth.lagBytes(view, member))
                                .max()
                                .orElse(0)));
        points.removeIf(point -> point.at().plus(KEPT).isBefore(at));
    }

    /// Returns the samples in the form of [ClusterOverview#trend].
    synchronized List<List<Long>> samples(Monotonic now) {
        return points.stream()
                .map(point ->
                        List.of(
                                point.at().until(now).toSeconds(),
                                point.bytesPerSecond(),
                                point.lagBytes()))
                .toList();
    }
}
