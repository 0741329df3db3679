package io.tamada.features.observability.http;

import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.features.observability.events.EventSource;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One client's position in the cluster's events.
///
/// The numbering restarts when etcd is emptied or restored from a snapshot. The client's number is
/// therefore used only to find the starting point; after that, events are compared by content.
final class EventCursor {

    private final long after;
    private @Nullable Set<ClusterEvent> seen;

    private EventCursor(long after) {
        this.after = after;
    }

    /// An empty text is the position of a client that has no event yet.
    ///
    /// @return null if the text is not a sequence number.
    static @Nullable EventCursor parse(String text) {
        String number = text.strip();
        return number.matches("[0-9]{0,18}")
                ? new EventCursor(number.isEmpty() ? 0 : Long.parseLong(number))
                : null;
    }

    /// Returns the events that the client does not have yet, and moves past them.
    ///
    /// @param source null while the feature is not running.
    List<ClusterEvent> advance(@Nullable EventSource source) {
        if (source == null) {
            return List.of();
        }
        boolean current = source.eventsAreCurrent();
        List<ClusterEvent> stored = source.storedEvents();
        Set<ClusterEvent> before = seen;
        boolean beyondEnd = before == null && !stored.isEmpty() && after > stored.getLast().seq();
        // A number beyond the end comes from an earlier numbering, unless this member lags behind.
        if (stored.isEmpty() || (beyondEnd && !current)) {
            return List.of();
        }
        List<ClusterEvent> news =
                stored.stream()
                        .filter(event ->
                                before == null
                                        ? beyondEnd || event.seq() > after
                                        : !before.contains(event))
                        .toList();
        if (before == null || !news.isEmpty()) {
            seen = Set.copyOf(stored);
        }
        return news;
    }
}
