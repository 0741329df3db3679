package io.tamada.dcs.grpc;

/// One call on one endpoint, and how it ended.
sealed interface CallAttempt<R> {

    record Answered<R>(R response) implements CallAttempt<R> {}

    record Failed<R>(CallFailure failure, CallEffect reach, String reason)
            implements CallAttempt<R> {}

    enum CallFailure {
        TIMED_OUT,
        UNAVAILABLE,
        /// The endpoint knows no leader; it refuses before it does anything.
        NO_LEADER,
        /// The endpoint has no vote yet, and serves nobody.
        LEARNER,
        LEASE_NOT_FOUND,
        TOKEN_REFUSED,
        REJECTED
    }

    /// Whether the request can have had an effect.
    enum CallEffect {
        /// It never left, or the server said that it did not act on it.
        NO_EFFECT,
        MAYBE_APPLIED
    }
}
