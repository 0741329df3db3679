package io.tamada.features.topology.change;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;

/// Calls the provisioner to stop or to delete a node that has left the cluster. The cluster does
/// not depend on the result, so the step is skipped with advice if the provisioner keeps failing.
final class MachineStep implements StepAction {

    private static final int ATTEMPTS = 3;

    private final TopologySite site;
    private final StallWatch watch;
    private final Provisioner provisioner;
    private final String verb;

    MachineStep(TopologySite site, Provisioner provisioner, String verb) {
        this.site = site;
        this.watch = new StallWatch(site.context().clock());
        this.provisioner = provisioner;
        this.verb = verb;
    }

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return NodeTarget.of(step).canRunOn(site.context());
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        String node = NodeTarget.of(step).node();
        ClusterShape shape = site.shape(/* probesEtcd= */ false);
        String advice = " If the machine of %s exists, %s it yourself.".formatted(node, verb);
        if (!shape.view().hasLeft(node) || shape.has(node)) {
            return StepCheck.skip(
                    "%s is still in the cluster, so the provisioner is not called."
                            .formatted(node));
        } else if (!Provisioner.isConfigured(site.context())) {
            return StepCheck.skip("No node with a provisioner is running." + advice);
        }
        return switch (provisioner.state(StallWatch.keyOf(operation))) {
            case SUCCEEDED ->
                    StepCheck.done(
                            (verb.equals(Provisioner.STOP)
                                            ? "%s is not in the cluster and is stopped. Its data is kept."
                                            : "The provisioner has deleted %s.")
                                    .formatted(node));
            case RUNNING -> {
                String stall = watch.stall(operation, shape, 0);
                if (stall == null) {
                    yield StepCheck.waiting(
                            "Waiting for the provisioner to %s %s.".formatted(verb, node));
                }
                provisioner.killUnless("");
                yield StepCheck.skip("The provisioner has not exited. " + stall + advice);
            }
            case NONE, FAILED ->
                    step.failures() < ATTEMPTS
                            ? StepCheck.execute(
                                    "Calling the provisioner to %s %s.".formatted(verb, node))
                            : StepCheck.skip(step.error() + advice);
        };
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step) throws IOException {
        provisioner.reportFailure(StallWatch.keyOf(operation));
        provisioner.start(StallWatch.keyOf(operation), verb, NodeTarget.of(step).node(), "");
    }
}
