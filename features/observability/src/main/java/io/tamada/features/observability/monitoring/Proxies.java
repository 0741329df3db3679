package io.tamada.features.observability.monitoring;

import io.tamada.core.time.Monotonic;
import io.tamada.features.observability.monitoring.ClusterOverview.HaproxyReport;
import io.tamada.features.observability.monitoring.ClusterOverview.ProxyOverview;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The clients that request `/primary` from this agent, and the state that HAProxy sends with each
/// check. `doctor`, `switchover` and `setup` compare these lists between members.
final class Proxies {

    /// Every node in a container may run an HAProxy, and so may every application server.
    static final int MAX_PROXIES = 256;

    private static final Duration RETENTION = Duration.ofMinutes(1);

    /// The number after each slash is the sum of the backend. A server that is down has no weight.
    private static final Pattern STATE =
            Pattern.compile("node=([^;]{0,64}); weight=\\d+/(\\d{1,9}); scur=\\d+/(\\d{1,9})");

    private static final int MAX_STATE_LENGTH = 1024;

    /// @param count the number of checks since the first one, at `since`.
    private record Checks(Monotonic since, Monotonic last, long count, String state) {}

    private final Map<InetAddress, Checks> checks = new LinkedHashMap<>();

    synchronized void checked(InetAddress proxy, String state, Monotonic now) {
        if (checks.size() >= MAX_PROXIES) {
            removeExpired(now);
        }
        String kept = state.length() > MAX_STATE_LENGTH ? "" : state;
        Checks before = checks.get(proxy);
        if (before != null && !isExpired(before, now)) {
            // A request by hand from the proxy's machine does not erase what HAProxy has sent.
            checks.put(
                    proxy,
                    new Checks(
                            before.since(),
                            now,
                            before.count() + 1,
                            kept.isEmpty() ? before.state() : kept));
        } else if (before != null || checks.size() < MAX_PROXIES) {
            checks.put(proxy, new Checks(now, now, 1, kept));
        }
    }

    synchronized List<ProxyOverview> list(Monotonic now) {
        removeExpired(now);
        return checks.entrySet().stream()
                .map(entry -> describe(entry.getKey(), entry.getValue(), now))
                .toList();
    }

    private static ProxyOverview describe(InetAddress address, Checks seen, Monotonic now) {
        Matcher state = STATE.matcher(seen.state());
        return new ProxyOverview(
                address.getHostAddress(),
                seen.last().until(now).toMillis(),
                seen.count(),
                seen.count() > 1
                        ? seen.since().until(seen.last()).toMillis() / (seen.count() - 1)
                        : null,
                state.find()
                        ? new HaproxyReport(
                                state.group(1),
                                !state.group(2).equals("0"),
                                Integer.parseInt(state.group(3)))
                        : null);
    }

    private void removeExpired(Monotonic now) {
        checks.values().removeIf(seen -> isExpired(seen, now));
    }

    private static boolean isExpired(Checks seen, Monotonic now) {
        return seen.last().plus(RETENTION).isBefore(now);
    }
}
