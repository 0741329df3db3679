package io.tamada.features.clusters.step;

import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import java.time.Duration;

/// A kind of operation on dedicated clusters.
public interface ClusterOperationKind extends OperationKind {

    /// Each check makes several TLS connections, which would slow down the nodes that are starting.
    /// Their agents need several seconds of processor time before the first of them responds.
    @Override
    default Duration checkInterval(OperationStep step) {
        return Duration.ofMillis(step.action().equals(ClusterSteps.START_NODES) ? 1250 : 550);
    }
}
