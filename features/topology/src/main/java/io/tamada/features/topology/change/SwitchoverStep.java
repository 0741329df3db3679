package io.tamada.features.topology.change;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.rest.api.UnavailableException;

/// Makes the node that is to stay the leader. A rollback leaves the leader where it is.
record SwitchoverStep(TopologySite site) implements StepAction {

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        ClusterView view = site.cluster().view();
        Member primary = view.runningPrimary();
        if (primary == null || view.failover() != null) {
            return StepCheck.waiting(
                    "Waiting for a running primary, and for any other switchover.");
        }
        return primary.name().value().equals(step.target())
                ? StepCheck.done(step.target() + " is the primary.")
                : StepCheck.execute("Switching over from %s.".formatted(primary.name()));
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        Member primary = site.cluster().view().runningPrimary();
        if (primary != null) {
            site.switchOver(primary.name().value(), step.target(), operation.actor());
        }
    }
}
