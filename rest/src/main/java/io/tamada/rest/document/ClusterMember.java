package io.tamada.rest.document;

import io.swagger.v3.oas.annotations.media.Schema;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.core.wal.Lsn;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.health.HealthFacts;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A member as it has published itself in etcd. The leader has no positions and no lags. Those of
/// a standby are the text `unknown` if the standby has not published them.
///
/// @param name the name of the member.
/// @param role `leader`, `standby_leader`, `sync_standby`, `quorum_standby` or `replica`.
/// @param state the replication state of a standby, or else the state of the server.
/// @param apiUrl absent only in the overview, for a member that has disappeared.
/// @param host the host at which clients reach PostgreSQL.
/// @param port the port of PostgreSQL.
/// @param site the site of the member.
/// @param poolerPort the port of the read-write pooler, if pooling is enabled.
/// @param timeline the timeline of the server.
/// @param pendingRestart true if a changed parameter requires a restart.
/// @param pendingRestartReason the changed parameters that require a restart, by name.
/// @param whyNot why the member is not eligible as the leader.
/// @param tags the tags of the member.
/// @param rejoin present while the member is rejoining the cluster.
/// @param receiveLag like `lag`, for the received WAL position.
/// @param receiveLsn the WAL position up to which the standby has received WAL.
/// @param replayLag like `lag`, for the replayed WAL position.
/// @param replayLsn the WAL position up to which the standby has replayed WAL.
/// @param lag the distance in bytes from the position that the leader published last.
/// @param lsn the WAL position that the standby published last.
public record ClusterMember(
        String name,
        String role,
        String state,
        @Schema(requiredMode = Schema.RequiredMode.NOT_REQUIRED) String apiUrl,
        @Nullable String host,
        @Nullable Integer port,
        @Nullable String site,
        @Nullable Integer poolerPort,
        @Nullable Long timeline,
        @Schema(description = "the time (`schedule`) and the conditions of a scheduled restart.")
                @Nullable JsonNode scheduledRestart,
        @Nullable Boolean pendingRestart,
        @Nullable Map<String, PendingParameter> pendingRestartReason,
        @Nullable String whyNot,
        @Nullable Map<String, Object> tags,
        @Nullable RejoinStatus rejoin,
        @Schema(oneOf = {Long.class, String.class}) @Nullable Object receiveLag,
        @Nullable String receiveLsn,
        @Schema(oneOf = {Long.class, String.class}) @Nullable Object replayLag,
        @Nullable String replayLsn,
        @Schema(oneOf = {Long.class, String.class}) @Nullable Object lag,
        @Nullable String lsn) {

    private static final String UNKNOWN = "unknown";

    static ClusterMember of(Snapshot snapshot, ClusterView view, Member member) {
        boolean isLeader = view.leader() != null && view.leader().name().equals(member.name());
        String role = role(snapshot, member, isLeader);
        HostPort address = HostPort.ofUrl(member.connUrl(), 0);
        HostPort pooler = member.proxyUrl() == null ? null : HostPort.ofUrl(member.proxyUrl(), 0);
        Lsn leader = view.status().optime();
        return new ClusterMember(
                member.name().value(),
                role,
                state(member, role),
                member.apiUrl(),
                address == null ? null : address.host(),
                address == null || address.port() == 0 ? null : address.port(),
                member.site(),
                pooler != null && snapshot.config().pooling().enabled() ? pooler.port() : null,
                member.timeline() == null ? null : (long) member.timeline().id(),
                member.scheduledRestart() == null ? null : ApiJson.parse(member.scheduledRestart()),
                Fields.trueOrAbsent(member.pendingRestart()),
                member.pendingRestart() ? PendingParameter.of(member.restart()) : null,
                member.whyNot(),
                Fields.unlessEmpty(member.tags().all()),
                RejoinStatus.of(member.rejoin(), null),
                isLeader ? null : lagOf(member.receivedLocation(), leader),
                isLeader ? null : textOf(member.receivedLocation()),
                isLeader ? null : lagOf(member.replayedLocation(), leader),
                isLeader ? null : textOf(member.replayedLocation()),
                isLeader ? null : lagOf(member.walLocation(), leader),
                isLeader ? null : textOf(member.walLocation()));
    }

    private static String role(Snapshot snapshot, Member member, boolean isLeader) {
        if (isLeader) {
            return snapshot.config().standbyCluster() ? "standby_leader" : "leader";
        }
        return switch (HealthFacts.syncRole(snapshot, member.name())) {
            case SYNC -> "sync_standby";
            case QUORUM -> "quorum_standby";
            case ASYNC -> "replica";
        };
    }

    private static String state(Member member, String role) {
        String replication = member.replicationState();
        return role.equals("leader") || replication == null || replication.isEmpty()
                ? member.state().text()
                : replication;
    }

    private static Object lagOf(@Nullable Lsn position, Lsn leader) {
        if (position == null || position.equals(Lsn.ZERO)) {
            return UNKNOWN;
        }
        return position.isBefore(leader) ? leader.bytesSince(position) : 0L;
    }

    private static String textOf(@Nullable Lsn position) {
        return position == null || position.equals(Lsn.ZERO) ? UNKNOWN : position.toString();
    }
}
