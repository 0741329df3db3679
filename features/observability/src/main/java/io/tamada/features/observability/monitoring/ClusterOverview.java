package io.tamada.features.observability.monitoring;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.openapi.annotation.OpenAPIExtraSchema;
import io.swagger.v3.oas.annotations.media.Schema;
import io.tamada.rest.document.ClusterDocument;
import io.tamada.rest.document.ClusterMember;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The response of `GET /ui/overview`: the document `/cluster`, extended by what the dashboard and
/// `tamada cluster watch` show.
///
/// @param members the current members and those that have disappeared, ordered by name.
/// @param revision the revision of etcd from which the roles were read.
/// @param ttl the length of the leader's lease in seconds.
/// @param lastEvent the sequence number of the newest cluster event; 0 if there is none.
/// @param leaderChange the failover or switchover that is in progress.
/// @param health the health of the whole cluster, which `sentence` explains.
/// @param ageMs how long ago this agent read the cluster's state from etcd.
/// @param needsPassword whether requests that change something require a password.
/// @param since when the term of the current leader began.
/// @param etcd the configured endpoints of etcd.
/// @param proxies the clients that have requested `/primary` from this agent in the last minute.
/// @param poolers the poolers of all members; absent unless pooling is enabled.
/// @param trend samples of the last 15 minutes. Each sample has three numbers: its age in seconds,
///     the WAL rate in bytes per second, and the largest lag in bytes.
/// @param cluster the remaining fields of `/cluster`.
@OpenAPIExtraSchema
@Schema(allOf = ClusterDocument.class)
public record ClusterOverview(
        List<MemberOverview> members,
        long revision,
        long ttl,
        long lastEvent,
        @Nullable String leader,
        @Nullable LeaderChangeProgress leaderChange,
        HealthSummary etcdState,
        HealthGrade health,
        String sentence,
        Instant time,
        long ageMs,
        boolean needsPassword,
        @Nullable String since,
        List<String> etcd,
        List<ProxyOverview> proxies,
        @Nullable List<PoolerOverview> poolers,
        List<List<Long>> trend,
        @JsonAnyGetter @Schema(hidden = true) Map<String, JsonNode> cluster) {

    /// The health of the cluster or of etcd. `info` means that a check has not finished yet.
    public enum HealthGrade {
        @JsonProperty("good")
        GOOD,
        @JsonProperty("info")
        INFO,
        @JsonProperty("warning")
        WARNING,
        @JsonProperty("critical")
        CRITICAL
    }

    /// A grade and its explanation.
    public record HealthSummary(HealthGrade health, String sentence) {}

    /// @param kind `failover` or `switchover`.
    /// @param candidates the members that may become the leader.
    public record LeaderChangeProgress(String kind, String phase, List<String> candidates) {}

    /// A member of `/cluster` with its condition.
    ///
    /// @param guard the state of the member's guard, as its agent reports it.
    /// @param watchdog the state of the member's watchdog, as its agent reports it.
    /// @param doing the message of the rule that is in effect on the member.
    /// @param candidate whether the member is eligible for promotion.
    /// @param trouble why the member is unhealthy.
    /// @param waiting why the member is stopped or not streaming through no fault of its own.
    /// @param whyNot why the member is not eligible as the leader.
    /// @param upstream the member from which a standby streams.
    /// @param member the remaining fields of the member in `/cluster`.
    @Schema(allOf = ClusterMember.class)
    public record MemberOverview(
            String name,
            String role,
            String state,
            @Nullable String guard,
            @Nullable String watchdog,
            @Nullable String doing,
            boolean candidate,
            @Nullable String trouble,
            @Nullable String waiting,
            @Nullable String whyNot,
            @Nullable String upstream,
            @Nullable Long lagBytes,
            @JsonAnyGetter @Schema(hidden = true) Map<String, JsonNode> member) {}

    /// A client that checks `/primary`.
    ///
    /// @param ageMs the time since its last check.
    /// @param intervalMs the mean time between its checks; absent after the first check.
    /// @param haproxy what HAProxy reports with `http-check send-state`.
    public record ProxyOverview(
            String address,
            long ageMs,
            long checks,
            @Nullable Long intervalMs,
            @Nullable HaproxyReport haproxy) {}

    /// @param routes whether the backend has a server that is up.
    /// @param sessions the number of sessions in the backend.
    public record HaproxyReport(String node, boolean routes, int sessions) {}

    /// One pooler of a member.
    ///
    /// @param access `read-write` or `read-only`.
    /// @param state `off`, `failing`, `paused` or `serving`; `unknown` if the member has not
    ///     answered.
    /// @param target the member to whose server the pooler connects.
    /// @param waiting the number of clients that wait for a server connection.
    public record PoolerOverview(
            String member,
            @Schema(
                            type = "string",
                            allowableValues = {"read-write", "read-only"})
                    String access,
            @Schema(
                            type = "string",
                            allowableValues = {"off", "failing", "paused", "serving", "unknown"})
                    String state,
            @Nullable String target,
            @Nullable String trouble,
            @Nullable Long clients,
            @Nullable Long waiting) {}
}
