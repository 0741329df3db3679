package io.tamada.features.backup.diverged;

import io.tamada.core.text.Quoting;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.features.backup.changes.CommitSummary;
import io.tamada.platform.runtime.IsoTimestamp;
import io.tamada.postgres.diverged.KeptWal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Describes the transactions in diverged WAL.
final class LossText {

    /// An event stays short, because etcd stores all events in one key.
    private static final int MAX_NAMED_TABLES = 5;

    private LossText() {}

    /// @param contents null while the WAL has not been read.
    static String of(String member, KeptWal kept, @Nullable WalContents contents) {
        String place = "on timeline %s after %s".formatted(kept.timeline(), kept.fork());
        if (contents == null) {
            return "%s had WAL %s that the cluster does not have. The agent is examining it."
                    .formatted(member, place);
        }
        CommitSummary commits = contents.commits();
        boolean isComplete = contents.omissions().isEmpty();
        List<String> sentences = new ArrayList<>();
        String amount =
                commits.transactions() == 0 && !isComplete
                        ? "an unknown number of committed transactions"
                        : (isComplete ? "" : "at least ")
                                + count(commits.transactions(), "committed transaction");
        sentences.add(
                "%s had %s %s that the cluster %s have."
                        .formatted(
                                member,
                                amount,
                                place,
                                kept.isForkExact() ? "does not" : "may not"));
        Instant first = commits.firstCommit();
        Instant last = commits.lastCommit();
        if (first != null && last != null) {
            sentences.add(
                    (commits.transactions() == 1
                                    ? "It committed at %s%3$s."
                                    : "They committed from %s to %s%s.")
                            .formatted(
                                    IsoTimestamp.utc(first),
                                    IsoTimestamp.utc(last),
                                    tables(commits)));
        }
        if (commits.withoutTable() > 0) {
            sentences.add(
                    "Of these, %d changed only system catalogs or data that the kept WAL does not identify."
                            .formatted(commits.withoutTable()));
        }
        if (commits.unchanged() > 0) {
            sentences.add(
                    "The count omits %s that changed no data."
                            .formatted(count(commits.unchanged(), "commit")));
        }
        if (commits.prepared() > 0) {
            sentences.add(
                    "The WAL also has %s."
                            .formatted(count(commits.prepared(), "prepared transaction")));
        }
        if (!kept.isForkExact()) {
            sentences.add("The timeline histories do not show exactly where the WAL has diverged.");
        }
        sentences.addAll(contents.omissions());
        return String.join(" ", sentences);
    }

    /// Returns a sentence that precedes the description if an in-place restore has since returned
    /// the cluster to the abandoned timeline. Otherwise the result is empty.
    ///
    /// @param history the present history of the cluster.
    static String regained(KeptWal kept, TimelineHistory history) {
        Lsn start = kept.timeline().equals(Timeline.FIRST) ? Lsn.ZERO : null;
        for (TimelineHistory.Entry entry : history.entries()) {
            // If the WAL diverges no later than the timeline starts, only its number may be shared.
            if (entry.timeline().equals(kept.timeline())
                    && kept.isForkExact()
                    && start != null
                    && start.isBefore(kept.fork())
                    && kept.fork().isBefore(entry.switchPoint())) {
                return "A restore has returned the cluster to timeline %s, so it has the transactions up to %s again; do not copy them a second time. The report from before that restore follows. "
                        .formatted(kept.timeline(), entry.switchPoint());
            }
            start = entry.switchPoint();
        }
        return "";
    }

    /// Returns the text of the event, which also names the first tables.
    static String ofEvent(String member, KeptWal kept, WalContents contents) {
        List<String> names =
                contents.commits().tables().stream()
                        .limit(MAX_NAMED_TABLES)
                        .map(it -> it.table() + " in the database " + it.database())
                        .map(Quoting::printable)
                        .toList();
        String text = of(member, kept, contents);
        if (!names.isEmpty()) {
            text += " The changed tables include %s.".formatted(String.join(", ", names));
        }
        return kept.bytes() == 0
                ? text
                : text + " For the details and the recovery, run: tamada why " + member;
    }

    /// A file whose name is unknown may be the TOAST table of another one.
    private static String tables(CommitSummary commits) {
        return commits.tables().isEmpty() || !commits.hasAllNames()
                ? ""
                : ", and changed "
                        + (commits.hasMoreTables() ? "more than " : "")
                        + count(commits.tables().size(), "table");
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
