package io.tamada.features.operations;

import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.operations.command.OperationCommand;
import io.tamada.features.operations.command.RestartCommand;
import java.util.List;

/// Declares the feature that runs durable operations.
public final class OperationsProvider implements FeatureProvider {

    @Override
    public String name() {
        return "operations";
    }

    @Override
    public Feature create(FeatureContext context) {
        return new OperationsFeature(context);
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(RestartCommand.class, OperationCommand.class);
    }

    @Override
    public void checkCluster(DoctorContext cluster, Diagnosis diagnosis) {
        OperationChecks.check(cluster, diagnosis);
    }
}
