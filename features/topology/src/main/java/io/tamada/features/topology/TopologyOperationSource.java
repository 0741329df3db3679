package io.tamada.features.topology;

import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.OperationKindSource;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.topology.change.TopologyOperation;
import io.tamada.features.topology.runtime.TopologyFeature;
import java.util.List;

/// Contributes the operation `change-topology`.
public final class TopologyOperationSource implements OperationKindSource {

    @Override
    public List<OperationKind> kinds(FeatureContext context) {
        TopologyFeature feature = context.features().find(TopologyFeature.class);
        return feature == null ? List.of() : List.of(new TopologyOperation(feature.gateway()));
    }
}
