package io.tamada.core.cluster;

import java.time.Duration;

/// What a planned stop of the primary does about long transactions of pooled clients.
///
/// @param waitTime how long the stop is postponed while there are such transactions.
/// @param abortTransactions whether the server is then stopped in spite of them. Otherwise the
///     request is refused.
public record StopOptions(Duration waitTime, boolean abortTransactions) {

    public static final StopOptions DEFAULT = new StopOptions(Duration.ZERO, false);

    /// For a stop that no transaction may prevent.
    public static final StopOptions UNCONDITIONAL = new StopOptions(Duration.ZERO, true);

    /// A pending request blocks others of its kind, so it has to end.
    public static final Duration MAX_WAIT = Duration.ofHours(1);
}
