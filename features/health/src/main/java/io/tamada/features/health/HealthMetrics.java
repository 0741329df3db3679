package io.tamada.features.health;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// Writes the metrics of one scrape. No label has the name of a database, a sequence or a role, so
/// the number of series is fixed, and a scrape without a login reveals no name.
///
/// The metrics bypass Micrometer's meters, which cannot export the histogram of another process.
final class HealthMetrics {

    private final Labels common;
    private final MetricSnapshots.Builder snapshots = MetricSnapshots.builder();

    private HealthMetrics(Labels common) {
        this.common = common;
    }

    static void bind(MeterRegistry registry, String scope, Supplier<MemberHealthState> state) {
        MultiCollector collector =
                () -> {
                    MemberHealthState now = state.get();
                    return new HealthMetrics(Labels.of("scope", scope, "name", now.self()))
                            .write(now);
                };
        ((PrometheusMeterRegistry) registry).getPrometheusRegistry().register(collector);
    }

    private MetricSnapshots write(MemberHealthState state) {
        gauge(
                "tamada_health_check_failing",
                "1 if the last query of the health checks has failed, 0 otherwise.",
                state.server().failure() == null ? 0 : 1);
        gauge(
                "tamada_collation_differs_from_leader",
                "1 if this member has another version of the C library or of ICU than the leader, 0 otherwise.",
                state.collationDifference() == null ? 0 : 1);
        ServerSurvey facts = state.server().facts();
        if (facts != null) {
            server(facts);
        }
        DatabaseFindings databases = state.databases();
        if (databases != null) {
            gauge(
                    "tamada_sequence_used_ratio",
                    "Largest fraction that a sequence has used of its own range or of the range of its column.",
                    databases.highestSequenceUse());
            gauge(
                    "tamada_collation_outdated_databases",
                    "Number of databases that use a collation whose recorded version differs from that of the library.",
                    (double) databases.outdatedDatabases());
            gauge(
                    "tamada_health_unchecked_databases",
                    "Number of databases whose sequences and collations have not been checked yet, or whose last check has failed.",
                    (double) databases.uncheckedDatabases());
        }
        gauges(
                "tamada_disk_until_full_seconds",
                "Time until the file system is full at the present rate, in seconds; +Inf if its used space is not growing.",
                state.disks().entrySet(),
                disk -> Labels.of("filesystem", disk.getKey()),
                disk -> disk.getValue().secondsUntilFull());
        gauges(
                "tamada_standby_lag_seconds",
                "Time for which the leader has had WAL that the standby has not replayed, in seconds, also if the standby is disconnected or cascading.",
                state.lags(),
                lag ->
                        Labels.of(
                                "node",
                                lag.standby(),
                                "in_service",
                                Boolean.toString(lag.isInService())),
                lag -> lag.lag().toMillis() / 1000.0);
        EtcdSample etcd = state.etcd() == null ? null : state.etcd().sample();
        if (etcd != null) {
            etcd(etcd);
        }
        return snapshots.build();
    }

    private void server(ServerSurvey facts) {
        Long failures = facts.checksumFailures();
        if (failures != null) {
            counter(
                    "tamada_checksum_failures",
                    "Number of page reads that have failed the checksum verification on this member; absent if data checksums are off.",
                    failures.doubleValue());
        }
        if (!facts.isPrimary()) {
            return;
        }
        List<WraparoundCounter> counters = WraparoundCounter.of(facts);
        Function<WraparoundCounter, Labels> labels =
                counter -> Labels.of("counter", counter.label());
        gauges(
                "tamada_wraparound_age",
                "Age of the oldest unfrozen ID in any database, for the counters xid and multixact.",
                counters,
                labels,
                WraparoundCounter::age);
        gauges(
                "tamada_wraparound_warning_age",
                "Age above which autovacuum is not keeping up: twice its freeze_max_age, but at most 1.2 billion.",
                counters,
                labels,
                WraparoundCounter::warningAge);
        Double memberUse = facts.multixactMemberUse();
        if (memberUse != null) {
            gauge(
                    "tamada_multixact_members_used_ratio",
                    "Used share of the space for multixact members, from 0 to 1; absent from PostgreSQL 19 on, which has no such limit.",
                    memberUse);
        }
        gauges(
                "tamada_vacuum_horizon_age",
                "Number of transactions by which the oldest holder of each kind (prepared_transaction, transaction, slot, snapshot or standby) holds back VACUUM.",
                List.of(ServerSurvey.HolderKind.values()),
                kind -> Labels.of("holder", kind.label()),
                kind ->
                        facts.holders().stream()
                                .filter(it -> it.kind() == kind)
                                .mapToLong(ServerSurvey.HorizonHolder::age)
                                .max()
                                .orElse(0));
    }

    private void etcd(EtcdSample sample) {
        gauge(
                EtcdSample.HAS_LEADER,
                "1 if this node's etcd member knows a leader, 0 otherwise.",
                sample.hasLeader() ? 1 : 0);
        counter(
                EtcdSample.LEADER_CHANGES,
                "Number of changes of etcd's leader that this node's etcd member has seen.",
                sample.leaderChanges());
        counter(
                EtcdSample.PROPOSALS,
                "Number of consensus proposals that this node's etcd member has committed.",
                sample.proposalsCommitted());
        List<Long> counts = new ArrayList<>();
        long below = 0;
        for (long cumulative : sample.fsyncBuckets().values()) {
            counts.add(cumulative - below);
            below = cumulative;
        }
        snapshots.metricSnapshot(
                HistogramSnapshot.builder()
                        .name(EtcdSample.FSYNC)
                        .help("Duration of the WAL flushes of this node's etcd member, in seconds.")
                        .dataPoint(
                                HistogramSnapshot.HistogramDataPointSnapshot.builder()
                                        .labels(common)
                                        .sum(sample.fsyncSeconds())
                                        .classicHistogramBuckets(
                                                ClassicHistogramBuckets.of(
                                                        List.copyOf(sample.fsyncBuckets().keySet()),
                                                        counts))
                                        .build())
                        .build());
    }

    private void counter(String name, String help, double value) {
        snapshots.metricSnapshot(
                CounterSnapshot.builder()
                        .name(name)
                        .help(help)
                        .dataPoint(
                                CounterSnapshot.CounterDataPointSnapshot.builder()
                                        .labels(common)
                                        .value(value)
                                        .build())
                        .build());
    }

    private void gauge(String name, String help, double value) {
        gauges(name, help, List.of(value), _ -> Labels.EMPTY, it -> it);
    }

    private <T> void gauges(
            String name,
            String help,
            Collection<T> rows,
            Function<T, Labels> labels,
            Function<T, Number> value) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
        for (T row : rows) {
            gauge.dataPoint(
                    GaugeSnapshot.GaugeDataPointSnapshot.builder()
                            .labels(common.merge(labels.apply(row)))
                            .value(value.apply(row).doubleValue())
                            .build());
        }
        if (!rows.isEmpty()) {
            snapshots.metricSnapshot(gauge.build());
        }
    }
}
