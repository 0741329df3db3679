package io.tamada.features.topology.change;

import io.tamada.features.api.HostedClusters;
import io.tamada.features.api.SharedRepository;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.features.topology.plan.PlanRefusal;
import io.tamada.features.topology.plan.TopologyChange;
import io.tamada.features.topology.plan.TopologyPlan;
import io.tamada.features.topology.plan.TopologyPlanner;
import io.tamada.features.topology.plan.TopologyRequest;
import java.time.Instant;
import java.util.List;

/// Collects what [TopologyPlanner] needs to know, and plans requests with it.
public record ChangePlanning(
        ClusterGateway gateway, ClusterShape shape, TopologyPlanner.PlanConditions conditions) {

    public static ChangePlanning survey(ClusterGateway gateway) {
        ClusterShape shape = gateway.shape(/* probesEtcd= */ false);
        var host = gateway.context().features().find(HostedClusters.ClusterHost.class);
        HostedClusters hosted = host == null ? null : host.hostedClusters();
        String fixed = null;
        if (host != null && host.isDedicated()) {
            fixed =
                    "A dedicated cluster gets its nodes from its host cluster. Only its pooling can be changed.";
        } else if (shape.config().standbyCluster()) {
            fixed = "The cluster follows another cluster. Only its pooling can be changed.";
        }
        String needed =
                hosted == null || hosted.list().isEmpty()
                        ? null
                        : "The machines also run dedicated clusters, whose data could be lost. Destroy those clusters first, or remove one node at a time with tamada node remove.";
        Instant now = Instant.now();
        return new ChangePlanning(
                gateway,
                shape,
                new TopologyPlanner.PlanConditions(
                        now, ChangeHistory.read(gateway).checkpoint(now), fixed, needed));
    }

    public TopologyChange change(TopologyRequest request) throws PlanRefusal {
        return TopologyPlanner.plan(request, shape, conditions);
    }

    /// Also asks the members whether they can run PgBouncer, which starts a process on each.
    public TopologyChange verifiedChange(TopologyRequest request) throws PlanRefusal {
        TopologyChange change = change(request);
        if (!shape.config().pooling().enabled()
                && change.appliedTo(shape.footprint()).config().pooling().enabled()) {
            for (var response :
                    gateway.ask(
                                    shape.view().members(),
                                    "POST",
                                    "/pooler",
                                    "{\"step\": \"requirements\"}")
                            .entrySet()) {
                if (response.getValue().hasNonNull("missing")) {
                    throw PlanRefusal.impossible(
                            "%s cannot run the poolers: %s"
                                    .formatted(
                                            response.getKey(),
                                            response.getValue().path("missing").asText()));
                }
            }
        }
        return change;
    }

    public TopologyPlan describe(TopologyRequest request, TopologyChange change) {
        List<String> steps =
                steps(request, change).stream().map(OperationStep::description).toList();
        return gateway.primary().sizes(shape.view()).describe(request, change, shape, steps);
    }

    List<OperationStep> steps(TopologyRequest request, TopologyChange change) {
        SharedRepository backups = gateway.context().features().find(SharedRepository.class);
        boolean backsUp =
                !Boolean.TRUE.equals(request.noBackup())
                        && backups != null
                        && backups.repositoryOf(shape.config()) != null;
        return TopologyOperation.steps(change, shape, backsUp);
    }
}
