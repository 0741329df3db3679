package io.tamada.features.topology.api;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.operations.command.OperationDocument;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.topology.change.ChangeHistory;
import io.tamada.features.topology.change.ChangePlanning;
import io.tamada.features.topology.change.JoinTokens;
import io.tamada.features.topology.change.TopologyOperation;
import io.tamada.features.topology.change.TopologySite;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.features.topology.plan.MonthlyCost;
import io.tamada.features.topology.plan.PlanRefusal;
import io.tamada.features.topology.plan.TopologyPlan;
import io.tamada.features.topology.plan.TopologyPlanBuilder;
import io.tamada.features.topology.plan.TopologyRequest;
import io.tamada.features.topology.plan.TopologyRequestBuilder;
import io.tamada.features.topology.runtime.TopologyFeature;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements the requests of the REST and GraphQL endpoints. Its methods throw a
/// [ProblemException] if a request is refused.
public record TopologyService(TopologySite site) {

    /// Every change of the topology claims at least this.
    private static final ResourceClaims CLAIMS = ResourceClaims.replacing(ClusterResource.SERVERS);

    /// An operation that has been started, and its plan.
    public record StartedChange(OperationDocument operation, TopologyPlan plan) {}

    /// The changes that are possible now, with their default options.
    ///
    /// @param monthlyCost the cost of the present topology; absent unless prices are configured.
    public record PossibleChanges(@Nullable MonthlyCost monthlyCost, List<TopologyPlan> plans) {}

    static TopologyService of(RunningFeatures features) {
        return new TopologyService(features.get(TopologyFeature.class).site());
    }

    /// Returns this service if the name is that of this cluster.
    TopologyService named(String service) {
        if (!service.equals(site.scope())) {
            throw new ProblemException(
                    404,
                    "not_found",
                    "There is no such service. The service ID is the name of the cluster, "
                            + site.scope()
                            + ".");
        }
        return this;
    }

    TopologyDocument topology() throws UnavailableException {
        // An operation that has succeeded must not be shown with the shape that preceded it.
        ChangeHistory history = ChangeHistory.read(site);
        ClusterShape shape = site.shape(/* probesEtcd= */ false);
        return TopologyDocument.of(shape, history, site.etcdVersion(shape.etcd()));
    }

    StageBodies.TopologyHealth health() throws UnavailableException {
        ClusterShape shape = site.shape(/* probesEtcd= */ false);
        return new StageBodies.TopologyHealth(
                site.scope(), shape.nodes().stream().map(node -> healthOf(node, shape)).toList());
    }

    private static StageBodies.TopologyMember healthOf(String node, ClusterShape shape) {
        Member member = shape.view().member(node);
        boolean isLeader = node.equals(shape.leader());
        String state = member == null ? "unreachable" : member.state().text();
        return new StageBodies.TopologyMember(
                node,
                isLeader ? "leader" : "replica",
                !isLeader && shape.isServing(node) ? Member.STREAMING : state,
                shape.lagBytes(node));
    }

    PossibleChanges plans() throws UnavailableException {
        ChangePlanning planning = ChangePlanning.survey(site);
        ClusterShape shape = planning.shape();
        List<TopologyRequest> requests = new ArrayList<>();
        if (shape.footprint().stage() < 3 || !shape.values().get(ClusterSettings.ROUTING_ENABLED)) {
            requests.add(TopologyRequest.of(TopologyRequest.HA));
            if (shape.witnesses().isEmpty()) {
                requests.add(
                        TopologyRequestBuilder.builder(TopologyRequest.of(TopologyRequest.HA))
                                .witness(true)
                                .build());
            }
        }
        requests.addFirst(
                TopologyRequestBuilder.builder(TopologyRequest.of(TopologyRequest.REPLICAS))
                        .count(shape.nodes().size())
                        .build());
        requests.addFirst(TopologyRequest.of(TopologyRequest.POOLING));
        requests.add(TopologyRequest.of(TopologyRequest.SHRINK));
        if (shape.nodes().size() > 1) {
            requests.add(TopologyRequest.of(TopologyRequest.REMOVE_POOLING));
        }
        List<TopologyPlan> plans = new ArrayList<>();
        for (TopologyRequest request : requests) {
            try {
                plans.add(planning.describe(request, planning.change(request)));
            } catch (PlanRefusal _) {
                // POST /v1/topology/plan gives the reason.
            }
        }
        long dataBytes = site.primary().sizes(shape.view()).dataBytes();
        return new PossibleChanges(MonthlyCost.of(shape.footprint(), dataBytes), plans);
    }

    TopologyPlan plan(TopologyRequest request) throws UnavailableException {
        try {
            ChangePlanning planning = ChangePlanning.survey(site);
            TopologyPlan plan = planning.describe(request, planning.verifiedChange(request));
            String conflict = site.operations().dryRunWarning(CLAIMS);
            return conflict == null
                    ? plan
                    : TopologyPlanBuilder.builder(plan)
                            .warnings(
                                    Stream.concat(plan.warnings().stream(), Stream.of(conflict))
                                            .toList())
                            .build();
        } catch (PlanRefusal refusal) {
            if (refusal.result() instanceof PlanResult.NotPossible) {
                // Members that another operation has stopped need no repair.
                site.operations().requireNoConflict(CLAIMS);
            }
            throw refusal.problem();
        }
    }

    StartedChange start(TopologyRequest request, String actor) throws UnavailableException {
        site.operations().requireNoConflict(CLAIMS);
        TopologyPlan plan = plan(request);
        String id = site.operations().submit(TopologyOperation.KIND, request, actor);
        DurableOperation operation = Objects.requireNonNull(site.operations().find(id));
        return new StartedChange(OperationDocument.of(operation, null, plan.warnings()), plan);
    }

    StageBodies.SwitchoverDocument switchOver(String target, String actor)
            throws UnavailableException {
        ClusterView view = site.cluster().view();
        if (view.member(target) == null) {
            throw ProblemException.invalidRequest(
                    "target_node: found no running member of this name, expected one of "
                            + String.join(", ", view.memberNames(_ -> true)));
        }
        Member leader = view.leaderMember();
        if (leader == null) {
            throw PlanRefusal.impossible("The cluster has no leader. Run tamada failover.")
                    .problem();
        }
        site.switchOver(leader.name().value(), target, actor);
        Member next = site.cluster().view().leaderMember();
        String newLeader = next == null ? "" : next.name().value();
        return new StageBodies.SwitchoverDocument(
                newLeader.equals(target), leader.name().value(), newLeader);
    }

    JoinTokens.JoinInvitation invitation() throws UnavailableException {
        ChangeHistory history = ChangeHistory.read(site);
        String node = history.awaitedNode();
        if (node == null) {
            throw PlanRefusal.impossible(
                            "No expansion is waiting for a node. Run tamada expand first.")
                    .problem();
        }
        JoinTokens.JoinInvitation invitation =
                new JoinTokens(site).invite(node, history.addsWitness(node));
        if (invitation == null) {
            throw new ProblemException(
                    409,
                    "no_join_command",
                    "This cluster was not created by tamada setup, so it has no join command. Start a node with the settings of the other nodes and with the name %s (in a container, NODE_NAME=%1$s)."
                            .formatted(node));
        }
        return invitation;
    }
}
