package io.tamada.features.observability.command;

import io.tamada.core.text.Quoting;
import io.tamada.platform.runtime.IsoTimestamp;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.time.Instant;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// Lists the incidents from the members' journals in chronological order.
final class IncidentList {

    private static final String HEADING =
            "\nRecent incidents, oldest first, each with the member that recorded it:\n";
    private static final int SHOWN = 12;
    private static final Duration MAX_AGE = Duration.ofDays(7);

    private final SortedSet<String> lines = new TreeSet<>();
    private final String since;

    IncidentList(Instant now) {
        since = IsoTimestamp.utc(now.minus(MAX_AGE));
    }

    /// @param journal the response of `GET /events`. Any other text is ignored.
    void add(String member, String journal) {
        for (JsonNode event : ApiJson.parse(journal)) {
            String time = event.path("time").asString("");
            if (event.has("cause") && time.compareTo(since) > 0) {
                lines.add(
                        Quoting.printable(
                                        "  %s  %s: %s"
                                                .formatted(
                                                        time,
                                                        member,
                                                        event.path("what").asString("")))
                                + "\n");
            }
        }
    }

    /// Returns an empty text if there was no incident.
    String text() {
        return lines.isEmpty()
                ? ""
                : lines.stream()
                        .skip(Math.max(0, lines.size() - SHOWN))
                        .collect(Collectors.joining("", HEADING, ""));
    }
}
