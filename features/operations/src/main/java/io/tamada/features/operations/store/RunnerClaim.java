package io.tamada.features.operations.store;

/// The right of one agent to run one operation. The runner key is attached to the lease, so the
/// claim ends when the lease expires.
///
/// @param revision the creation revision of the runner key. A later claim has a higher one.
public record RunnerClaim(String operationId, long leaseId, long revision) {}
