package io.tamada.features.observability.events;

import java.util.List;

/// Provides the recorded history to the REST API. Every method answers from memory.
public interface EventSource {

    /// The newest entries of this member's journal as JSON objects, in chronological order.
    List<String> journalEntries(int limit);

    /// The cluster's events in chronological order.
    List<ClusterEvent> storedEvents();

    /// False while this member's copy of the events may lag behind etcd.
    boolean eventsAreCurrent();
}
