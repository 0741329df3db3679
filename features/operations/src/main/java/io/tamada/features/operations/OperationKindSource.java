package io.tamada.features.operations;

import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.model.OperationKind;
import java.util.List;

/// Contributes kinds of durable operation. A feature lists its implementation in
/// `META-INF/services/io.tamada.features.operations.OperationKindSource`. The agent loads the
/// implementations when it first meets an operation.
public interface OperationKindSource {

    /// @param context the context of the feature `operations`. `context.features()` finds the
    ///     feature that a kind belongs to.
    /// @return an empty list if that feature is not running yet. The method is then called again.
    List<OperationKind> kinds(FeatureContext context);
}
