package io.tamada.rest.document;

import io.micrometer.core.instrument.Tags;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.decision.RuleId;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerStatus.ReplicationConnection;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.rest.AgentFacts;
import io.tamada.rest.health.HealthFacts.SyncRole;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The body of `GET /metrics`: all of Patroni's metrics, and Tamada's, which begin with `tamada_`.
public final class MetricsDocument {

    private MetricsDocument() {}

    /// @param term the write deadline, or null if this member is not the leader.
    public static byte[] of(
            StatusFacts facts, WriteDeadline.@Nullable Term term, Monotonic now, AgentFacts agent) {
        Metrics metrics = new Metrics(facts.header().scope(), facts.header().member().value());
        patroni(metrics, facts);
        positions(metrics, facts.status());
        replication(metrics, facts);
        cluster(metrics, facts);
        tamada(metrics, facts, term, now);
        ClusterMetrics.write(metrics, facts, agent.monitoring().eventTotals());
        return metrics.scrape(agent.featureMetrics().get()).getBytes(StandardCharsets.UTF_8);
    }

    private static void patroni(Metrics metrics, StatusFacts facts) {
        ServerStatus status = facts.status();
        metrics.gauge(
                "patroni_version",
                "Patroni version whose API this agent implements, with two digits for each part.",
                versionNumber(facts.header().patroniVersion()));
        metrics.gauge(
                "patroni_postgres_running",
                "1 if PostgreSQL is running, 0 otherwise.",
                facts.state().equals("running"));
        metrics.gauge(
                "patroni_postmaster_start_time",
                "Start time of PostgreSQL as a Unix timestamp.",
                status == null ? 0 : PostgresTimestamp.epochSeconds(status.postmasterStart()));
        metrics.gauge(
                "patroni_primary",
                "1 if this member is running as the primary, 0 otherwise.",
                facts.role().equals("primary"));
        metrics.gauge(
                "patroni_master",
                "Same as patroni_primary, under the name used before Patroni 4.",
                facts.role().equals("primary"));
        metrics.gauge(
                "patroni_standby_leader",
                "1 if this member is the leader of a standby cluster, 0 otherwise.",
                facts.role().equals("standby_leader"));
        metrics.gauge(
                "patroni_replica",
                "1 if this member is a replica, 0 otherwise.",
                facts.role().equals("replica"));
        metrics.gauge(
                "patroni_sync_standby",
                "1 if this member is a synchronous standby, 0 otherwise.",
                facts.syncRole() == SyncRole.SYNC);
        metrics.gauge(
                "patroni_quorum_standby",
                "1 if this member is a quorum standby, 0 otherwise.",
                facts.syncRole() == SyncRole.QUORUM);
    }

    private static void positions(Metrics metrics, @Nullable ServerStatus status) {
        ServerStatus standby = status != null && status.inRecovery() ? status : null;
        Lsn replayed = standby == null ? null : standby.replayed();
        Lsn received = standby == null ? null : standby.received();
        metrics.counter(
                "patroni_xlog_location",
                "Current WAL position in bytes, 0 if this member is not the primary.",
                bytes(status == null || standby != null ? null : status.written()));
        metrics.counter(
                "patroni_xlog_received_location",
                "Received WAL position in bytes, 0 if this member is not a standby.",
                bytes(received == null ? replayed : received));
        metrics.counter(
                "patroni_xlog_replayed_location",
                "Replayed WAL position in bytes, 0 if this member is not a standby.",
                bytes(replayed));
        String timestamp = standby == null ? null : standby.replayTimestamp();
        metrics.gauge(
                "patroni_xlog_replayed_timestamp",
                "Commit time of the last replayed transaction as a Unix timestamp, 0 if"
                        + " there is none.",
                timestamp == null ? 0 : PostgresTimestamp.epochSeconds(timestamp));
        metrics.gauge(
                "patroni_xlog_paused",
                "1 if WAL replay is paused, 0 otherwise.",
                standby != null && standby.replayPaused());
    }

    private static void replication(Metrics metrics, StatusFacts facts) {
        ServerStatus status = facts.status();
        metrics.gauge(
                "patroni_postgres_streaming",
                "1 if PostgreSQL is streaming WAL from another member, 0 otherwise.",
                Member.STREAMING.equals(facts.replicationState()));
        metrics.gauge(
                "patroni_postgres_in_archive_recovery",
                "1 if PostgreSQL is restoring WAL from the archive, 0 otherwise.",
                Member.IN_ARCHIVE_RECOVERY.equals(facts.replicationState()));
        metrics.gauge(
                "patroni_postgres_server_version",
                "Version number of PostgreSQL if it is running, 0 otherwise.",
                status == null ? 0 : status.serverVersion());
        metrics.counter(
                "patroni_postgres_timeline",
                "Timeline of PostgreSQL if it is running, 0 otherwise.",
                status == null ? 0 : status.timeline().id());
        metrics.gauge(
                "patroni_pending_restart",
                "1 if PostgreSQL needs a restart, 0 otherwise.",
                status != null && status.pendingRestart());
        MemberState state =
                facts.reading() == null || facts.state().equals("unknown")
                        ? null
                        : facts.reading().state().reported(facts.paused());
        metrics.gauge(
                "patroni_postgres_state",
                "State of PostgreSQL in Patroni's numbering, such as 5 for running; -1 if unknown.",
                state == null ? -1 : state.number());
    }

