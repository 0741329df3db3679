package io.tamada.dcs.kv;

import java.io.IOException;

/// How a call to etcd ended. The difference between *not applied* and *not known* is what every
/// guard of the cluster store rests on.

public sealed interface KvResult<T> {

    record Answered<T>(T value) implements KvResult<T> {}

    /// The request is certain to have had no effect.
    record NotApplied<T>(NotAppliedCause cause, String reason) implements KvResult<T> {}

    /// The request may or may not have been applied, now or a little later.
    record Unknown<T>(String reason) implements KvResult<T> {}

    /// Returns the answer.
    ///
    /// @throws IOException with the reason, if there is none.
    default T orThrow() throws IOException {
        return switch (this) {
            case Answered<T>(T value) -> value;
            case NotApplied<T>(_, String reason) -> throw new IOException(reason);
            case Unknown<T>(String reason) -> throw new IOException(reason);
        };
    }

    /// Why a request had no effect.
    enum NotAppliedCause {
        /// No endpoint could be reached, or none had a leader.
        UNREACHABLE,
        /// A put named a lease that does not exist.
        LEASE_NOT_FOUND,
        /// etcd understood the request and refused it: permissions, quota, a malformed request.
        REJECTED
    }
}
