package io.tamada.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Records the rows that the database has acknowledged, as runs of consecutive numbers. The number
/// of a failed write is never reused, so every interruption ends a run.
final class DemoLedger {

    /// The acknowledged rows from `first` to `last`, inclusive.
    record Run(long first, long last) {
        long rows() {
            return last - first + 1;
        }
    }

    /// The rows of a run that the database contains.
    ///
    /// @param highest the highest number of the run that is present.
    record StoredRows(long rows, OptionalLong highest) {}

    /// @param lostByFailover the missing rows at the end of an interrupted run, which asynchronous
    ///     replication may lose when the primary fails.
    /// @param lostOtherwise all other missing rows; no failure may lose these.
    record LedgerResult(long acknowledged, long lostByFailover, long lostOtherwise) {

        /// Returns the result for synchronous replication, with which no failover may lose a row.
        LedgerResult synchronous() {
            return new LedgerResult(acknowledged, 0, lostByFailover + lostOtherwise);
        }

        boolean isSound() {
            return lostOtherwise == 0;
        }

        String describe() {
            String text = acknowledged + " writes acknowledged";
            if (lostByFailover == 0 && lostOtherwise == 0) {
                return text + ", all of them present";
            }
            if (lostByFailover > 0) {
                text += ", %d lost by asynchronous failover".formatted(lostByFailover);
            }
            return lostOtherwise == 0
                    ? text + ", all others present"
                    : text + ", %d MISSING that no failover explains".formatted(lostOtherwise);
        }
    }

    /// Counts rows in the database.
    interface Lookup<E extends Exception> {
        StoredRows find(Run run) throws E;
    }

    private final List<Run> runs = new ArrayList<>();

    synchronized void acknowledged(long number) {
        if (!runs.isEmpty() && runs.getLast().last() + 1 == number) {
            runs.set(runs.size() - 1, new Run(runs.getLast().first(), number));
        } else {
            runs.add(new Run(number, number));
        }
    }

    synchronized List<Run> runs() {
        return List.copyOf(runs);
    }

    synchronized long rows() {
        long rows = 0;
        for (Run run : runs) {
            rows += run.rows();
        }
        return rows;
    }

    /// Compares the ledger with the database. Rows may be missing only at the end of an interrupted
    /// run.
    <E extends Exception> LedgerResult verify(Lookup<E> database) throws E {
        List<Run> all = runs();
        long acknowledged = 0;
        long byFailover = 0;
        long otherwise = 0;
        for (int index = 0; index < all.size(); index++) {
            Run run = all.get(index);
            StoredRows found = database.find(run);
            long missing = run.rows() - found.rows();
            long atTheEnd =
                    found.highest().isPresent()
                            ? run.last() - found.highest().getAsLong()
                            : run.rows();
            boolean interrupted = index < all.size() - 1;
            long excused = interrupted ? Math.min(atTheEnd, missing) : 0;
            acknowledged += run.rows();
            byFailover += excused;
            otherwise += missing - excused;
        }
        return new LedgerResult(acknowledged, byFailover, otherwise);
    }
}
