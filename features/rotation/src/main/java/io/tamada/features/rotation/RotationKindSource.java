package io.tamada.features.rotation;

import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.OperationKindSource;
import io.tamada.features.operations.model.OperationKind;
import java.util.List;

/// Contributes the durable operations that rotate a password and the cluster secret.
public final class RotationKindSource implements OperationKindSource {

    @Override
    public List<OperationKind> kinds(FeatureContext context) {
        RotationFeature feature = context.features().find(RotationFeature.class);
        return feature == null ? List.of() : feature.operations();
    }
}
