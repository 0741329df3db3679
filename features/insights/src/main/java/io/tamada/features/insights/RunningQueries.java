package io.tamada.features.insights;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The client sessions of one member that are not idle.
///
/// @param total the number of such sessions, including those beyond the limit.
/// @param queries the sessions, beginning with the oldest transaction.
record RunningQueries(String member, long total, List<RunningQuery> queries) {

    /// A row of `pg_stat_activity`.
    ///
    /// @param clientAddress absent for a connection through a Unix-domain socket.
    /// @param waitEvent the type and the name of the event, such as `Lock: relation`.
    /// @param blockedBy the processes that prevent this session from acquiring a lock.
    /// @param queryMs the time since the current or last statement began.
    /// @param query the statement, with masked passwords, shortened to 1,000 characters.
    record RunningQuery(
            long pid,
            @Nullable String user,
            @Nullable String database,
            @Nullable String application,
            @Nullable String clientAddress,
            String state,
            @Nullable String waitEvent,
            List<Long> blockedBy,
            @Nullable Long queryMs,
            @Nullable Long transactionMs,
            String query) {}
}
