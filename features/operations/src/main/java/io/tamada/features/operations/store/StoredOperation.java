package io.tamada.features.operations.store;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.ResourceClaims;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An operation as it was read from etcd.
///
/// @param revision the modification revision of the record.
/// @param locks the locks that the operation holds. They are released when it finishes.
/// @param runner the member whose agent is running the operation; null if there is none.
public record StoredOperation(
        DurableOperation operation, long revision, Set<String> locks, @Nullable String runner) {

    public StoredOperation {
        locks = Set.copyOf(locks);
    }

    public String id() {
        return operation.id();
    }

    public boolean isActive() {
        return !locks.isEmpty();
    }

    /// A finished operation claims nothing.
    public ResourceClaims claims() {
        return ClaimKeys.decode(operation, locks);
    }
}
