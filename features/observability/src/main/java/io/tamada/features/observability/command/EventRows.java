package io.tamada.features.observability.command;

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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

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
                .forEach(field ->
                        whole.put(
                                field.getKey(),
                                field.getValue().isIntegralNumber()
                                        ? (Object) field.getValue().longValue(0)
                                        : field.getValue().asString("")));
        rows.add(
                new EventRow(
                        time(event),
                        List.of(
                                event.path("time").asString(""),
                                member,
                                event.path("kind").asString(""),
                                event.path("rule").asString(""),
                                what(event),
                                event.path("timeline").asString(""),
                                event.path("leader").asString("")),
                        whole));
    }

    private static Instant time(JsonNode event) {
        try {
            return Instant.parse(event.path("time").asString(""));
        } catch (DateTimeException _) {
            return Instant.EPOCH;
        }
    }

    static String what(JsonNode event) {
        String because = event.path("because").asString("");
        return switch (event.path("kind").asString("")) {
            case "decision" ->
                    event.path("sentence").asString("") + (because.isEmpty() ? "" : ": " + because);
            case "operation" ->
                    event.path("operation").asString("")
                            + " "
                            + event.path("result").asString("")
                            + (event.has("reason") ? ": " + event.path("reason").asString("") : "");
            case "leader" ->
                    (event.has("leader")
                                    ? event.path("leader").asString("") + " is the leader"
                                    : "there is no leader")
                            + (event.has("before")
                                    ? "; the previous leader was "
                                            + event.path("before").asString("")
                                    : "");
            case "failure" ->
                    "a step failed: "
                            + event.path("step").asString("")
                            + ": "
                            + event.path("reason").asString("");
            case "agent" ->
                    "the agent has "
                            + event.path("what").asString("").replace("ended", "exited")
                            + ", version "
                            + event.path("version").asString("");
            case "lost" ->
                    event.path("lines").asString("")
                            + " entries are missing because they could not be written to disk";
            default -> event.path("what").asString("");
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
