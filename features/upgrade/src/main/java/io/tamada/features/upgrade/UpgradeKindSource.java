package io.tamada.features.upgrade;

import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.OperationKindSource;
import io.tamada.features.operations.model.OperationKind;
import java.util.List;

/// Contributes the durable operations of a major upgrade.
public final class UpgradeKindSource implements OperationKindSource {

    @Override
    public List<OperationKind> kinds(FeatureContext context) {
        UpgradeFeature feature = context.features().find(UpgradeFeature.class);
        return feature == null ? List.of() : feature.operations();
    }
}
