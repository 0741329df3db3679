package io.tamada.features.observability.events;

import com.fasterxml.jackson.databind.JsonNode;
import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.cluster.EventKind;
import java.util.List;
import java.util.Map;

/// One event, as it is stored, shown and sent. Texts that are not known are empty.
///
/// @param seq counts the events of the cluster; the cursor.
/// @param id the same in every delivery.
/// @param rule the code of the rule that has caused it.
/// @param episode the same from one change of leader to the next.
/// @param actor who has asked for it.
/// @param phases of a change of leader, in milliseconds and in order.
/// @param unknownFields the fields that another release has stored; they are passed on unchanged.
@RecordBuilder
public record ClusterEvent(
        long seq,
        String id,
        String time,
        String kind,
        String severity,
        String member,
        String text,
        String rule,
        String reason,
        long episode,
        String actor,
        Map<String, Long> phases,
        Map<String, JsonNode> unknownFields)
        implements ClusterEventBuilder.With {

    /// The log gives it its number, its time and its episode.
    static ClusterEvent of(EventKind kind, String member, String text) {
        return new ClusterEvent(
                0,
                "",
                "",
                kind.word(),
                kind.severity(),
                member,
                text,
                "",
                "",
                0,
                "",
                Map.of(),
                Map.of());
    }

    /// Reads what `GET /events?after=` answers; anything else has none.
    public static List<ClusterEvent> listOf(String json) {
        return EventCodec.readEvents(EventCodec.parse(json));
    }

    public boolean hasKind(EventKind other) {
        return kind.equals(other.word());
    }

    /// All of it in one line.
    public String sentence() {
        return text
                + (reason.isEmpty() ? "" : ": " + reason)
                + (actor.isEmpty() ? "" : " (by " + actor + ")")
                + (rule.isEmpty() ? "" : " [" + rule + "]");
    }

    public String json() {
        return EventCodec.write(this).toString();
    }
}
