package io.tamada.features.operations;

import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.restart.RollingRestart;
import java.util.List;

/// Connects the rolling restart to the agent's etcd connection and HTTP client.
public final class RollingRestartSource implements OperationKindSource {

    @Override
    public List<OperationKind> kinds(FeatureContext context) {
        return List.of(new RollingRestart(new AgentClusterAccess(context)));
    }
}
