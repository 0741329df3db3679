package io.tamada.dcs.codec;

import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.StopOptions;
import io.tamada.core.wal.Timeline;
import io.tamada.dcs.kv.Bytes;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The values of the `failover` and `failsafe` keys.
public final class RequestCodec {

    /// No request.
    public static final Bytes NOTHING = Bytes.utf8("{}");

    /// The content of a key of this kind; "nothing is asked for" is an answer too.
    record DecodedRequest<T>(@Nullable T value) {}

    private RequestCodec() {}

    /// Null when the value is not a request. Requests are taken back by writing `{}`.
    static @Nullable DecodedRequest<FailoverRequest> failover(Bytes value) {
        ObjectNode json = objectOrNothing(value);
        if (json == null) {
            return null;
        }
        String leader = nonEmpty(DcsJson.scalar(json, "leader"));
        String candidate = nonEmpty(DcsJson.scalar(json, "member"));
        String at = nonEmpty(DcsJson.scalar(json, "scheduled_at"));
        return leader == null && candidate == null && at == null
                ? new DecodedRequest<>(null)
                : new DecodedRequest<>(
                        new FailoverRequest(
                                leader, candidate, at, epochMillis(at), 0, options(json)));
    }

    /// A field that cannot be read overrides nothing.
    private static FailoverRequest.FailoverOptions options(ObjectNode json) {
        JsonNode own = json.path("tamada");
        long waitMillis =
                Math.clamp(own.path("wait_ms").asLong(0), 0, StopOptions.MAX_WAIT.toMillis());
        int timeline = own.path("former_primary_off_on_timeline").intValue(0);
        return new FailoverRequest.FailoverOptions(
                new StopOptions(
                        Duration.ofMillis(waitMillis),
                        own.path("abort_transactions").booleanValue(false)),
                own.path("allow_slot_loss").booleanValue(false),
                timeline > 0 ? new Timeline(timeline) : null,
                nonEmpty(DcsJson.scalar(json, "site")),
                own.path("lossless").booleanValue(false));
    }

    /// A request for another leader, as Patroni writes it. The options are in an object of their
    /// own, which Patroni and older agents ignore.
    public static Bytes encode(
            @Nullable String leader,
            @Nullable String candidate,
            @Nullable String scheduledAt,
            FailoverRequest.FailoverOptions options) {
        ObjectNode json = DcsJson.object();
        putIfAny(json, "leader", leader);
        putIfAny(json, "member", candidate);
        putIfAny(json, "scheduled_at", scheduledAt);
        putIfAny(json, "site", options.site());
        if (!options.equals(
                new FailoverRequest.FailoverOptions(
                        StopOptions.DEFAULT, false, null, options.site(), false))) {
            ObjectNode own = json.putObject("tamada");
            own.put("wait_ms", options.stop().waitTime().toMillis());
            own.put("abort_transactions", options.stop().abortTransactions());
            own.put("allow_slot_loss", options.allowSlotLoss());
            if (options.lossless()) {
                own.put("lossless", true);
            }
            if (options.formerPrimaryOff() != null) {
                own.put("former_primary_off_on_timeline", options.formerPrimaryOff().id());
            }
        }
        return DcsJson.write(json);
    }

    private static void putIfAny(ObjectNode json, String field, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            json.put(field, value);
        }
    }

    /// Null when there is no time, or none with a zone.
    static @Nullable Long epochMillis(@Nullable String at) {
        if (at == null) {
            return null;
        }
        try {
            return OffsetDateTime.parse(at.strip().replace(' ', 'T')).toInstant().toEpochMilli();
        } catch (DateTimeParseException _) {
            return null;
        }
    }

    /// Null when the value is not a map of member URLs.
    static @Nullable SortedMap<String, String> failsafe(Bytes value) {
        ObjectNode json = objectOrNothing(value);
        if (json == null) {
            return null;
        }
        SortedMap<String, String> urls = new TreeMap<>();
        for (Map.Entry<String, JsonNode> member : json.properties()) {
            urls.put(member.getKey(), member.getValue().asString(""));
        }
        return urls;
    }

    public static Bytes encodeFailsafe(SortedMap<String, String> urls) {
        ObjectNode json = DcsJson.object();
        urls.forEach(json::put);
        return DcsJson.write(json);
    }

    /// An empty value and `null` are what an empty object is.
    static @Nullable ObjectNode objectOrNothing(Bytes value) {
        if (value.length() == 0) {
            return DcsJson.object();
        }
        return switch (DcsJson.parse(value)) {
            case ObjectNode object -> object;
            case JsonNode node when node.isNull() -> DcsJson.object();
            case null, default -> null;
        };
    }

    static @Nullable String nonEmpty(@Nullable String text) {
        return text == null || text.isEmpty() ? null : text;
    }
}
