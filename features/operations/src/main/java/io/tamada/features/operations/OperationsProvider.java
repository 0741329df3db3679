package io.tamada.features.operations;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.StoreConnection;
import io.tamada.dcs.ClusterKeys;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.UnmanageSurvey;
import io.tamada.features.operations.command.OperationCommand;
import io.tamada.features.operations.command.RestartCommand;
import io.tamada.features.operations.store.OperationStore;
import io.tamada.features.operations.store.OperationStoreException;
import io.tamada.features.operations.store.StoredOperation;
import java.time.InstantSource;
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

    @Override
    public void checkUnmanage(UnmanageSurvey survey) throws CommandException {
        var keys = new ClusterKeys(survey.store().namespace(), survey.agent().scope());
        try (StoreConnection etcd = StoreConnection.open(survey.store())) {
            var store = new OperationStore(etcd.kv(), keys, InstantSource.system());
            for (StoredOperation active : store.active()) {
                survey.refuse(
                        "The operation %s (%s) is active. Wait for it, or run: tamada operation cancel %1$s"
                                .formatted(active.id(), active.operation().kind()));
            }
        } catch (OperationStoreException failure) {
            // An etcd user who may not read the operations cannot have started one.
            if (!failure.isRejected()) {
                throw CommandException.ofStore(String.valueOf(failure.getMessage()));
            }
        }
    }
}
