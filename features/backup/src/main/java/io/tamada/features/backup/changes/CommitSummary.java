package io.tamada.features.backup.changes;

import io.tamada.features.api.DivergedWalReport.ChangedTable;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The transactions that have committed after a position in the WAL.
///
/// @param transactions omits those that are known to have changed no data, such as `ANALYZE`.
/// @param withoutTable how many of them have changed only system catalogs, or something that the
///     WAL does not show.
/// @param unchanged the number of commits that `transactions` omits.
/// @param prepared the number of transactions that were prepared and have not ended.
/// @param lastRecord the position of the last commit or `PREPARE TRANSACTION`; null if none.
/// @param hasMoreTables whether `tables` omits some of the tables.
/// @param hasAllNames whether no entry of `tables` is a mere file node.
public record CommitSummary(
        long transactions,
        long withoutTable,
        long unchanged,
        long prepared,
        @Nullable Instant firstCommit,
        @Nullable Instant lastCommit,
        @Nullable String lastRecord,
        List<ChangedTable> tables,
        boolean hasMoreTables,
        boolean hasAllNames) {

    public CommitSummary {
        tables = List.copyOf(tables);
    }
}
