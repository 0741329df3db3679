package io.tamada.features.observability.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.command.LeaderHistory;
import io.tamada.command.OutputFormat;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.rest.api.ApiJson;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Merges the journal entries of several members in chronological order. Each member takes the
/// times from its own clock.
final class EventRows {

    private static final List<String> COLUMNS =
            List.of("Time", "Member", "Event", "Rule", "What", "TL", "Leader");

    private record EventRow(Instant at, List<Object> cells, Map<String, Object> whole) {}

    private final List<EventRow> rows = new ArrayList<>();

    /// Adds the entries of one member.
    ///
    /// @param array the entries as a JSON array.
    /// @return false if the text is not a JSON array.
    boolean add(String member, String array) {
        JsonNode events = ApiJson.parse(array);
        if (events.isArray()) {
            events.forEach(event -> add(member, event));
        }
        return events.isArray();
    }

    /// Adds entries that are given as one JSON object per line. Other lines are ignored.
    void addLines(String member, List<String> lines) {
        lines.forEach(line -> add(member, "[" + line + "]"));
    }

    /// Adds the terms that etcd has recorded for a member whose journal is unavailable.
    ///
    /// @return whether the member has any term.
    boolean addTerms(String member, List<LeaderTerm> terms) {
        boolean found = false;
        for (LeaderTerm term : terms) {
            if (term.leader().value().equals(member)) {
                found = true;
                add(member, event(term, term.began(), "became the leader"));
                if (term.ended() != null) {
                    add(member, event(term, term.ended(), "stopped being the leader"));
                }
            }
        }
        return found;
    }

    private static JsonNode event(LeaderTerm term, LeaderTerm.Transition transition, String what) {
        ObjectNode json = ApiJson.MAPPER.createObjectNode();
        json.put("time", transition.at());
        json.put("kind", "etcd");
        json.put("rule", transition.rule());
        json.put("what", what + ": " + LeaderHistory.reason(transition));
        json.put("timeline", term.timeline());
        return json;
    }

    void add(String member, JsonNode event) {
        Map<String, Object> whole = new java.util.LinkedHashMap<>();
        whole.put("member", member);
        event.properties()
                .forEach(
                        field ->
                                whole.put(
                                        field.getKey(),
                                        field.getValue().isIntegralNumber()
                                                ? (Object) field.getValue().longValue()
                                                : field.getValue().asText()));
        rows.add(
                new EventRow(
                        time(event),
                        List.of(
                                event.path("time").asText(),
                                member,
                                event.path("kind").asText(),
                                event.path("rule").asText(),
                                what(event),
                                event.path("timeline").asText(),
                                event.path("leader").asText()),
                        whole));
    }

    private static Instant time(JsonNode event) {
        try {
            return Instant.parse(event.path("time").asText());
        } catch (DateTimeException _) {
            return Instant.EPOCH;
        }
    }

    static String what(JsonNode event) {
        String because = event.path("because").asText();
        return switch (event.path("kind").asText()) {
            case "decision" ->
                    event.path("sentence").asText() + (because.isEmpty() ? "" : ": " + because);
            case "operation" ->
                    event.path("operation").asText()
                            + " "
                            + event.path("result").asText()
                            + (event.has("reason") ? ": " + event.path("reason").asText() : "");
            case "leader" ->
                    (event.has("leader")
                                    ? event.path("leader").asText() + " is the leader"
                                    : "there is no leader")
                            + (event.has("before")
                                    ? "; the previous leader was " + event.path("before").asText()
                                    : "");
            case "failure" ->
                    "a step failed: "
                            + event.path("step").asText()
                            + ": "
                            + event.path("reason").asText();
            case "agent" ->
                    "the agent has "
                            + event.path("what").asText().replace("ended", "exited")
                            + ", version "
                            + event.path("version").asText();
            case "lost" ->
                    event.path("lines").asText()
                            + " entries are missing because they could not be written to disk";
            default -> event.path("what").asText();
        };
    }

    /// Formats the newest entries. The JSON format includes all fields of each entry.
    ///
    /// @param most the maximum number of entries.
    String write(OutputFormat format, int most) {
        rows.sort(Comparator.comparing(EventRow::at));
        List<EventRow> newest = rows.subList(Math.max(0, rows.size() - most), rows.size());
        if (format == OutputFormat.JSON) {
            return OutputFormat.json(newest.stream().map(EventRow::whole).toList()) + "\n";
        }
        return format.write(
                "", COLUMNS, Set.of("TL"), newest.stream().map(EventRow::cells).toList(), false);
    }
}
