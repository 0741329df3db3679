package io.tamada.agent.events;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.agent.journal.Event;
import io.tamada.agent.settings.Webhook;
import io.tamada.core.cluster.EventKind;
import io.tamada.dcs.codec.Secrets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The document in etcd.
///
/// @param events the newest ones, the oldest of them first.
/// @param counts how many of each kind there ever were.
/// @param delivered up to which event each webhook is done.
@RecordBuilder
public record EventLog(
        Told told, List<ClusterEvent> events, Map<String, Long> counts, Map<String, Long> delivered)
        implements EventLogBuilder.With {

    static final EventLog EMPTY = new EventLog(Told.NOTHING, List.of(), Map.of(), Map.of());
    static final int KEPT = 200;
    private static final int LONGEST_REASON = 1000;

    static final ObjectMapper JSON =
            new ObjectMapper()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    /// What cannot be read is an empty log.
    public static EventLog of(String json) {
        try {
            return Objects.requireNonNullElse(JSON.readValue(json, EventLog.class), EMPTY);
        } catch (JsonProcessingException unreadable) {
            return EMPTY;
        }
    }

    String json() {
        return JSON.valueToTree(this).toString();
    }

    public long last() {
        return events.isEmpty() ? 0 : events.getLast().seq();
    }

    public List<ClusterEvent> after(long seq) {
        return events.stream().filter(event -> event.seq() > seq).toList();
    }

    /// Null when there is none of these kinds.
    public @Nullable ClusterEvent newest(EventKind... kinds) {
        return events.reversed().stream()
                .filter(event -> Stream.of(kinds).anyMatch(event::hasKind))
                .findFirst()
                .orElse(null);
    }

    public long count(EventKind kind) {
        return counts.getOrDefault(kind.word(), 0L);
    }

    EventLog plus(List<ClusterEvent> news, Instant at) {
        List<ClusterEvent> all = new ArrayList<>(events);
        Map<String, Long> counted = new TreeMap<>(counts);
        long seq = last();
        for (ClusterEvent event : news) {
            String reason = Secrets.hidden(event.reason());
            all.add(
                    event.with()
                            .seq(++seq)
                            .id(UUID.randomUUID().toString())
                            .time(Event.stamp(at))
                            .episode(told.epoch())
                            .reason(reason.substring(0, Math.min(reason.length(), LONGEST_REASON)))
                            .build());
            counted.merge(event.kind(), 1L, Long::sum);
        }
        return withEvents(List.copyOf(all.subList(Math.max(0, all.size() - KEPT), all.size())))
                .withCounts(counted);
    }

    /// A new webhook gets what happens from now on.
    EventLog knowing(List<Webhook> hooks) {
        Map<String, Long> cursors = new TreeMap<>(delivered);
        hooks.forEach(hook -> cursors.putIfAbsent(hook.name(), last()));
        return withDelivered(cursors);
    }

    EventLog deliveredTo(String hook, long seq) {
        Map<String, Long> cursors = new TreeMap<>(delivered);
        cursors.merge(hook, Math.min(seq, last()), Math::max);
        return withDelivered(cursors);
    }
}
