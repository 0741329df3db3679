package io.tamada.dcs.audit;

import io.tamada.platform.audit.AuditEntry;
import io.tamada.platform.json.BoundedJson;
import java.time.DateTimeException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Converts an entry of the audit log to one line of JSON, and back.
public final class AuditCodec {

    /// This leaves room for the fields of later releases.
    private static final int MAX_LENGTH = 8192;

    private static final ObjectMapper JSON = BoundedJson.mapper().build();

    private AuditCodec() {}

    public static String encode(AuditEntry entry) {
        return JSON.createObjectNode()
                .put("id", entry.id())
                .put("time", entry.time().toString())
                .put("category", entry.category())
                .put("actor", entry.actor())
                .put("verified_by", entry.verifiedBy())
                .put("claimed_name", entry.claimedName())
                .put("source", entry.source())
                .put("member", entry.member())
                .put("action", entry.action())
                .put("details", entry.details())
                .put("result", entry.result())
                .put("count", entry.count())
                .toString();
    }

    /// Returns null if the text is not an entry.
    public static @Nullable AuditEntry decode(String text) {
        if (text.length() > MAX_LENGTH) {
            return null;
        }
        try {
            JsonNode json = JSON.readTree(text);
            return new AuditEntry(
                    json.path("id").asString(""),
                    Instant.parse(json.path("time").asString("")),
                    json.path("category").asString(""),
                    json.path("actor").asString(""),
                    json.path("verified_by").asString(""),
                    json.path("claimed_name").asString(""),
                    json.path("source").asString(""),
                    json.path("member").asString(""),
                    json.path("action").asString(""),
                    json.path("details").asString(""),
                    json.path("result").asString(""),
                    json.path("count").asLong(1));
        } catch (JacksonException | DateTimeException _) {
            return null;
        }
    }
}
