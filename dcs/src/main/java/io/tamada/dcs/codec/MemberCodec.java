package io.tamada.dcs.codec;

import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.MemberTags;
import io.tamada.core.member.PendingRestart;
import io.tamada.core.member.RejoinNote;
import io.tamada.core.member.RejoinStep;
import io.tamada.core.member.TakeoverSupport;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.dcs.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The value of a `members/NAME` key. Fields that only Tamada uses are in a separate object, which
/// Patroni ignores.
public final class MemberCodec {

    /// Fields that change with every byte of WAL.
    private static final String[] POSITIONS = {"xlog_location", "receive_lsn", "replay_lsn"};

    private MemberCodec() {}

    public static Bytes encode(Member member) {
        ObjectNode json = DcsJson.object();
        json.put("conn_url", member.connUrl());
        json.put("api_url", member.apiUrl());
        if (member.proxyUrl() != null) {
            json.put("proxy_url", member.proxyUrl());
        }
        json.put("state", member.state().text());
        json.put("role", member.role().text());
        json.put("version", member.version());
        if (member.site() != null) {
            json.put("site", member.site());
        }
        if (!member.checkpointAfterPromote()) {
            json.put("checkpoint_after_promote", false);
        }
        if (!member.tags().all().isEmpty()) {
            putTags(json.putObject("tags"), member.tags());
        }
        if (member.pendingRestart()) {
            json.put("pending_restart", true);
            putReason(json, member.restart());
        }
        if (member.scheduledRestart() != null) {
            ObjectNode planned = DcsJson.parseObject(Bytes.utf8(member.scheduledRestart()));
            if (planned != null) {
                json.set("scheduled_restart", planned);
            }
        }
        putPosition(json, "xlog_location", member.walLocation());
        putPosition(json, "receive_lsn", member.receivedLocation());
        putPosition(json, "replay_lsn", member.replayedLocation());
        if (member.replicationState() != null) {
            json.put("replication_state", member.replicationState());
        }
        if (member.timeline() != null) {
            json.put("timeline", member.timeline().id());
        }
        if (member.pause()) {
            json.put("pause", true);
        }
        if (member.identity() != null) {
            ObjectNode own = json.putObject("tamada");
            own.put("identity", member.identity());
            if (member.whyNot() != null) {
                own.put("why_not", member.whyNot());
            }
            if (member.fastFailover()) {
                own.put("takeover", member.takeover().name());
            }
            if (member.usableSlots() != null) {
                member.usableSlots().forEach(own.putArray("usable_slots")::add);
            }
            CollationCodec.put(json, member.collations());
            RejoinNote note = member.rejoin();
            if (note != null) {
                ObjectNode rejoin = own.putObject("rejoin");
                rejoin.put("rung", note.step().label());
                rejoin.put("attempt", note.attempt());
                rejoin.put("reason", note.reason());
            }
        }
        return DcsJson.write(json);
    }

    private static void putPosition(ObjectNode json, String field, @Nullable Lsn position) {
        if (position != null) {
            json.put(field, position.value());
        }
    }

    private static void putTags(ObjectNode json, MemberTags tags) {
        for (Map.Entry<String, Object> tag : tags.all().entrySet()) {
            switch (tag.getValue()) {
                case Boolean value -> json.put(tag.getKey(), value);
                case Long value -> json.put(tag.getKey(), value);
                case Integer value -> json.put(tag.getKey(), value);
                case Double value -> json.put(tag.getKey(), value);
                case Object value -> json.put(tag.getKey(), value.toString());
            }
        }
    }

    /// The member, or null when the value is no JSON object. A field that is absent or wrong is
    /// read as the most cautious value: an unknown state as stopped, an unknown role as a
    /// replica.
    public static @Nullable Member decode(MemberName name, Bytes value, Warnings warnings) {
        ObjectNode json = DcsJson.parseObject(value);
        if (json == null) {
            warnings.warn(
                    "the member "
                            + name
                            + " is ignored, because its value in etcd is not a JSON object");
            return null;
        }
        ObjectNode own =
                json.get("tamada") instanceof ObjectNode object ? object : DcsJson.object();
        Long timeline = DcsJson.longValue(json, "timeline");
        return Member.at(name, orEmpty(DcsJson.scalar(json, "api_url")))
                .with()
                .connUrl(orEmpty(DcsJson.scalar(json, "conn_url")))
                .state(state(name, json, warnings))
                .role(role(name, json, warnings))
                .version(orEmpty(DcsJson.scalar(json, "version")))
                .identity(text(own, "identity"))
                .whyNot(text(own, "why_not"))
                .timeline(
                        timeline != null && timeline > 0 && timeline <= Integer.MAX_VALUE
                                ? new Timeline(timeline.intValue())
                                : null)
                .walLocation(position(json, "xlog_location"))
                .receivedLocation(position(json, "receive_lsn"))
                .replayedLocation(position(json, "replay_lsn"))
                .replicationState(DcsJson.scalar(json, "replication_state"))
                .tags(tags(json))
                .checkpointAfterPromote(
                        !json.has("checkpoint_after_promote")
                                || DcsJson.isTrue(json, "checkpoint_after_promote"))
                .restart(restart(json))
                .pause(DcsJson.isTrue(json, "pause"))
                .rejoin(rejoin(own))
                .collations(CollationCodec.read(json))
                .usableSlots(usableSlots(own))
                .takeover(
                        Stream.of(TakeoverSupport.values())
                                .filter(it -> it.name().equals(own.path("takeover").asString("")))
                                .findFirst()
                                .orElse(TakeoverSupport.NONE))
                .scheduledRestart(
                        json.get("scheduled_restart") instanceof ObjectNode planned
                                ? DcsJson.text(planned)
                                : null)
                .proxyUrl(text(json, "proxy_url"))
                .site(text(json, "site"))
                .build();
    }

