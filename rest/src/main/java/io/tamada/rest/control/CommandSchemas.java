package io.tamada.rest.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Describes the bodies of the commands outside `/v1` for the OpenAPI document. The commands do not
/// bind their requests to these records, because they accept Patroni's other spellings too, such as
/// `"yes"` for true.
final class CommandSchemas {

    private CommandSchemas() {}

    /// A request for a switchover or a failover.
    ///
    /// @param leader the current leader. A switchover requires it.
    /// @param candidate the member that is to become the leader. A failover requires it.
    /// @param member an older name of `candidate`.
    /// @param site the site from which a switchover without a candidate chooses one.
    /// @param scheduledAt the time of a scheduled switchover, with a time zone.
    /// @param waitTime how long to wait for open transactions, such as `60` or `5min`.
    /// @param abortTransactions proceed although open transactions will be aborted.
    /// @param allowSlotLoss proceed although logical replication slots will be lost.
    /// @param formerPrimaryIsOff confirms that the former primary is powered off.
    /// @param lossless fail over only if the candidate has every acknowledged commit.
    record LeaderChangeBody(
            @Nullable String leader,
            @Nullable String candidate,
            @Nullable String member,
            @Nullable String site,
            @Nullable String scheduledAt,
            @JsonProperty(RequestOptions.WAIT) @Nullable String waitTime,
            @Nullable Boolean abortTransactions,
            @Nullable Boolean allowSlotLoss,
            @Nullable Boolean formerPrimaryIsOff,
            @Nullable Boolean lossless) {}

    /// The conditions and options of a restart.
    ///
    /// @param role restart only in this role: `primary`, `standby_leader` or `replica`.
    /// @param postgresVersion restart only if the running version is lower.
    /// @param restartPending restart only if a changed parameter requires it.
    /// @param timeout how long the server may take to start, such as `60` or `5min`.
    /// @param schedule the time of a scheduled restart, with a time zone.
    /// @param waitTime how long to wait for open transactions, such as `60` or `5min`.
    /// @param abortTransactions proceed although open transactions will be aborted.
    /// @param skipStartCheck do not check beforehand whether the server would start again.
    record RestartBody(
            @Nullable String role,
            @Nullable String postgresVersion,
            @Nullable Boolean restartPending,
            @Nullable String timeout,
            @Nullable String schedule,
            @JsonProperty(RequestOptions.WAIT) @Nullable String waitTime,
            @Nullable Boolean abortTransactions,
            @Nullable Boolean skipStartCheck) {}

    /// The options of a reinitialization.
    ///
    /// @param force cancel the task that is in progress on the server.
    /// @param fromLeader clone from the leader even if another member has the tag `clonefrom`.
    record ReinitializeBody(@Nullable Boolean force, @Nullable Boolean fromLeader) {}

    /// A command for another member.
    ///
    /// @param member the name of the member that is to run the command.
    /// @param path `/restart`, `/reload`, `/reinitialize` or `/ui/inspect`.
    record ForwardBody(String member, String path) {}

    /// The logs and queries of a member.
    ///
    /// @param serverLog the latest lines of PostgreSQL's log.
    /// @param agentLog the latest lines of the agent's log.
    /// @param longest the open transactions, oldest first.
    /// @param heaviest the queries with the highest total time; requires `pg_stat_statements`.
    /// @param error why the queries could not be read.
    record InspectionReport(
            List<String> serverLog,
            List<String> agentLog,
            @Nullable List<InspectedTransaction> longest,
            @Nullable List<InspectedQuery> heaviest,
            @Nullable String error) {}

    /// An open transaction.
    ///
    /// @param ms its age in milliseconds.
    record InspectedTransaction(
            int pid, String user, String database, String state, String query, long ms) {}

    /// A row of `pg_stat_statements`.
    ///
    /// @param ms the total execution time in milliseconds.
    record InspectedQuery(long calls, long ms, String query) {}
}
