package io.tamada.features.observability.http;

import io.tamada.features.api.RunningFeatures;
import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.features.observability.events.EventSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/// Serves what a test has stored, and is the only running feature.
final class FakeEventSource implements EventSource, RunningFeatures {

    final List<String> journal = new CopyOnWriteArrayList<>();
    volatile boolean current = true;
    private volatile List<ClusterEvent> events = List.of();

    /// Replaces the events with ones that have these texts and are numbered from 1.
    void store(String... texts) {
        events =
                ClusterEvent.listOf(
                        IntStream.range(0, texts.length)
                                .mapToObj(i ->
                                        "{\"seq\": %d, \"text\": \"%s\"}"
                                                .formatted(i + 1, texts[i]))
                                .toList()
                                .toString());
    }

    @Override
    public List<String> journalEntries(int limit) {
        return journal.stream().skip(Math.max(0, journal.size() - limit)).toList();
    }

    @Override
    public List<ClusterEvent> storedEvents() {
        return events;
    }

    @Override
    public boolean eventsAreCurrent() {
        return current;
    }

    @Override
    public <T> List<T> all(Class<T> type) {
        return type.isInstance(this) ? List.of(type.cast(this)) : List.of();
    }
}
