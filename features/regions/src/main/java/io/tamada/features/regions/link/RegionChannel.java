package io.tamada.features.regions.link;

import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.MemberClient;
import io.tamada.features.api.MemberResponse;
import io.tamada.features.api.link.RegionLink;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Sends requests to the members of the other region.
final class RegionChannel {

    /// A member answers a health check from memory, also while its etcd is unreachable.
    private static final Duration HEALTH_CHECK_TIMEOUT = Duration.ofSeconds(2);

    private final ClusterAccess cluster;

    /// The REST API of the other region's leader. It is asked first, because a request to all
    /// members waits for those that are down.
    private volatile @Nullable String otherLeader;

    RegionChannel(ClusterAccess cluster) {
        this.cluster = cluster;
    }

    RegionContact send(RegionLink link, String path, Object body, Duration timeout) {
        if (link.addresses().isEmpty()) {
            return new RegionContact.NoResponse(
                    "The region %s has not connected yet.".formatted(link.other()));
        }
        String known = otherLeader;
        otherLeader = null;
        List<String> asked = known == null ? link.addresses() : List.of(known);
        List<MemberResponse> responses = post(members(link, asked), path, body, timeout);
        if (responses.stream().allMatch(MemberResponse::isUnavailable)
                && !asked.containsAll(link.addresses())) {
            responses = post(members(link, link.addresses()), path, body, timeout);
        }
        RegionState best =
                responses.stream()
                        .map(it -> it.as(RegionState.class))
                        .filter(Objects::nonNull)
                        .max(
                                Comparator.comparingInt((RegionState it) -> it.link().term())
                                        .thenComparing(it -> it.leader() != null))
                        .orElse(null);
        if (best == null) {
            return failure(link, responses);
        }
        otherLeader = best.leader() == null ? null : best.leader().apiUrl();
        return new RegionContact.StateReceived(best);
    }

    private List<MemberResponse> post(
            List<Member> members, String path, Object body, Duration timeout) {
        return cluster.members().send(members, "POST", path, ApiJson.text(body), null, timeout);
    }

    private RegionContact failure(RegionLink link, List<MemberResponse> responses) {
        List<MemberResponse> checks = checkPrimary(members(link, link.addresses()));
        boolean isWritable = checks.stream().anyMatch(it -> it.status() == 200);
        MemberResponse failed =
                responses.stream()
                        .min(
                                Comparator.comparing(MemberResponse::isUnavailable)
                                        .thenComparing(it -> it.status() == 0))
                        .orElseThrow();
        if (failed.status() == 0 && checks.stream().allMatch(it -> it.status() == 0)) {
            return new RegionContact.NoResponse(
                    "The region %s is not responding: %s".formatted(link.other(), failed.body()));
        }
        var problem = failed.problem().problem();
        String detail =
                failed.isUnavailable()
                        ? "The region %s is running, but has not reported its state. %s"
                                .formatted(
                                        link.other(),
                                        failed.status() == 0 ? failed.body() : problem.detail())
                        : "The region %s has refused a request. %s"
                                .formatted(link.other(), problem.detail());
        return new RegionContact.StateWithheld(
                new ProblemException(problem.status(), problem.code(), detail).problem(),
                isWritable);
    }

    /// Whether this member, of either region, is a running primary that holds the leader lock.
    boolean isPrimary(Member member) {
        return checkPrimary(List.of(member)).getFirst().status() == 200;
    }

    private List<MemberResponse> checkPrimary(List<Member> members) {
        return cluster.members().get(members, "/primary", HEALTH_CHECK_TIMEOUT);
    }

    /// Returns the timeline history of the other region, or null if no member has served it.
    @Nullable TimelineHistory history(RegionLink link) {
        return cluster
                .members()
                .get(members(link, link.addresses()), "/history", MemberClient.QUERY_TIMEOUT)
                .stream()
                .filter(it -> it.status() == 200)
                .map(it -> ApiJson.parse(it.body()))
                .filter(JsonNode::isArray)
                .max(Comparator.comparingInt(JsonNode::size))
                .map(rows -> new TimelineHistory(rows.valueStream().map(this::entry).toList()))
                .orElse(null);
    }

    private TimelineHistory.Entry entry(JsonNode row) {
        return new TimelineHistory.Entry(
                new Timeline(Math.max(1, row.path(0).asInt(0))),
                new Lsn(row.path(1).asLong(0)),
                row.path(2).asString(""),
                null,
                null);
    }

    private static List<Member> members(RegionLink link, List<String> addresses) {
        return addresses.stream().map(url -> Member.at(new MemberName(link.other()), url)).toList();
    }
}
