package io.tamada.features.observability.events;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import io.micronaut.openapi.annotation.OpenAPIExtraSchema;
import io.soabase.recordbuilder.core.RecordBuilder;
import io.swagger.v3.oas.annotations.media.Schema;
import io.tamada.core.cluster.EventKind;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// An event of the cluster, as it is stored, served and delivered. An unknown text is empty.
///
/// @param seq the sequence number of the event in the cluster, which clients use as a cursor.
/// @param id a unique identifier that is the same in every delivery of the event.
/// @param rule the code of the rule that caused the event.
/// @param episode a number that stays the same from one change of leader to the next.
/// @param actor who requested the change.
/// @param phases the phases of a change of leader, in order, with their lengths in milliseconds.
/// @param unknownFields the fields that another release has stored; they are passed on unchanged.
@RecordBuilder
@OpenAPIExtraSchema
public record ClusterEvent(
        long seq,
        String id,
        String time,
        String kind,
        @Schema(
                        type = "string",
                        allowableValues = {"info", "warning", "critical"})
                String severity,
        String member,
        String text,
        String rule,
        String reason,
        long episode,
        String actor,
        Map<String, Long> phases,
        @JsonAnyGetter @Schema(hidden = true) Map<String, JsonNode> unknownFields)
        implements ClusterEventBuilder.With {

    /// Creates an event to which the log has yet to assign a number, a time and an episode.
    static ClusterEvent of(EventKind kind, String member, String text) {
        return new ClusterEvent(
                0,
                "",
                "",
                kind.label(),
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

    /// Reads the response of `GET /events?after=`. Any other text yields an empty list.
    public static List<ClusterEvent> listOf(String json) {
        return EventCodec.readEvents(ApiJson.parse(json));
    }

    public boolean hasKind(EventKind other) {
        return kind.equals(other.label());
    }

    /// Describes the event in one line.
    public String message() {
        return text
                + (reason.isEmpty() ? "" : ": " + reason)
                + (actor.isEmpty() ? "" : " (by " + actor + ")")
                + (rule.isEmpty() ? "" : " [" + rule + "]");
    }

    public String json() {
        return ApiJson.MAPPER.valueToTree(this).toString();
    }
}
