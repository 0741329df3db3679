package io.tamada.features.health;

import io.tamada.command.ReadableUnits;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.features.api.Diagnosis.Grade;
import io.tamada.features.health.HealthReport.HealthFinding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Measures on the leader how long each standby has been missing WAL that the leader has.
///
/// The time since the last replayed commit grows on an idle primary, and `pg_stat_replication` has
/// no row for a disconnected standby. This class instead remembers when the leader has reached each
/// position, so it needs neither a connection to the standby nor synchronized clocks.
final class StandbyLagTracker {

    private static final Duration WARNING = Duration.ofMinutes(1);
    private static final int MAX_POSITIONS = 512;

    /// @param isInService false for a standby that neither serves reads nor can be promoted, as is
    ///     usual for a delayed standby.
    /// @param cause why the standby may be behind.
    record StandbyDelay(String standby, Duration lag, boolean isInService, String cause) {

        HealthFinding finding() {
            String summary =
                    lag.isZero()
                            ? standby + " has replayed all WAL"
                            : "%s is %s behind"
                                    .formatted(
                                            standby,
                                            lag.toSeconds() == 0
                                                    ? "less than 1 s"
                                                    : ReadableUnits.duration(lag));
            return isInService && lag.compareTo(WARNING) > 0
                    ? HealthFinding.problem("replication lag", Grade.WARN, summary, cause)
                    : HealthFinding.ok("replication lag", summary);
        }
    }

    private record ReachedPosition(Lsn position, Monotonic at) {}

    private record KnownStandby(Lsn replayed, boolean isInService) {}

    private final List<ReachedPosition> positions = new ArrayList<>();
    private final Map<String, KnownStandby> standbys = new HashMap<>();
    private volatile List<StandbyDelay> lags = List.of();

    List<StandbyDelay> lags() {
        return lags;
    }

    /// Forgets everything, because this member is not the leader.
    void reset() {
        positions.clear();
        standbys.clear();
        lags = List.of();
    }

    /// @param names the other members, including those whose key has expired.
    void observe(ServerStatus leader, ClusterView view, Set<String> names) {
        standbys.keySet().retainAll(names);
        if (positions.isEmpty()
                || leader.position().bytesSince(positions.getLast().position()) > 0) {
            positions.add(new ReachedPosition(leader.position(), leader.askedAt()));
        }
        lags = names.stream().sorted().map(name -> lag(name, leader, view.member(name))).toList();
        // The newest position is kept, so that the time at which it was reached is not lost.
        while (positions.size() > 1
                && standbys.values().stream()
                        .allMatch(it ->
                                it.replayed().bytesSince(positions.getFirst().position()) >= 0)) {
            positions.removeFirst();
        }
        if (positions.size() > MAX_POSITIONS) {
            for (int index = MAX_POSITIONS / 2; index > 0; index -= 2) {
                positions.remove(index);
            }
        }
    }

    private StandbyDelay lag(String name, ServerStatus leader, @Nullable Member member) {
        ServerStatus.ReplicationConnection connection =
                leader.replication().stream()
                        .filter(it -> it.applicationName().equals(name) && it.replayed() != null)
                        .findFirst()
                        .orElse(null);
        KnownStandby known = standbys.getOrDefault(name, new KnownStandby(Lsn.ZERO, true));
        Lsn published =
                member == null
                        ? null
                        : member.replayedLocation() != null
                                ? member.replayedLocation()
                                : member.walLocation();
        Lsn replayed =
                connection != null
                        ? Objects.requireNonNull(connection.replayed())
                        : Lsn.max(
                                known.replayed(), Objects.requireNonNullElse(published, Lsn.ZERO));
        boolean isInService =
                member == null
                        ? known.isInService()
                        : !(member.tags().neverLeads() && member.tags().noLoadBalance());
        standbys.put(name, new KnownStandby(replayed, isInService));

        Duration lag = age(replayed, leader);
        // PostgreSQL's measurement is finer, and covers the time before this agent was started.
        Duration measured = connection == null ? null : connection.lag().replay();
        if (measured != null
                && leader.position().bytesSince(replayed) > 0
                && measured.compareTo(lag) > 0) {
            lag = measured;
        }
        Lsn received = connection == null ? null : connection.flushed();
        String cause;
        if (received == null) {
            cause =
                    "it is not connected to the leader; run tamada why "
                            + name
                            + " to see what its agent is doing";
        } else if (age(received, leader).compareTo(lag.dividedBy(2)) > 0) {
            cause = "it receives WAL too slowly; check the network and its disk";
        } else {
            cause =
                    "it has received the WAL, but its replay is paused or slow; check its disk, and look for long queries on it";
        }
        return new StandbyDelay(name, lag, isInService, cause);
    }

    /// Returns for how long the leader has been beyond this position.
    private Duration age(Lsn position, ServerStatus leader) {
        return positions.stream()
                .filter(it -> it.position().bytesSince(position) > 0)
                .findFirst()
                .map(it -> it.at().until(leader.askedAt()))
                .orElse(Duration.ZERO);
    }
}
