package io.tamada.features.health;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.features.api.Diagnosis.Grade;
import io.tamada.features.health.HealthReport.HealthFinding;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Everything that the checks know about this member at one moment.
///
/// @param disks the forecast for the file system `data`, and for `wal` if that is a separate one.
/// @param etcd null if the node runs no etcd member.
record MemberHealthState(
        String self,
        ClusterView view,
        @Nullable ServerStatus status,
        RemedyCommands commands,
        ServerCheckRunner.ServerResults server,
        SortedMap<String, DiskTrend.DiskForecast> disks,
        List<StandbyLagTracker.StandbyDelay> lags,
        EtcdMetricsPoller.@Nullable EtcdResults etcd) {

    /// Returns null unless the server is a primary that has been checked.
    @Nullable DatabaseFindings databases() {
        ServerSurvey facts = server.facts();
        return facts == null || !facts.isPrimary()
                ? null
                : new DatabaseFindings(facts, server.databases(), commands);
    }

    /// Returns both versions if this member sorts text with other libraries than the leader.
    @Nullable String collationDifference() {
        Member own = view.member(self);
        Member leader = view.leaderMember();
        return own == null || leader == null || !own.collations().differsFrom(leader.collations())
                ? null
                : "this member has %s, but the leader %s has %s"
                        .formatted(own.collations(), leader.name(), leader.collations());
    }

    HealthReport report() {
        List<HealthFinding> findings = new ArrayList<>();
        if (server.failure() != null) {
            findings.add(
                    HealthFinding.problem(
                                    "health checks",
                                    Grade.WARN,
                                    "the last query of PostgreSQL has failed, so the results are missing or out of date",
                                    "the query is repeated; if it keeps failing, read the PostgreSQL log")
                            .withDetail(server.failure()));
        }
        if (server.facts() != null) {
            findings.addAll(new ServerFindings(server.facts(), view, self, commands).all());
        }
        DatabaseFindings databases = databases();
        if (databases != null) {
            findings.addAll(databases.all());
        }
        String difference = collationDifference();
        if (difference != null) {
            findings.add(
                    HealthFinding.problem(
                            "collation versions",
                            Grade.WARN,
                            difference,
                            "queries on this standby can miss rows, so install the leader's versions of these libraries, and restart PostgreSQL"));
        }
        disks.forEach(
                (filesystem, forecast) -> findings.add(DiskTrend.finding(filesystem, forecast)));
        lags.forEach(lag -> findings.add(lag.finding()));
        if (status != null && status.replayPaused() && status.whyReplayWaits() == null) {
            findings.add(
                    HealthFinding.problem(
                                    "replication lag",
                                    Grade.WARN,
                                    "WAL replay is paused on this standby",
                                    "resume it, unless the pause is intended")
                            .withCommand(commands.psql("SELECT pg_wal_replay_resume()")));
        }
        if (etcd != null) {
            findings.add(etcd.finding());
        }
        return new HealthReport(self, server.checkedAt(), findings);
    }
}
