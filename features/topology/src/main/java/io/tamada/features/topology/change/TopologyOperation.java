package io.tamada.features.topology.change;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepState;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.features.topology.plan.Footprint;
import io.tamada.features.topology.plan.PlanRefusal;
import io.tamada.features.topology.plan.SettingsEdit;
import io.tamada.features.topology.plan.StageNames;
import io.tamada.features.topology.plan.TopologyChange;
import io.tamada.features.topology.plan.TopologyRequest;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// The operation `change-topology`, whose parameters are a [TopologyRequest].
public final class TopologyOperation implements OperationKind {

    public static final String KIND = "change-topology";

    /// Part of the message of a step that waits for the operator to start a node.
    public static final String JOIN_HINT = AddNodeStep.JOIN_HINT;

    static final String FIRST_SETTINGS = "first-settings";
    static final String LAST_SETTINGS = "last-settings";
    static final String SWITCHOVER = "switchover";
    static final String ADD_NODE = "add-node";

    private static final String CHECKPOINT = "checkpoint";
    private static final String LEAVE = "leave";
    private static final String STOP_MACHINE = "stop-machine";
    private static final String REMOVE_MACHINE = "remove-machine";
    private static final String HEALTH_CHECK = "health-check";

    /// A backup or a clone may take days. These steps watch their own progress instead.
    private static final Duration NO_TIMEOUT = Duration.ofDays(30);

    private final TopologySite site;
    private final Map<String, StepAction> actions;

    public TopologyOperation(TopologySite site) {
        this(site, new Provisioner(site.context()));
    }

    TopologyOperation(TopologySite site, Provisioner provisioner) {
        this.site = site;
        var leave = new LeaveStep(site);
        var stop = new MachineStep(site, provisioner, Provisioner.STOP);
        var settings = new SettingsStep(site, /* restores= */ false);
        this.actions =
                Map.of(
                        CHECKPOINT, new CheckpointStep(site),
                        FIRST_SETTINGS, settings,
                        SWITCHOVER, new SwitchoverStep(site),
                        ADD_NODE,
                                new AddNodeStep(
                                        site,
                                        provisioner,
                                        new UndoAddNodeStep(site, provisioner, leave, stop)),
                        LEAVE, leave,
                        STOP_MACHINE, stop,
                        REMOVE_MACHINE, new MachineStep(site, provisioner, Provisioner.REMOVE),
                        LAST_SETTINGS, settings,
                        HEALTH_CHECK, new HealthCheckStep(site));
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public Map<String, StepAction> actions() {
        return actions;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(parameters, TopologyRequest.class, this::plan);
    }

    private PlanResult plan(TopologyRequest request) {
        try {
            ChangePlanning planning = ChangePlanning.survey(site);
            TopologyChange change = planning.verifiedChange(request);
            return new PlanResult.Planned(
                    planning.steps(request, change), claims(change), change.warnings());
        } catch (PlanRefusal refusal) {
            return refusal.result();
        } catch (UnavailableException failure) {
            throw ProblemException.unavailable(failure.getMessage());
        }
    }

    /// A machine that is removed must not receive a node of a dedicated cluster meanwhile.
    private static ResourceClaims claims(TopologyChange change) {
        return ResourceClaims.replacing(
                Stream.concat(
                                Stream.of(ClusterResource.SERVERS),
                                change.removed().stream().map(ClusterResource::member))
                        .toArray(ClusterResource[]::new));
    }

    static List<OperationStep> steps(TopologyChange change, ClusterShape shape, boolean backsUp) {
        Footprint after = change.appliedTo(shape.footprint());
        Duration timeout = shape.values().get(TopologySettings.PROGRESS_TIMEOUT);
        List<String> provisioners =
                shape.provisioners().stream().filter(after.nodes()::contains).toList();
        Function<String, String> target =
                node ->
                        ApiJson.text(
                                new NodeTarget(
                                        node,
                                        provisioners,
                                        node.equals(change.witness()) ? Boolean.TRUE : null));
        var summary =
                new ChangeSummary(
                        change.title(),
                        shape.footprint().stage(),
                        after.stage(),
                        change.expands(),
                        backsUp,
                        after.nodes());
        List<OperationStep> steps = new ArrayList<>();
        steps.add(
                OperationStep.of(
                        CHECKPOINT,
                        ApiJson.text(summary),
                        backsUp
                                ? "Take a backup, and record the present topology"
                                : "Record the present topology",
                        NO_TIMEOUT));
        addSettings(steps, FIRST_SETTINGS, change.first(), timeout);
        String leader = change.newLeader();
        if (leader != null) {
            steps.add(OperationStep.of(SWITCHOVER, leader, "Switch over to " + leader, timeout));
        }
        for (String node : change.added()) {
            steps.add(
                    OperationStep.of(
                            ADD_NODE,
                            target.apply(node),
                            (node.equals(change.witness()) ? "Add the witness " : "Add the node ")
                                    + node,
                            NO_TIMEOUT));
        }
        for (String node : change.removed()) {
            steps.add(
                    OperationStep.of(
                                    LEAVE,
                                    target.apply(node),
                                    "Remove %s from the cluster".formatted(node),
                                    NO_TIMEOUT)
                            .withIrreversible(true));
            if (!provisioners.isEmpty()) {
                steps.add(
                        change.keepsData()
                                ? OperationStep.of(
                                        STOP_MACHINE,
                                        target.apply(node),
                                        "Stop %s and keep its data".formatted(node),
                                        NO_TIMEOUT)
                                : OperationStep.of(
                                        REMOVE_MACHINE,
                                        target.apply(node),
                                        "Delete " + node,
                                        NO_TIMEOUT));
            }
        }
        addSettings(steps, LAST_SETTINGS, change.last(), timeout);
        steps.add(
                OperationStep.of(HEALTH_CHECK, "", "Check the health of the cluster", NO_TIMEOUT));
        return steps;
    }

    private static void addSettings(
            List<OperationStep> steps, String action, SettingsEdit edit, Duration timeout) {
        if (!edit.values().isEmpty()) {
            steps.add(
                    OperationStep.of(
                            action,
                            edit.text(),
                            "Change " + String.join(", ", edit.values().keySet()),
                            timeout));
        }
    }

    /// A check asks etcd and every member, which would slow down a node that is starting.
    @Override
    public Duration checkInterval(OperationStep step) {
        return Duration.ofMillis(650);
    }

    /// Repeats the messages of the steps that have given up, because they need the operator.
    @Override
    public String summary(DurableOperation operation) {
        String unfinished =
                operation.steps().stream()
                        .filter(step -> step.state() == StepState.SKIPPED)
                        .map(OperationStep::message)
                        .collect(Collectors.joining(" "));
        return unfinished.isEmpty()
                ? "The cluster is at %s."
                        .formatted(StageNames.withNumber(ChangeSummary.of(operation).toStage()))
                : "Not every step was completed. " + unfinished;
    }
}
