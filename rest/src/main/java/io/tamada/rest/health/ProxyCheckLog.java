package io.tamada.rest.health;

import io.tamada.core.time.Monotonic;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Records which clients have requested `/primary` from this agent in the last minute. The lock is
/// private and a reader receives a copy, so a slow reader cannot delay a health check.
public final class ProxyCheckLog {

    /// Every node in a container may run an HAProxy, and so may every application server.
    public static final int MAX_PROXIES = 256;

    private static final Duration RETENTION = Duration.ofMinutes(1);
    private static final int MAX_STATE_LENGTH = 1024;

    /// The checks of one client.
    ///
    /// @param count the number of checks since the first one, at `since`.
    /// @param state what HAProxy has sent with `http-check send-state`; otherwise empty.
    public record ProxyUsage(
            InetAddress address, Monotonic since, Monotonic last, long count, String state) {

        private boolean isExpired(Monotonic now) {
            return last.plus(RETENTION).isBefore(now);
        }
    }

    private final Map<InetAddress, ProxyUsage> checks = new LinkedHashMap<>();

    public void add(InetAddress proxy, String state, Monotonic now) {
        String kept = state.length() > MAX_STATE_LENGTH ? "" : state;
        synchronized (checks) {
            if (checks.size() >= MAX_PROXIES) {
                removeExpired(now);
            }
            ProxyUsage before = checks.get(proxy);
            if (before != null && !before.isExpired(now)) {
                // A manual request from the proxy's machine does not erase what HAProxy has sent.
                String latest = kept.isEmpty() ? before.state() : kept;
                checks.put(
                        proxy,
                        new ProxyUsage(proxy, before.since(), now, before.count() + 1, latest));
            } else if (before != null || checks.size() < MAX_PROXIES) {
                checks.put(proxy, new ProxyUsage(proxy, now, now, 1, kept));
            }
        }
    }

    public List<ProxyUsage> recent(Monotonic now) {
        synchronized (checks) {
            removeExpired(now);
            return List.copyOf(checks.values());
        }
    }

    private void removeExpired(Monotonic now) {
        checks.values().removeIf(seen -> seen.isExpired(now));
    }
}
