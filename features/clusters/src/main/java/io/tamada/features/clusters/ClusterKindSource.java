package io.tamada.features.clusters;

import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.OperationKindSource;
import io.tamada.features.operations.model.OperationKind;
import java.util.List;

/// Contributes the durable operations that create and destroy a dedicated cluster.
public final class ClusterKindSource implements OperationKindSource {

    @Override
    public List<OperationKind> kinds(FeatureContext context) {
        ClustersFeature feature = context.features().find(ClustersFeature.class);
        return feature == null ? List.of() : feature.operations();
    }
}
