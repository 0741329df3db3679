package io.tamada.features.topology.change;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepCheck;

/// Makes the node that is to stay the leader. A rollback leaves the leader where it is.
final class SwitchoverStep extends TopologyStep {

    SwitchoverStep(ClusterGateway gateway) {
        super(gateway);
    }

    @Override
    StepCheck inspect(DurableOperation operation, OperationStep step) {
        ClusterView view = gateway.view();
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
    void apply(DurableOperation operation, OperationStep step) {
        Member primary = gateway.view().runningPrimary();
        if (primary != null) {
            gateway.switchOver(primary.name().value(), step.target(), operation.actor());
        }
    }
}
