package io.tamada.rest.document;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.rest.Monitoring;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Metrics with the labels `cluster` and `node`. The leader tells of every standby, because one
/// that is dead tells nothing.
final class ClusterMetrics {

    /// @param bytes -1 for a standby that does not stream, as are the seconds.
    private record Lag(long bytes, double seconds) {}

    private static final Lag DISCONNECTED = new Lag(-1, -1);

    private ClusterMetrics() {}

    static void write(Metrics metrics, StatusFacts facts, Monitoring.@Nullable Past past) {
        String cluster = Metrics.label("cluster", facts.header().scope());
        String self = facts.header().member().value();
        family(
                metrics,
                "patroni_patroni_version",
                "The Patroni version whose API is spoken.",
                Map.of(Metrics.label("version", facts.header().patroniVersion()), 1),
                one -> one);
        family(
                metrics,
                "patroni_cluster_leader",
                "1 if this node leads, 0 otherwise.",
                Map.of(cluster + "," + Metrics.label("node", self), facts.leads()),
                leads -> leads ? 1 : 0);
        if (past != null) {
            family(
                    metrics,
                    "patroni_failover_count",
                    "Failovers of the cluster, without switchovers.",
                    Map.of(cluster, past),
                    Monitoring.Past::failovers);
        }
        ClusterView view = facts.snapshot() == null ? null : facts.snapshot().view();
        ServerStatus status = facts.status();
        if (!facts.leads() || view == null || status == null) {
            return;
        }
        Set<String> standbys = new TreeSet<>(past == null ? Set.of() : past.members());
        view.members().forEach(member -> standbys.add(member.name().value()));
        standbys.remove(self);
        Map<String, Lag> lags = new TreeMap<>();
        standbys.forEach(
                name ->
                        lags.put(
                                cluster + "," + Metrics.label("node", name),
                                lag(name, view, status)));
        family(
                metrics,
                "postgresql_streaming_replication_connected",
                "1 if the standby replicates, 0 otherwise.",
                lags,
                lag -> lag.equals(DISCONNECTED) ? 0 : 1);
        family(
                metrics,
                "postgresql_replication_lag_bytes",
                "How far its replay is behind; -1 when it is disconnected.",
                lags,
                Lag::bytes);
        family(
                metrics,
                "postgresql_replication_lag_seconds",
                "The same in time; NaN behind a cascade.",
                lags,
                Lag::seconds);
    }

    private static Lag lag(String name, ClusterView view, ServerStatus leader) {
        for (ServerStatus.ReplicationConnection standby : leader.replication()) {
            if (standby.applicationName().equals(name) && standby.replayed() != null) {
                Duration time = standby.lag().replay();
                return new Lag(
                        Math.max(0, leader.position().bytesSince(standby.replayed())),
                        time == null ? 0 : ReplicationPart.seconds(time));
            }
        }
        Member member = view.member(name);
        boolean isIndirect =
                member != null
                        && (member.tags().replicateFrom() != null || member.tags().noStream());
        return isIndirect && MemberHealth.trouble(view, member) == null
                ? new Lag(MemberHealth.lagBytes(view, member), Double.NaN)
                : DISCONNECTED;
    }

    private static <T> void family(
            Metrics metrics,
            String name,
            String help,
            Map<String, T> byLabels,
            Function<T, Number> value) {
        if (!byLabels.isEmpty()) {
            metrics.gauge(name, help);
            byLabels.forEach(
                    (labels, one) -> metrics.sample(name, labels, value.apply(one).toString()));
        }
    }
}
