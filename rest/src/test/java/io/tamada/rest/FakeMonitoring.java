package io.tamada.rest;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.tamada.core.loop.Snapshot;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/// Tells what a test has put in.
public final class FakeMonitoring implements Monitoring {

    public final List<Monitoring.Event> events = new CopyOnWriteArrayList<>();
    public volatile boolean current = true;

    @Override
    public List<Monitoring.Event> storedEvents() {
        return List.copyOf(events);
    }

    @Override
    public boolean eventsAreCurrent() {
        return current;
    }

    @Override
    public Past past() {
        return new Past(2, Set.of("node-gone"));
    }

    @Override
    public List<MetricSnapshot> meters() {
        return List.of();
    }

    @Override
    public String overview(Snapshot snapshot, byte[] cluster) {
        return "{}";
    }

    @Override
    public void checkedBy(InetAddress proxy, String state) {}
}
