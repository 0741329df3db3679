package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.EventKind;
import io.tamada.rest.api.ApiJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class EventLogTest {

    /// The format in which released versions store the log.
    private static final String STORED =
            """
            {"told":{"revision":9,"leader":"a","epoch":4,"timeline":2,"leaderless":false,\
            "members":{"a":"GOOD","b":"LAGS"},"synchronous":["b"],"config":17},"events":[\
            {"seq":7,"id":"x","time":"T1","kind":"failover","severity":"warning","member":"a",\
            "text":"first","rule":"E710","reason":"r","episode":4,"actor":"",\
            "phases":{"race":3,"promote":80,"open":1}},\
            {"seq":8,"id":"y","time":"T2","kind":"command","severity":"info","member":"a",\
            "text":"second","rule":"","reason":"","episode":4,"actor":"me","phases":{}}],\
            "counts":{"failover":1,"command":7},"delivered":{"pager":7}}\
            """;

    @Test
    void theReleasedFormatIsReadAndWrittenUnchanged() {
        assertThat(EventLog.of(STORED).json()).isEqualTo(STORED);
    }

    @Test
    void noMissingNullOrMistypedFieldErasesAnEvent() {
        List<BiConsumer<ObjectNode, String>> damages =
                List.of(ObjectNode::remove, ObjectNode::putNull, ObjectNode::putArray);
        for (String object : List.of("", "/told", "/events/0", "/events/1")) {
            List<String> fields = new ArrayList<>(fieldNames(ApiJson.parse(STORED).at(object)));
            fields.remove("events");
            for (String field : fields) {
                for (BiConsumer<ObjectNode, String> damage : damages) {
                    JsonNode json = ApiJson.parse(STORED);
                    damage.accept((ObjectNode) json.at(object), field);

                    EventLog log = EventLog.of(json.toString());

                    assertThat(log.events())
                            .as("%s/%s", object, field)
                            .extracting(ClusterEvent::seq)
                            .containsExactly(7L, 8L);
                    assertThat(fieldNames(ApiJson.parse(log.json()).at(object)))
                            .as("earlier releases require every field")
                            .contains(field);
                    assertThat(log.json()).doesNotContain("null");
                }
            }
        }
    }

    private static List<String> fieldNames(JsonNode json) {
        return json.propertyStream().map(Map.Entry::getKey).toList();
    }

    @Test
    void unknownFieldsKindsAndStatesOfALaterReleaseAreAccepted() {
        String later =
                STORED.replace("\"LAGS\"", "\"DELAYED\"")
                        .replace("\"kind\":\"command\"", "\"kind\":\"backup\",\"size\":{\"gb\":3}");

        EventLog log =
                EventLog.of(later)
                        .plus(List.of(ClusterEvent.of(EventKind.COMMAND, "a", "")), Instant.EPOCH);

        assertThat(log.events()).extracting(ClusterEvent::seq).containsExactly(7L, 8L, 9L);
        assertThat(log.json()).contains("\"kind\":\"backup\"", "\"size\":{\"gb\":3}");
        assertThat(log.told().members()).containsKeys("a", "b");
    }

    @Test
    void aListFromAnotherReleaseIsReadWithDefaults() {
        assertThat(ClusterEvent.listOf("[{\"seq\":3,\"text\":\"a leads\"}, 5]"))
                .extracting(ClusterEvent::message)
                .containsExactly("a leads");
        assertThat(ClusterEvent.listOf("{\"error\":{}}")).isEmpty();
    }
}
