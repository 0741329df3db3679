package io.tamada.chaos.faults;

import io.tamada.chaos.cluster.LedgerReport;
import io.tamada.chaos.cluster.WriteLedger.Acknowledged;
import java.util.List;

/// What one repeat has left for the judge. Instants are of [System#nanoTime()].
///
/// @param faultNanos when the fault began.
/// @param thawNanos when a frozen node was let go, or 0.
/// @param replicationEndNanos when the old primary lost its walsenders but not its backends, or 0.
/// @param primary who led before.
/// @param anew what clients saw that connected anew for each write.
/// @param missing acknowledged rows that the primary at the end does not have.
record Evidence(
        LedgerReport report,
        long faultNanos,
        long thawNanos,
        long replicationEndNanos,
        String primary,
        NewClients.Seen anew,
        List<Acknowledged> missing) {

    public Evidence {
        missing = List.copyOf(missing);
    }
}
