package io.tamada.features.operations.model;

import java.util.Locale;

/// The state of one step of a durable operation.
public enum StepState {
    PENDING,
    RUNNING,
    DONE,
    /// The step turned out to be unnecessary or not applicable.
    SKIPPED,
    FAILED,
    UNDOING,
    UNDONE;

    public boolean isComplete() {
        return this == DONE || this == SKIPPED;
    }

    /// The name in etcd, in the REST API and in commands.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