    private static @Nullable List<String> usableSlots(ObjectNode own) {
        JsonNode slots = own.path("usable_slots");
        if (!slots.isArray()) {
            return null;
        }
        List<String> names = new ArrayList<>();
        slots.forEach(name -> names.add(name.asString("")));
        return names;
    }

    private static @Nullable RejoinNote rejoin(ObjectNode own) {
        if (!(own.get("rejoin") instanceof ObjectNode note)) {
            return null;
        }
        Long attempt = DcsJson.longValue(note, "attempt");
        for (RejoinStep step : RejoinStep.values()) {
            if (step.label().equals(DcsJson.scalar(note, "rung"))) {
                return new RejoinNote(
                        step,
                        attempt == null ? 1 : Math.clamp(attempt, 1, Integer.MAX_VALUE),
                        orEmpty(DcsJson.scalar(note, "reason")));
            }
        }
        return null;
    }

    /// Returns whether the two values differ in anything but WAL positions. If every change of
    /// position woke the other members, they would never sleep.
    public static boolean differBeyondPositions(Bytes before, Bytes after) {
        if (withoutPositions(before).equals(withoutPositions(after))) {
            // This is by far the most frequent change, and it needs no parsing.
            return false;
        }
        ObjectNode old = DcsJson.parseObject(before);
        ObjectNode now = DcsJson.parseObject(after);
        if (old == null || now == null) {
            return !before.equals(after);
        }
        for (String field : POSITIONS) {
            old.remove(field);
            now.remove(field);
        }
        return !old.equals(now);
    }

    /// Whether the record is that of a primary or of a standby that streams.
    public static boolean isServing(Bytes value) {
        Member member = decode(new MemberName("member"), value, _ -> {});
        return member != null
                && member.state() == MemberState.RUNNING
                && (member.role() != MemberRole.REPLICA || member.reportsStreaming());
    }

    private static String withoutPositions(Bytes value) {
        StringBuilder text = new StringBuilder(value.text());
        for (String field : POSITIONS) {
            String name = '"' + field + "\":";
            int at = text.indexOf(name);
            int end = at + name.length();
            while (at >= 0 && end < text.length() && Character.isDigit(text.charAt(end))) {
                end++;
            }
            if (at >= 0) {
                text.delete(at + name.length(), end);
            }
        }
        return text.toString();
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }

    private static @Nullable String text(ObjectNode own, String field) {
        String text = DcsJson.scalar(own, field);
        return text == null || text.isEmpty() ? null : text;
    }

    private static MemberState state(MemberName name, JsonNode json, Warnings warnings) {
        String text = orEmpty(DcsJson.scalar(json, "state"));
        MemberState state = MemberState.of(text);
        if (state == null) {
            warnings.warn("the member " + name + " has an unknown state, '" + text + "'");
            return MemberState.STOPPED;
        }
        return state;
    }

    private static MemberRole role(MemberName name, JsonNode json, Warnings warnings) {
        String text = orEmpty(DcsJson.scalar(json, "role"));
        MemberRole role = MemberRole.of(text);
        if (role == null) {
            warnings.warn("the member " + name + " has an unknown role, '" + text + "'");
            return MemberRole.REPLICA;
        }
        return role;
    }

    private static @Nullable Lsn position(JsonNode json, String field) {
        Long value = DcsJson.longValue(json, field);
        return value == null ? null : new Lsn(value);
    }

    private static MemberTags tags(JsonNode json) {
        if (!(json.get("tags") instanceof ObjectNode tags)) {
            return MemberTags.NONE;
        }
        SortedMap<String, Object> all = new TreeMap<>();
        for (Map.Entry<String, JsonNode> tag : tags.properties()) {
            JsonNode value = tag.getValue();
            if (value.isNull()) {
                continue;
            }
            if (value.isBoolean()) {
                all.put(tag.getKey(), value.booleanValue(false));
            } else if (value.isIntegralNumber() && value.canConvertToLong()) {
                all.put(tag.getKey(), value.longValue(0));
            } else if (value.isNumber()) {
                all.put(tag.getKey(), value.doubleValue(0));
            } else {
                all.put(
                        tag.getKey(),
                        value.isContainer() ? DcsJson.text(value) : value.asString(""));
            }
        }
        return new MemberTags(all);
    }

    private static void putReason(ObjectNode json, PendingRestart restart) {
        if (restart.changes().isEmpty()) {
            return;
        }
        ObjectNode reason = json.putObject("pending_restart_reason");
        restart.changes()
                .forEach((name, change) ->
                        reason.putObject(name)
                                .put("old_value", change.oldValue())
                                .put("new_value", change.newValue()));
    }

    private static PendingRestart restart(ObjectNode json) {
        SortedMap<String, PendingRestart.Change> changes = new TreeMap<>();
        for (var entry : json.path("pending_restart_reason").properties()) {
            changes.put(
                    entry.getKey(),
                    new PendingRestart.Change(
                            entry.getValue().path("old_value").asString(""),
                            entry.getValue().path("new_value").asString("")));
        }
        return new PendingRestart(DcsJson.isTrue(json, "pending_restart"), changes);
    }
}
