package io.tamada.rest.peer;

import io.tamada.core.failover.PeerReport;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.platform.json.BoundedJson;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Reads the status document of another member, which may run Tamada or any version of Patroni.
///
/// A document without a WAL position is unusable, because its member cannot be compared in a leader
/// race (as in Patroni). A member whose PostgreSQL is not running responds in this way.
public final class PeerDocument {

    /// The role of a member that has no instance.
    private static final String WITHOUT_DATA = "uninitialized";

    private static final String STARTING = "starting";

    private static final ObjectMapper JSON = BoundedJson.mapper().build();

    private PeerDocument() {}

    public static PeerReport report(MemberName name, byte[] body) {
        JsonNode document;
        try {
            document = JSON.readTree(body);
        } catch (JacksonException garbage) {
            return new PeerReport.Unreachable(name, "its response is not JSON");
        }
        if (document == null || !document.isObject()) {
            return new PeerReport.Unreachable(name, "its response is not a JSON object");
        }
        JsonNode wal = document.has("wal") ? document.get("wal") : document.path("xlog");
        JsonNode replaysOwn = document.path("tamada").path("replays_own_wal");
        Lsn position = position(wal);
        if (position == null) {
            position = lsn(replaysOwn.path("reached"));
        }
        // An agent that has just started has not looked yet.
        boolean hasLooked = !document.path("state").asString("").equals(STARTING);
        if (position == null
                && hasLooked
                && document.path("role").asString("").equals(WITHOUT_DATA)) {
            return new PeerReport.WithoutData(name);
        }
        if (position == null) {
            return new PeerReport.Unreachable(
                    name, "it reports no WAL position; its state is " + state(document));
        }
        String role = document.path("role").asString("");
        return new PeerReport.Answered(
                name,
                document.path("tamada").path("promotes").asBoolean(false)
                        || ((role.equals("primary") || role.equals("master"))
                                && document.path("state").asString("").equals("running")),
                timeline(document.path("timeline")),
                position,
                tags(document.path("tags")),
                document.path("watchdog_failed").asBoolean(false),
                replaysOwn.isObject());
    }

    /// The state comes from another machine and is only displayed, so only a short token is
    /// accepted.
    private static String state(JsonNode document) {
        String state = document.path("state").asString("");
        return state.matches("[a-z ]{1,40}") ? state : "unknown";
    }

    /// A primary reports its `location`. The position of a standby is the higher of its received
    /// and replayed positions.
    private static @Nullable Lsn position(JsonNode wal) {
        Lsn location = lsn(wal.path("location"));
        if (location != null) {
            return location;
        }
        Lsn received = lsn(wal.path("received_location"));
        Lsn replayed = lsn(wal.path("replayed_location"));
        if (received == null || replayed == null) {
            return received == null ? replayed : received;
        }
        return Lsn.max(received, replayed);
    }

    private static @Nullable Lsn lsn(JsonNode number) {
        return number.isIntegralNumber() && number.canConvertToLong()
                ? new Lsn(number.longValue(0))
                : null;
    }

    private static @Nullable Timeline timeline(JsonNode number) {
        return number.isInt() && number.intValue(0) >= 1 ? new Timeline(number.intValue(0)) : null;
    }

    private static MemberTags tags(JsonNode node) {
        SortedMap<String, Object> tags = new TreeMap<>();
        for (Map.Entry<String, JsonNode> tag : node.properties()) {
            JsonNode value = tag.getValue();
            if (value.isBoolean()) {
                tags.put(tag.getKey(), value.booleanValue(false));
            } else if (value.isIntegralNumber() && value.canConvertToLong()) {
                tags.put(tag.getKey(), value.longValue(0));
            } else if (value.isNumber()) {
                tags.put(tag.getKey(), value.doubleValue(0));
            } else if (value.isString()) {
                tags.put(tag.getKey(), value.stringValue(null));
            }
        }
        return new MemberTags(tags);
    }
}
