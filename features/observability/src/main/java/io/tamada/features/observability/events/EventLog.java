package io.tamada.features.observability.events;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.cluster.EventKind;
import io.tamada.dcs.codec.ExportFilter;
import io.tamada.platform.runtime.IsoTimestamp;
import io.tamada.rest.api.ApiJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The document in etcd that holds the cluster's events.
///
/// @param events the newest events, in chronological order.
/// @param counts the number of events of each kind that have ever been recorded.
/// @param delivered for each webhook, the sequence number up to which delivery is complete.
@RecordBuilder
public record EventLog(
        PublishedState told,
        List<ClusterEvent> events,
        Map<String, Long> counts,
        Map<String, Long> delivered)
        implements EventLogBuilder.With {

    static final EventLog EMPTY =
            new EventLog(PublishedState.NOTHING, List.of(), Map.of(), Map.of());
    static final int KEPT = 200;
    private static final int MAX_REASON_LENGTH = 1000;

    /// A position in the log. The id distinguishes events that have the same number because the
    /// numbering has restarted.
    record Cursor(long seq, String id) {}

    /// Reads the stored log. Only a text that is not a JSON object yields an empty log.
    public static EventLog of(String json) {
        return EventCodec.readLog(ApiJson.parse(json));
    }

    String json() {
        return ApiJson.MAPPER.valueToTree(this).toString();
    }

    public long last() {
        return events.isEmpty() ? 0 : events.getLast().seq();
    }

    public List<ClusterEvent> after(long seq) {
        return events.stream().filter(event -> event.seq() > seq).toList();
    }

    /// Returns null if the log has no event of these kinds.
    public @Nullable ClusterEvent newest(EventKind... kinds) {
        return events.reversed().stream()
                .filter(event -> Stream.of(kinds).anyMatch(event::hasKind))
                .findFirst()
                .orElse(null);
    }

    public long count(EventKind kind) {
        return counts.getOrDefault(kind.label(), 0L);
    }

    EventLog plus(List<ClusterEvent> news, Instant at) {
        List<ClusterEvent> all = new ArrayList<>(events);
        Map<String, Long> counted = new TreeMap<>(counts);
        long seq = last();
        for (ClusterEvent event : news) {
            String reason = ExportFilter.text(event.reason());
            all.add(
                    event.with()
                            .seq(++seq)
                            .id(UUID.randomUUID().toString())
                            .time(IsoTimestamp.utc(at))
                            .episode(told.epoch())
                            .reason(
                                    reason.substring(
                                            0, Math.min(reason.length(), MAX_REASON_LENGTH)))
                            .build());
            counted.merge(event.kind(), 1L, Long::sum);
        }
        return withEvents(List.copyOf(all.subList(Math.max(0, all.size() - KEPT), all.size())))
                .withCounts(counted);
    }

    /// A new webhook gets the events from now on. No cursor is left beyond the end of the log.
    EventLog knowing(List<EventDestination> destinations) {
        Map<String, Long> cursors = new TreeMap<>(delivered);
        destinations.forEach(destination -> cursors.merge(destination.name(), last(), Math::min));
        return withDelivered(cursors);
    }

    Cursor cursorAt(long seq) {
        return events.stream()
                .filter(event -> event.seq() == seq)
                .map(event -> new Cursor(seq, event.id()))
                .findFirst()
                .orElse(new Cursor(seq, ""));
    }

    /// Whether the cursor points at an event of this log, or at one that is too old to be kept.
    boolean includes(Cursor cursor) {
        String id = cursorAt(cursor.seq()).id();
        return cursor.seq() <= last() && (id.isEmpty() || id.equals(cursor.id()));
    }

    /// Moves a webhook's cursor forward. A cursor from an earlier numbering is ignored.
    EventLog deliveredTo(String destination, Cursor cursor) {
        if (!includes(cursor)) {
            return this;
        }
        Map<String, Long> cursors = new TreeMap<>(delivered);
        cursors.computeIfPresent(destination, (_, seq) -> Math.max(seq, cursor.seq()));
        return withDelivered(cursors);
    }
}
