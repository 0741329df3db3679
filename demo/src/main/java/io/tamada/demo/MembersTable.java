package io.tamada.demo;

import io.tamada.command.cluster.ReportedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Renders the table of members. It performs no I/O, so tests can check its output.
final class MembersTable {

    private static final List<String> HEAD =
            List.of("MEMBER", "ROLE", "STATE", "TIMELINE", "LAG", "POSTGRESQL", "REST");

    private static final String UNKNOWN = "-";

    private MembersTable() {}

    /// One row of the table.
    ///
    /// @param member the member as the cluster reports it, or null if the cluster does not list it.
    /// @param absence why the node is down (`killed, restarts in 7 s`), or null.
    record MemberLine(
            String name,
            int postgresPort,
            int restPort,
            ReportedCluster.@Nullable ReportedMember member,
            @Nullable String absence) {

        /// The cluster lists a killed node until its lease expires, so that entry is ignored.
        private List<String> cells() {
            ReportedCluster.ReportedMember seen = absence == null ? member : null;
            return List.of(
                    name,
                    seen == null ? UNKNOWN : seen.role(),
                    absence != null ? absence : seen == null ? "starting" : seen.state(),
                    seen == null ? UNKNOWN : text(seen.timeline()),
                    seen == null || seen.leads() ? UNKNOWN : bytes(seen.lagBytes()),
                    "127.0.0.1:" + postgresPort,
                    "127.0.0.1:" + restPort);
        }

        /// Returns the values whose change justifies printing the row again when the output cannot
        /// be redrawn. The lag and the countdown are omitted because they change constantly.
        private String summary() {
            List<String> cells = cells();
            return name + cells.get(1) + (absence == null ? cells.get(2) : "absent") + cells.get(3);
        }
    }

    static List<String> render(List<MemberLine> rows) {
        var table = new ArrayList<List<String>>();
        table.add(HEAD);
        for (MemberLine row : rows) {
            table.add(row.cells());
        }
        int[] widths = new int[HEAD.size()];
        for (List<String> cells : table) {
            for (int column = 0; column < widths.length; column++) {
                widths[column] = Math.max(widths[column], cells.get(column).length());
            }
        }
        var lines = new ArrayList<String>();
        for (List<String> cells : table) {
            var line = new StringBuilder();
            for (int column = 0; column < widths.length; column++) {
                line.append("  ").append(cells.get(column));
                line.repeat(' ', widths[column] - cells.get(column).length());
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }

    /// Returns a summary that is equal for two tables that differ only in lag and countdowns.
    static String summary(List<MemberLine> rows) {
        var summary = new StringBuilder();
        for (MemberLine row : rows) {
            summary.append(row.summary()).append(';');
        }
        return summary.toString();
    }

    private static String text(OptionalLong value) {
        return value.isPresent() ? Long.toString(value.getAsLong()) : UNKNOWN;
    }

    private static String bytes(OptionalLong value) {
        return value.isPresent()
                ? String.format(Locale.ROOT, "%,d B", value.getAsLong())
                : "unknown";
    }
}
