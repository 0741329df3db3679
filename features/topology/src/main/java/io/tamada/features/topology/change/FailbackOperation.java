package io.tamada.features.topology.change;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.topology.plan.TemporaryQuorum;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.platform.dependency.ClusterResource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.JsonNode;

/// The operation `failback`, which switches over to the preferred member in [TemporaryQuorum]
/// mode. It is durable, so the synchronous mode is restored even if its runner fails.
public record FailbackOperation(TopologySite site) implements OperationKind {

    public static final String KIND = "failback";

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public Map<String, StepAction> actions() {
        var settings = new SettingsStep(site, /* restores= */ false);
        return Map.of(
                TopologyOperation.FIRST_SETTINGS, settings,
                TopologyOperation.SWITCHOVER, new SwitchoverStep(site),
                TopologyOperation.LAST_SETTINGS, settings);
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        ClusterConfig config = Objects.requireNonNullElse(cluster.config(), ClusterConfig.DEFAULTS);
        String node = ClusterConfigCodec.values(config).find(TopologySettings.PREFERRED_NODE);
        if (!parameters.isEmpty()) {
            return new PlanResult.InvalidParameters("parameters: found some, expected none");
        } else if (node == null
                || cluster.member(node) == null
                || !TemporaryQuorum.appliesTo(node, cluster, config)) {
            return new PlanResult.NotPossible(
                    "This operation is only for a cluster with sites whose tamada.failback.node is not a synchronous standby. Run tamada switchover.");
        }
        Duration timeout = Duration.ofMinutes(2);
        return new PlanResult.Planned(
                List.of(
                        OperationStep.of(
                                TopologyOperation.FIRST_SETTINGS,
                                TemporaryQuorum.BEGIN.text(),
                                "Use quorum mode, in which every standby can take over",
                                timeout),
                        OperationStep.of(
                                TopologyOperation.SWITCHOVER,
                                node,
                                "Switch over to " + node,
                                timeout),
                        OperationStep.of(
                                TopologyOperation.LAST_SETTINGS,
                                TemporaryQuorum.END.text(),
                                "Restore the synchronous mode",
                                timeout)),
                ResourceClaims.replacing(ClusterResource.SERVERS),
                List.of());
    }

    @Override
    public String summary(DurableOperation operation) {
        return operation.steps().get(1).target() + " is the primary.";
    }
}
