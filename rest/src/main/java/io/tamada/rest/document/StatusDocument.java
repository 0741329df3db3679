package io.tamada.rest.document;

import static io.tamada.rest.document.Fields.positiveOrAbsent;
import static io.tamada.rest.document.Fields.trueOrAbsent;
import static io.tamada.rest.document.Fields.unlessEmpty;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.swagger.v3.oas.annotations.media.Schema;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.member.PendingRestart;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.wal.Lsn;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.health.HealthFacts.SyncRole;
import io.tamada.rest.health.HealthVerdict;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The status of one member. It is the body of `/patroni` and of the health checks. Other members
/// read it in a leader race, so it has Patroni's field names and types. A flag is either true or
/// absent.
///
/// @param state the state of PostgreSQL, such as `running`; `unknown` if it does not respond.
/// @param postmasterStartTime when PostgreSQL was started.
/// @param role the role of the server, such as `primary`, `standby_leader` or `replica`.
/// @param serverVersion the value of `server_version_num`.
/// @param xlog the WAL position of the server.
/// @param syncStandby true if this member is a synchronous standby.
/// @param quorumStandby true if this member is a quorum standby.
/// @param timeline the timeline of the server.
/// @param replicationState how a standby receives WAL: `streaming` or `in archive recovery`.
/// @param replication the rows of `pg_stat_replication`.
/// @param clusterUnlocked true if no member holds the leader lock.
/// @param failsafeModeIsActive true while failsafe mode keeps the leader in its role.
/// @param pause true if the cluster is in maintenance mode.
/// @param watchdogFailed true if required fencing is unavailable.
/// @param dcsLastSeen when the agent last reached etcd, in seconds since 1970.
/// @param tags the tags of this member.
/// @param databaseSystemIdentifier the system identifier of the PostgreSQL cluster.
/// @param pendingRestart true if a changed parameter requires a restart.
/// @param pendingRestartReason the changed parameters that require a restart, by name.
/// @param patroni the names of the cluster and the member.
/// @param site the site of this member.
/// @param loggerQueueSize the number of log records that wait to be written, if it is unusual.
/// @param loggerRecordsLost the number of log records that were dropped.
/// @param tamada the fields that Patroni does not have.
public record StatusDocument(
        String state,
        @Nullable String postmasterStartTime,
        String role,
        @Nullable Integer serverVersion,
        @Nullable WalPosition xlog,
        @Nullable Boolean syncStandby,
        @Nullable Boolean quorumStandby,
        @Nullable Long timeline,
        @Nullable String replicationState,
        @Nullable List<StandbyConnection> replication,
        @Nullable Boolean clusterUnlocked,
        @Nullable Boolean failsafeModeIsActive,
        @Nullable Boolean pause,
        @Nullable Boolean watchdogFailed,
        long dcsLastSeen,
        @Nullable Map<String, Object> tags,
        @Nullable String databaseSystemIdentifier,
        @Schema(description = "the time (`schedule`) and the conditions of a scheduled restart.")
                @Nullable JsonNode scheduledRestart,
        @Nullable Boolean pendingRestart,
        @Nullable Map<String, PendingParameter> pendingRestartReason,
        PatroniIdentity patroni,
        @Nullable String site,
        @Nullable Long loggerQueueSize,
        @Nullable Long loggerRecordsLost,
        AgentStatus tamada) {

    /// Patroni reports the length of the log queue only above this size.
    private static final int NORMAL_LOG_QUEUE_SIZE = 2;

    /// The WAL position of a primary or of a standby, in bytes.
    @Schema(oneOf = {PrimaryPosition.class, StandbyPosition.class})
    public sealed interface WalPosition {}

    /// The position up to which a primary has written WAL.
    public record PrimaryPosition(long location) implements WalPosition {}

    /// The positions up to which a standby has received and replayed WAL.
    ///
    /// @param replayedTimestamp the commit time of the last replayed transaction; null if there is
    ///     none.
    /// @param paused whether WAL replay is paused.
    public record StandbyPosition(
            long receivedLocation,
            long replayedLocation,
            @JsonInclude @Schema(requiredMode = Schema.RequiredMode.REQUIRED)
                    @Nullable String replayedTimestamp,
            boolean paused)
            implements WalPosition {}

    /// A row of `pg_stat_replication`.
    ///
    /// @param clientAddr null for a connection through a Unix-domain socket.
    public record StandbyConnection(
            String usename,
            String applicationName,
            @JsonInclude @Schema(requiredMode = Schema.RequiredMode.REQUIRED)
                    @Nullable String clientAddr,
            String state,
            String syncState,
            int syncPriority) {

        static StandbyConnection of(ServerStatus.ReplicationConnection row) {
            return new StandbyConnection(
                    row.user(),
                    row.applicationName(),
                    row.clientAddress(),
                    row.state(),
                    row.syncState(),
                    row.syncPriority());
        }
    }

    /// The names of the cluster and the member.
    ///
    /// @param version the Patroni version with which the agent is compatible.
    public record PatroniIdentity(String version, String scope, String name) {}

    /// @param verdict the result of the health check; healthy for `/patroni`.
    public static StatusDocument of(StatusFacts facts, HealthVerdict verdict) {
        DocumentHeader header = facts.header();
        ServerStatus status = facts.status();
        SystemIdentifier system = facts.system();
        SyncRole syncRole = status == null ? SyncRole.ASYNC : facts.syncRole();
        PendingRestart restart =
                status != null && status.pendingRestart() ? status.restart() : null;
        boolean logIsBehind = facts.logQueueSize() > NORMAL_LOG_QUEUE_SIZE;
        return new StatusDocument(
                facts.state(),
                status == null ? null : PostgresTimestamp.patroni(status.postmasterStart()),
                facts.role(),
                status == null ? null : status.serverVersion(),
                status != null && facts.reportsPosition() ? position(status) : null,
                trueOrAbsent(syncRole == SyncRole.SYNC),
                trueOrAbsent(syncRole == SyncRole.QUORUM),
                status == null ? null : (long) status.timeline().id(),
                facts.replicationState(),
                status == null
                        ? null
                        : unlessEmpty(
                                status.replication().stream().map(StandbyConnection::of).toList()),
                trueOrAbsent(facts.clusterUnlocked()),
                trueOrAbsent(facts.failsafeActive()),
                trueOrAbsent(facts.paused()),
                trueOrAbsent(facts.unfenced()),
                facts.dcsLastSeen(),
                unlessEmpty(header.tags().all()),
                system == null ? null : system.value(),
                scheduledRestart(facts.scheduledRestart()),
                trueOrAbsent(restart != null),
                restart == null ? null : PendingParameter.of(restart),
                new PatroniIdentity(
                        header.patroniVersion(), header.scope(), header.member().value()),
                header.site(),
                logIsBehind ? facts.logQueueSize() : null,
                logIsBehind ? positiveOrAbsent(facts.logRecordsLost()) : null,
                AgentStatus.of(header, facts.snapshot(), status, verdict));
    }

    public byte[] toJson() {
        return RecordWriter.bytes(this);
    }

    private static WalPosition position(ServerStatus status) {
        if (!status.inRecovery()) {
            return new PrimaryPosition(
                    Objects.requireNonNullElse(status.written(), Lsn.ZERO).value());
        }
        Lsn replayed = Objects.requireNonNullElse(status.replayed(), Lsn.ZERO);
        String timestamp = status.replayTimestamp();
        return new StandbyPosition(
                Objects.requireNonNullElse(status.received(), replayed).value(),
                replayed.value(),
                timestamp == null ? null : PostgresTimestamp.patroni(timestamp),
                status.replayPaused());
    }

    /// As in Patroni, the start time of the server appears only in the member's key in etcd.
    static @Nullable JsonNode scheduledRestart(@Nullable String json) {
        return json != null && ApiJson.parse(json) instanceof ObjectNode schedule
                ? schedule.without("postmaster_start_time")
                : null;
    }
}
