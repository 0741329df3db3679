package io.tamada.features.observability.events;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Reads events and the event log from JSON. Both are written as the records that they are.
///
/// Members of different releases share the stored log, and each of them rewrites it. The reader
/// therefore gives a default value to every field that is missing or has an unexpected type, and
/// keeps the unknown fields of an event. No field of these records may be null, because a null
/// field is not written, and some earlier releases discard the whole log if one field is missing.
final class EventCodec {

    private static final Set<String> EVENT_FIELDS =
            Set.of(
                    "seq",
                    "id",
                    "time",
                    "kind",
                    "severity",
                    "member",
                    "text",
                    "rule",
                    "reason",
                    "episode",
                    "actor",
                    "phases");

    private EventCodec() {}

    static EventLog readLog(JsonNode json) {
        return new EventLog(
                readPublishedState(json.path("told")),
                readEvents(json.path("events")),
                numbers(json.path("counts")),
                numbers(json.path("delivered")));
    }

    /// An event without a sequence number gets the one that its position implies.
    static List<ClusterEvent> readEvents(JsonNode json) {
        List<JsonNode> stored =
                json.isArray() ? json.valueStream().filter(JsonNode::isObject).toList() : List.of();
        List<ClusterEvent> events = new ArrayList<>();
        long seq = seqBeforeFirst(stored);
        for (JsonNode event : stored) {
            seq = Math.max(seq + 1, event.path("seq").asLong(0));
            events.add(readEvent(event, seq));
        }
        return List.copyOf(events);
    }

    private static long seqBeforeFirst(List<JsonNode> events) {
        for (int i = 0; i < events.size(); i++) {
            long seq = events.get(i).path("seq").asLong(0);
            if (seq > 0) {
                return Math.max(0, seq - i - 1);
            }
        }
        return 0;
    }

    private static ClusterEvent readEvent(JsonNode json, long seq) {
        Map<String, JsonNode> unknown = new LinkedHashMap<>();
        json.forEachEntry(unknown::put);
        unknown.keySet().removeAll(EVENT_FIELDS);
        String time = text(json, "time", "");
        return new ClusterEvent(
                seq,
                text(json, "id", seq + "-" + time),
                time,
                text(json, "kind", ""),
                text(json, "severity", "info"),
                text(json, "member", ""),
                text(json, "text", ""),
                text(json, "rule", ""),
                text(json, "reason", ""),
                json.path("episode").asLong(0),
                text(json, "actor", ""),
                numbers(json.path("phases")),
                unknown);
    }

    private static PublishedState readPublishedState(JsonNode json) {
        Map<String, PublishedState.RecordedHealth> members = new TreeMap<>();
        json.path("members").forEachEntry((name, state) -> members.put(name, health(state)));
        return new PublishedState(
                json.path("revision").asLong(0),
                text(json, "leader", ""),
                json.path("epoch").asLong(0),
                json.path("timeline").asInt(0),
                json.path("leaderless").asBoolean(false),
                members,
                json.path("synchronous").valueStream().map(item -> item.asString("")).toList(),
                json.path("config").asInt(0));
    }

    /// An unknown state counts as good, so that a problem of that member is reported again.
    private static PublishedState.RecordedHealth health(JsonNode state) {
        return Stream.of(PublishedState.RecordedHealth.values())
                .filter(health -> health.name().equals(state.asString("")))
                .findFirst()
                .orElse(PublishedState.RecordedHealth.GOOD);
    }

    private static String text(JsonNode json, String field, String fallback) {
        String text = json.path(field).asString("");
        return text.isEmpty() ? fallback : text;
    }

    private static Map<String, Long> numbers(JsonNode json) {
        Map<String, Long> numbers = new LinkedHashMap<>();
        json.forEachEntry((name, value) -> {
            if (value.isNumber()) {
                numbers.put(name, value.asLong(0));
            }
        });
        return numbers;
    }
}
