package io.tamada.features.operations;

import io.tamada.features.operations.model.OperationKind;
import java.util.List;

/// A `Feature` that contributes kinds of durable operation. The agent asks it once, when it first
/// meets an operation.
public interface OperationKindSource {
    List<OperationKind> kinds();
}
