package io.tamada.rest.document;

import io.tamada.core.failsafe.FailsafeRequest;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Lsn;
import io.tamada.platform.json.BoundedJson;
import io.tamada.rest.api.ApiJson;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The request of a leader that asks for an acknowledgement in failsafe mode, in Patroni's format.
///
/// @param name the name of the leader.
/// @param connUrl the URL of the leader's PostgreSQL server.
/// @param apiUrl the URL of the leader's REST API.
/// @param slots the positions of the leader's replication slots in bytes, by name.
public record FailsafeDocument(
        String name, String connUrl, String apiUrl, Map<String, Long> slots) {

    /// The whole body of an acknowledgement.
    public static final String ACCEPTED = "Accepted";

    /// The response header with the member's WAL position in bytes.
    public static final String LSN_HEADER = "lsn";

    /// The response header with the validity of the acknowledgement in milliseconds. Patroni does
    /// not send it.
    public static final String TTL_HEADER = "x-tamada-consent-ms";

    private static final ObjectMapper JSON =
            BoundedJson.mapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

    public static String of(FailsafeRequest call) {
        Map<String, Long> slots = new LinkedHashMap<>();
        call.slots().forEach((name, position) -> slots.put(name, position.value()));
        return ApiJson.text(
                new FailsafeDocument(call.leader().value(), call.connUrl(), call.apiUrl(), slots));
    }

    /// Returns the leader that asks, or null if the text is not such a request.
    public static @Nullable MemberName leaderOf(String text) {
        try {
            JsonNode document = JSON.readTree(text);
            JsonNode name = document == null ? null : document.get("name");
            return name == null || !name.isString() || !isName(name.stringValue(null))
                    ? null
                    : new MemberName(name.stringValue(null));
        } catch (JacksonException _) {
            return null;
        }
    }

    /// Returns the positions of the leader's slots by name, except those that cannot be read.
    public static SortedMap<String, Lsn> slotsOf(String text) {
        SortedMap<String, Lsn> slots = new TreeMap<>();
        try {
            JsonNode document = JSON.readTree(text);
            if (document == null) {
                return slots;
            }
            for (Map.Entry<String, JsonNode> slot : document.path("slots").properties()) {
                if (slot.getValue().canConvertToLong() && slot.getValue().longValue(0) >= 0) {
                    slots.put(slot.getKey(), new Lsn(slot.getValue().longValue(0)));
                }
            }
        } catch (JacksonException _) {
            return slots;
        }
        return slots;
    }

    private static boolean isName(String text) {
        return !text.isEmpty() && text.indexOf('/') < 0;
    }
}
