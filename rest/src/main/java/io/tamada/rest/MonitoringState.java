package io.tamada.rest;

import io.tamada.rest.health.ProxyCheckLog;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The data that the REST API exchanges with the observability feature. Neither side calls the
/// other, so the feature cannot delay or break a health check or Patroni's metrics.
public final class MonitoringState {

    /// What `/metrics` needs from the cluster's events.
    ///
    /// @param members the names of all known members, including those that are down.
    public record EventTotals(long failovers, Set<String> members) {

        public EventTotals {
            members = Set.copyOf(members);
        }
    }

    private final ProxyCheckLog proxyChecks = new ProxyCheckLog();
    private volatile @Nullable EventTotals eventTotals;

    /// The REST API records the requests for `/primary` here, and the feature reads them.
    public ProxyCheckLog proxyChecks() {
        return proxyChecks;
    }

    /// The feature calls this method whenever it has read a new version of the events from etcd.
    public void publish(EventTotals totals) {
        eventTotals = totals;
    }

    /// Returns the latest totals, or null if none have been published.
    public @Nullable EventTotals eventTotals() {
        return eventTotals;
    }
}
