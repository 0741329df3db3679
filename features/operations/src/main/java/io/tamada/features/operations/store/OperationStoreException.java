package io.tamada.features.operations.store;

import io.tamada.rest.api.UnavailableException;

/// Thrown when etcd has not answered or has refused a request. A write may have been applied.
public final class OperationStoreException extends UnavailableException {

    private static final long serialVersionUID = 1;

    private final boolean rejected;

    OperationStoreException(String reason, boolean rejected) {
        super((rejected ? "etcd has refused the request: " : "etcd is not responding: ") + reason);
        this.rejected = rejected;
    }

    /// Whether etcd has understood and refused the request, for example for lack of a permission.
    public boolean isRejected() {
        return rejected;
    }
}
