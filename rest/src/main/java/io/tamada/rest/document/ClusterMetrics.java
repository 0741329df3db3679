package io.tamada.rest.document;

import io.micrometer.core.instrument.Tags;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.rest.MonitoringState.EventTotals;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The metrics with the labels `cluster` and `node`. The leader reports on every standby, because
/// a failed standby cannot report on itself.
final class ClusterMetrics {

    /// @param bytes -1 for a standby that does not stream, as are the seconds.
    private record LagSample(long bytes, double seconds) {}

    private static final LagSample DISCONNECTED = new LagSample(-1, -1);

    private ClusterMetrics() {}

    static void write(Metrics metrics, StatusFacts facts, @Nullable EventTotals totals) {
        Tags cluster = Tags.of("cluster", facts.header().scope());
        String self = facts.header().member().value();
        metrics.gauge(
                "patroni_patroni_version",
                "Patroni version whose API this agent implements, in the label version.",
                Tags.of("version", facts.header().patroniVersion()),
                1);
        metrics.gauge(
                "patroni_cluster_leader",
                "1 if this member is the leader, 0 otherwise.",
                cluster.and("node", self),
                facts.leads() ? 1 : 0);
        if (totals != null) {
            metrics.gauge(
                    "patroni_failover_count",
                    "Number of failovers in the cluster, excluding switchovers.",
                    cluster,
                    (double) totals.failovers());
        }
        ClusterView view = facts.snapshot() == null ? null : facts.snapshot().view();
        ServerStatus status = facts.status();
        if (!facts.leads() || view == null || status == null) {
            return;
        }
        Set<String> standbys = new TreeSet<>(totals == null ? Set.of() : totals.members());
        view.members().forEach(member -> standbys.add(member.name().value()));
        standbys.remove(self);
        for (String name : standbys) {
            Tags labels = cluster.and("node", name);
            LagSample lag = lag(name, view, status);
            metrics.gauge(
                    "postgresql_streaming_replication_connected",
                    "1 if the standby is replicating, 0 otherwise.",
                    labels,
                    lag.equals(DISCONNECTED) ? 0 : 1);
            metrics.gauge(
                    "postgresql_replication_lag_bytes",
                    "Replay lag of the standby in bytes; -1 if the standby is disconnected.",
                    labels,
                    (double) lag.bytes());
            metrics.gauge(
                    "postgresql_replication_lag_seconds",
                    "Replay lag of the standby in seconds; -1 if the standby is disconnected,"
                            + " NaN for a cascading standby.",
                    labels,
                    lag.seconds());
        }
    }

    private static LagSample lag(String name, ClusterView view, ServerStatus leader) {
        for (ServerStatus.ReplicationConnection standby : leader.replication()) {
            if (standby.applicationName().equals(name) && standby.replayed() != null) {
                Duration time = standby.lag().replay();
                return new LagSample(
                        Math.max(0, leader.position().bytesSince(standby.replayed())),
                        time == null ? 0 : time.toNanos() / 1e9);
            }
        }
        Member member = view.member(name);
        boolean isIndirect =
                member != null
                        && (member.tags().replicateFrom() != null || member.tags().noStream());
        return isIndirect && MemberHealth.problem(view, member) == null
                ? new LagSample(MemberHealth.lagBytes(view, member), Double.NaN)
                : DISCONNECTED;
    }
}
