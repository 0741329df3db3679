package io.tamada.rest;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What the agent keeps for those who watch the cluster. Every method answers from memory.
public interface Monitoring {

    /// @param members also those that are away.
    record ClusterPast(long failovers, Set<String> members) {}

    /// Null until the events have been read.
    @Nullable ClusterPast past();

    /// Returns the metrics of the features.
    List<MetricSnapshot> meters();

    /// A proxy has asked whether this member is the primary.
    ///
    /// @param state what HAProxy tells of itself with `http-check send-state`; else empty.
    void checkedBy(InetAddress proxy, String state);
}
