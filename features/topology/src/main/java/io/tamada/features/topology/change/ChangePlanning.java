package io.tamada.features.topology.change;

import io.tamada.features.api.MemberClient;
import io.tamada.features.api.MemberResponse;
import io.tamada.features.backup.shared.SharedRepository;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.features.topology.plan.PlanRefusal;
import io.tamada.features.topology.plan.TopologyChange;
import io.tamada.features.topology.plan.TopologyPlan;
import io.tamada.features.topology.plan.TopologyPlanner;
import io.tamada.features.topology.plan.TopologyRequest;
import io.tamada.rest.api.UnavailableException;
import java.time.Instant;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// Collects what [TopologyPlanner] needs to know, and plans requests with it.
public record ChangePlanning(
        TopologySite site, ClusterShape shape, TopologyPlanner.PlanConditions conditions) {

    public static ChangePlanning survey(TopologySite site) throws UnavailableException {
        ClusterShape shape = site.shape(/* probesEtcd= */ false);
        var host = site.context().features().find(HostedClusters.ClusterHost.class);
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
                site,
                shape,
                new TopologyPlanner.PlanConditions(
                        now, ChangeHistory.read(site).checkpoint(now), fixed, needed));
    }

    public TopologyChange change(TopologyRequest request) throws PlanRefusal {
        TopologyChange change = TopologyPlanner.plan(request, shape, conditions);
        if (change.witness() != null && site.joinDetails() == null) {
            throw PlanRefusal.impossible(
                    "This cluster was not created by tamada setup. Start a container with TAMADA_WITNESS=true, and then run tamada expand ha.");
        }
        return change;
    }

    /// Also asks the members whether they can run PgBouncer, which starts a process on each.
    public TopologyChange verifiedChange(TopologyRequest request) throws PlanRefusal {
        TopologyChange change = change(request);
        if (!shape.config().pooling().enabled()
                && change.appliedTo(shape.footprint()).config().pooling().enabled()) {
            for (MemberResponse response :
                    site.cluster()
                            .members()
                            .send(
                                    shape.view().members(),
                                    "POST",
                                    "/pooler",
                                    "{\"step\": \"requirements\"}",
                                    null,
                                    MemberClient.QUERY_TIMEOUT)) {
                JsonNode report = response.as(JsonNode.class);
                if (report != null && report.hasNonNull("missing")) {
                    throw PlanRefusal.impossible(
                            "%s cannot run the poolers: %s"
                                    .formatted(
                                            response.member().name(),
                                            report.path("missing").asString("")));
                }
            }
        }
        return change;
    }

    public TopologyPlan describe(TopologyRequest request, TopologyChange change) {
        List<String> steps =
                steps(request, change).stream().map(OperationStep::description).toList();
        return site.primary().sizes(shape.view()).describe(request, change, shape, steps);
    }

    List<OperationStep> steps(TopologyRequest request, TopologyChange change) {
        SharedRepository backups = site.context().features().find(SharedRepository.class);
        boolean backsUp =
                !Boolean.TRUE.equals(request.noBackup())
                        && backups != null
                        && backups.repositoryOf(shape.config()) != null;
        return TopologyOperation.steps(change, shape, backsUp);
    }
}
