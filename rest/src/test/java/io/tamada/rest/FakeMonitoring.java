package io.tamada.rest;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;

/// Tells what a test has put in.
public final class FakeMonitoring implements Monitoring {

    @Override
    public ClusterPast past() {
        return new ClusterPast(2, Set.of("node-gone"));
    }

    @Override
    public List<MetricSnapshot> meters() {
        return List.of();
    }

    @Override
    public void checkedBy(InetAddress proxy, String state) {}
}
