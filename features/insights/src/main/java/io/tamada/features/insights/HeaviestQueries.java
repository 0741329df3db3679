package io.tamada.features.insights;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements that have caused the most load on one member since its statistics were reset.
///
/// @param setup present if `pg_stat_statements` cannot be read. The list is then empty.
record HeaviestQueries(String member, List<HeavyQuery> queries, @Nullable StatementsSetup setup) {

    /// A row of `pg_stat_statements`.
    ///
    /// @param queryId the 64-bit `queryid` as text, because JavaScript would round a number.
    /// @param timeShare the share of the execution time of all statements, from 0 to 1.
    /// @param cacheHitRatio the share of blocks that were found in the shared buffers, from 0 to 1.
    /// @param query the statement, with masked passwords, shortened to 1,000 characters.
    @SuppressWarnings("InvalidParam")
    record HeavyQuery(
            @Nullable String queryId,
            @Nullable String user,
            @Nullable String database,
            long calls,
            double totalMs,
            double meanMs,
            long rows,
            double timeShare,
            @Nullable Double cacheHitRatio,
            String query) {}
}