    private static void cluster(Metrics metrics, StatusFacts facts) {
        metrics.gauge(
                "patroni_cluster_unlocked",
                "1 if no member holds the leader lock, 0 otherwise.",
                facts.clusterUnlocked());
        metrics.gauge(
                "patroni_failsafe_mode_is_active",
                "1 if failsafe mode is currently keeping the leader in its role, 0 otherwise.",
                facts.failsafeActive());
        metrics.gauge(
                "patroni_dcs_last_seen",
                "Time of the last successful contact with etcd as a Unix timestamp.",
                (double) facts.dcsLastSeen());
        metrics.gauge(
                "patroni_is_paused", "1 if the cluster is paused, 0 otherwise.", facts.paused());
        Snapshot snapshot = facts.snapshot();
        ClusterView view = snapshot == null ? null : snapshot.view();
        metrics.gauge(
                "patroni_failsafe_mode_enabled",
                "1 if failsafe mode is configured, 0 otherwise.",
                snapshot != null && snapshot.config().failsafeMode());
        metrics.gauge(
                "patroni_failsafe_member",
                "1 if the failsafe key lists this member, 0 otherwise.",
                view != null
                        && view.failsafe().urls().containsKey(facts.header().member().value()));
        metrics.gauge(
                "patroni_failover_priority",
                "Value of the failover_priority tag of this member.",
                facts.header().tags().failoverPriority());
    }

    private static void tamada(
            Metrics metrics, StatusFacts facts, WriteDeadline.@Nullable Term term, Monotonic now) {
        metrics.gauge(
                "tamada_lease_remaining_seconds",
                "Seconds for which this member may still accept writes unless it renews"
                        + " its lease, 0 if it is not the leader. The only node of a cluster reports decades.",
                term == null ? 0 : remaining(now.until(term.mayWriteUntil())));
        Snapshot snapshot = facts.snapshot();
        if (snapshot != null) {
            loop(metrics, snapshot, now);
            StorageMetrics.write(metrics, snapshot.postgres().storage());
            RejoinMetrics.write(metrics, snapshot);
        }
        ServerStatus status = facts.status();
        if (status != null) {
            SlotMetrics.write(metrics, status);
        }
        if (status != null && !status.inRecovery() && status.written() != null) {
            lags(metrics, status, status.written());
        }
    }

    private static void loop(Metrics metrics, Snapshot snapshot, Monotonic now) {
        metrics.counter(
                "tamada_ticks_total",
                "Number of HA loop cycles since the agent started.",
                snapshot.ticks());
        metrics.gauge(
                "tamada_last_tick_age_seconds",
                "Seconds since the last HA loop cycle ended.",
                remaining(snapshot.at().until(now)));
        metrics.counter(
                "tamada_leader_changes_total",
                "Number of leader changes that this agent has observed.",
                snapshot.leaderChanges());
        if (snapshot.viewAt() != null) {
            metrics.gauge(
                    "tamada_dcs_last_read_age_seconds",
                    "Seconds since the start of the last successful read from etcd.",
                    remaining(snapshot.viewAt().until(now)));
        }
        FencingMetrics.write(metrics, snapshot.fencing());
        RuleId rule = snapshot.decision().rule();
        metrics.gauge(
                "tamada_rule_info",
                "Always 1; the labels contain the code and the message of the current HA rule.",
                Tags.of("code", rule.code(), "sentence", rule.message()),
                1);
    }

    /// A series must not occur twice, so connections with the same name and address count as one,
    /// with the largest of their lags.
    private static void lags(Metrics metrics, ServerStatus status, Lsn written) {
        Map<Tags, Long> lagBytes = new HashMap<>();
        Map<Tags, Double> lagSeconds = new HashMap<>();
        for (ReplicationConnection standby : status.replication()) {
            String address = standby.clientAddress() == null ? "" : standby.clientAddress();
            Tags labels =
                    Tags.of("application_name", standby.applicationName(), "client_addr", address);
            Lsn reached = standby.replayed() == null ? standby.flushed() : standby.replayed();
            if (reached != null) {
                lagBytes.merge(labels, Math.max(0, written.bytesSince(reached)), Math::max);
            }
            ReplicationLagStatus.of(standby, status.position())
                    .secondsByStage()
                    .forEach((stage, seconds) ->
                            lagSeconds.merge(labels.and("stage", stage), seconds, Math::max));
        }
        lagBytes.forEach((labels, lag) ->
                metrics.gauge(
                        "tamada_replication_lag_bytes",
                        "Replay lag of a connected standby in bytes.",
                        labels,
                        lag.doubleValue()));
        lagSeconds.forEach((labels, lag) ->
                metrics.gauge(
                        "tamada_replication_lag_seconds",
                        "Lag of a connected standby in seconds: the time between writing WAL on"
                                + " this server and the standby's confirmation.",
                        labels,
                        lag));
    }

    private static long bytes(@Nullable Lsn position) {
        return position == null ? 0 : position.value();
    }

    private static double remaining(Duration duration) {
        return Math.max(0, duration.toMillis()) / 1000.0;
    }

    /// Converts `4.1.3` to 40103. A part that is not a number counts as zero.
    private static int versionNumber(String version) {
        int number = 0;
        for (String part : version.split("\\.", -1)) {
            number = number * 100 + (part.matches("\\d{1,2}") ? Integer.parseInt(part) : 0);
        }
        return number;
    }
}
