package io.tamada.features.observability.command;

import io.tamada.command.TextTable;
import io.tamada.core.text.Quoting;
import io.tamada.features.observability.events.ClusterEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// Formats one overview of the cluster for `tamada cluster watch`.
record WatchText(JsonNode overview, List<ClusterEvent> events) {

    private static final List<String> COLUMNS =
            List.of("Member", "Role", "State", "TL", "Lag in bytes", "Guard", "Could take over");

    String screen() {
        List<List<String>> rows = new ArrayList<>();
        for (JsonNode row : overview.path("members")) {
            rows.add(
                    List.of(
                            text(row, "name"),
                            text(row, "role"),
                            text(row, "state"),
                            text(row, "timeline"),
                            text(row, "lag_bytes"),
                            text(row, "guard"),
                            takeOver(row)));
        }
        String title =
                " %s, revision %s ".formatted(text(overview, "scope"), text(overview, "revision"));
        return text(overview, "sentence")
                + "\n"
                + (overview.has("since") ? "Leader since " + text(overview, "since") : "")
                + "\n\n"
                + (rows.isEmpty()
                        ? ""
                        : new TextTable(title, COLUMNS, Set.of("TL", "Lag in bytes"), rows).text())
                + "\n"
                + events.stream()
                        .map(event -> ClusterEvents.line(event) + "\n")
                        .collect(Collectors.joining());
    }

    /// Returns the lines for output that is not a terminal. They omit the numbers that change
    /// constantly.
    List<String> lines() {
        List<String> lines = new ArrayList<>(events.stream().map(ClusterEvents::line).toList());
        lines.add(text(overview, "sentence"));
        overview.path("members")
                .forEach(row ->
                        lines.add(
                                "%s: %s, %s"
                                        .formatted(
                                                text(row, "name"),
                                                text(row, "role"),
                                                text(row, "state"))));
        return lines;
    }

    private static String takeOver(JsonNode row) {
        if (row.path("candidate").asBoolean(false)) {
            return "yes";
        }
        return text(row, "role").endsWith("leader")
                ? ""
                : "no: " + text(row, row.has("trouble") ? "trouble" : "why_not");
    }

    private static String text(JsonNode node, String field) {
        return Quoting.printable(node.path(field).asString(""));
    }
}
