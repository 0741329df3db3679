package io.tamada.features.operations.model;

import java.util.Locale;

/// The state of a durable operation.
public enum OperationState {
    /// The steps are being run in order.
    RUNNING,
    /// The operation was cancelled, and its steps are being undone.
    CANCELLING,
    /// A step has failed, and the steps are being undone.
    UNDOING,
    SUCCEEDED,
    FAILED,
    CANCELLED,
    /// The record cannot be interpreted by this release, which therefore never changes it.
    UNKNOWN;

    public boolean isFinished() {
        return this == SUCCEEDED || this == FAILED || this == CANCELLED;
    }

    public boolean isUndoing() {
        return this == CANCELLING || this == UNDOING;
    }

    /// The name in etcd, in the REST API and in commands.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
