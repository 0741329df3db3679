package io.tamada.features.observability.command;

import io.tamada.core.text.Quoting;
import io.tamada.features.api.DivergedWalReport;
import io.tamada.features.api.DivergedWalReport.AbandonedDetails;
import io.tamada.features.api.DivergedWalReport.AbandonedTimeline;
import io.tamada.features.api.DivergedWalReport.ChangedTable;
import io.tamada.platform.runtime.IsoTimestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Composes the part of `tamada why` that describes the transactions which members have lost in a
/// rewind or a re-clone.
final class DivergedWalText {

    private DivergedWalText() {}

    /// @param reports the report of each member, by name.
    static String of(Map<String, DivergedWalReport> reports) {
        StringBuilder text = new StringBuilder();
        reports.forEach((member, report) -> {
            for (AbandonedTimeline timeline : report.timelines()) {
                text.append("\nDiverged WAL on ").append(member).append(":\n");
                for (String line : lines(member, timeline)) {
                    text.append("  ").append(Quoting.printable(line)).append('\n');
                }
            }
        });
        return text.toString();
    }

    private static List<String> lines(String member, AbandonedTimeline timeline) {
        List<String> lines = new ArrayList<>(List.of(timeline.summary()));
        AbandonedDetails details = timeline.details();
        if (details == null) {
            if (timeline.transactions() != null) {
                lines.add(
                        "The tables and the restore command are shown only with credentials for the REST API, or on a member if the cluster has none.");
            }
            return lines;
        }
        details.tables().forEach(table -> lines.add("  " + line(table)));
        if (timeline.bytes() > 0) {
            lines.add(
                    "The WAL is kept in %s until %s."
                            .formatted(
                                    details.directory(), IsoTimestamp.utc(timeline.expiresAt())));
        }
        if (details.restoreCommand() != null) {
            lines.add(
                    "To start a temporary server that has these transactions, run on %s:"
                            .formatted(member));
            lines.add("  " + details.restoreCommand());
        } else if (details.whyNoRestore() != null) {
            lines.add(details.whyNoRestore());
        }
        return lines;
    }

    private static String line(ChangedTable table) {
        return "%s in the database %s: %d transaction%s; rows: %d inserted, %d updated, %d deleted%s"
                .formatted(
                        table.table(),
                        table.database(),
                        table.transactions(),
                        table.transactions() == 1 ? "" : "s",
                        table.inserted(),
                        table.updated(),
                        table.deleted(),
                        table.altered()
                                ? "; the table was created, altered, truncated or dropped"
                                : "");
    }
}
