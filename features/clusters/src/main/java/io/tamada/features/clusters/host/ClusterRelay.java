package io.tamada.features.clusters.host;

import io.tamada.command.ApiResult;
import io.tamada.command.MemberApi;
import io.tamada.core.member.Member;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.platform.os.FileFailure;
import io.tamada.rest.api.Problem;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Passes requests on to the clusters of this host. Only a machine that has a node of a cluster has
/// its credentials, so other machines ask such a machine.
public record ClusterRelay(HostMachine host) implements HostedClusters {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(25);

    /// Some extensions take minutes to install. The first request for variables makes a follower
    /// derive two keys, which is deliberately slow.
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(5);

    @Override
    public List<HostedCluster> list() {
        return inventory().clusters().stream()
                .filter(DedicatedCluster::created)
                .map(it ->
                        new HostedCluster(it.name(), it.followed(), it.isFork() ? it.id() : null))
                .toList();
    }

    @Override
    public JsonNode send(String cluster, RelayedRequest request) {
        ApiResult<JsonNode> result = sendLocally(cluster, request);
        for (Member member :
                isRepeatable(result, request) ? otherMachines(cluster) : List.<Member>of()) {
            if (isRepeatable(result, request)) {
                result =
                        exchange(
                                host.file(),
                                member,
                                timeoutOf(request),
                                RelayedRequest.of(
                                        "POST",
                                        "%s/%s/requests".formatted(ClusterInfo.PATH, cluster),
                                        request,
                                        request.actor()));
            }
        }
        return value(cluster, result);
    }

    /// Serves the request of another machine.
    public JsonNode sendForMember(String cluster, RelayedRequest request) {
        return value(cluster, sendLocally(cluster, request));
    }

    private ApiResult<JsonNode> sendLocally(String cluster, RelayedRequest request) {
        Path config = host.configOf(cluster);
        return config == null
                ? new ApiResult.Unanswered<>("no machine with a node of it is responding", false)
                : exchange(config, null, timeoutOf(request), request);
    }

    private static Duration timeoutOf(RelayedRequest request) {
        return request.method().equals("GET") && !request.path().contains("/variables")
                ? READ_TIMEOUT
                : LONG_TIMEOUT;
    }

    /// @param member null for the node that the file configures.
    private ApiResult<JsonNode> exchange(
            Path config, @Nullable Member member, Duration timeout, RelayedRequest request) {
        try {
            NodeAccess node = host.nodeAt(config);
            Member target = member == null ? MemberApi.of(node.agent()) : member;
            return node.call(target, request, timeout, JsonNode.class);
        } catch (IOException failure) {
            return new ApiResult.Unanswered<>(String.valueOf(failure.getMessage()), false);
        }
    }

    /// A change that may have been carried out is not sent again.
    private static boolean isRepeatable(ApiResult<?> result, RelayedRequest request) {
        return switch (result) {
            case ApiResult.Succeeded<?> _ -> false;
            case ApiResult.Unanswered<?> lost ->
                    !lost.mayBeDone() || request.method().equals("GET");
            case ApiResult.Rejected<?> refused ->
                    refused.problem().code().equals("cluster_unreachable");
        };
    }

    private static JsonNode value(String cluster, ApiResult<JsonNode> result) {
        return switch (result) {
            case ApiResult.Succeeded(JsonNode value) -> value;
            case ApiResult.Rejected(Problem problem) ->
                    throw new ProblemException(problem.status(), problem.code(), problem.detail());
            case ApiResult.Unanswered(String reason, boolean mayBeDone) ->
                    throw new ProblemException(
                            503,
                            mayBeDone ? "unavailable" : "cluster_unreachable",
                            "The cluster %s has not answered: %s."
                                    .formatted(cluster, reason.replaceFirst("\\.$", "")));
        };
    }

    private List<Member> otherMachines(String name) {
        DedicatedCluster cluster = host.isHost(name) ? null : inventory().find(name);
        try {
            return host.view().members().stream()
                    .filter(it -> cluster != null && cluster.nodes().contains(it.name().value()))
                    .filter(it -> !it.name().value().equals(host.name()))
                    .toList();
        } catch (IOException failure) {
            throw ProblemException.unavailable(FileFailure.text(failure));
        }
    }

    private ClusterInventory inventory() {
        try {
            return host.inventory();
        } catch (IOException failure) {
            // The databases of a cluster that has never been a host do not depend on etcd.
            if (Files.notExists(host.directory())) {
                return ClusterInventory.EMPTY;
            }
            throw ProblemException.unavailable(FileFailure.text(failure));
        }
    }
}
