package io.tamada.rest;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.tamada.core.loop.Snapshot;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What the agent keeps for those who watch the cluster. Every method answers from memory.
public interface Monitoring {

    record Event(long seq, String json) {}

    /// @param members also those that are away.
    record Past(long failovers, Set<String> members) {}

    /// The cluster's events, the oldest first.
    List<Event> storedEvents();

    /// False while this member's copy of the events may lag behind etcd.
    boolean eventsAreCurrent();

    /// Null until the events have been read.
    @Nullable Past past();

    /// Returns the metrics of the features.
    List<MetricSnapshot> meters();

    /// The whole cluster for the dashboard, as JSON.
    ///
    /// @param cluster the document `/cluster` of the same snapshot.
    String overview(Snapshot snapshot, byte[] cluster);

    /// A proxy has asked whether this member is the primary.
    ///
    /// @param state what HAProxy tells of itself with `http-check send-state`; else empty.
    void checkedBy(InetAddress proxy, String state);
}
