package io.tamada.features.observability.monitoring;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.time.Monotonic;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The clients that request `/primary` from this agent, and the state that HAProxy sends with each
/// check. `doctor`, `switchover` and `setup` compare these lists between members.
final class Proxies {

    /// Every node in a container may run an HAProxy, and so may every application server.
    static final int MAX_PROXIES = 256;

    private static final Duration RETENTION = Duration.ofMinutes(1);

    /// Behind each slash is the sum of the backend; servers that are down weigh nothing.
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

    synchronized void write(ArrayNode list, Monotonic now) {
        removeExpired(now);
        checks.forEach(
                (address, seen) -> {
                    ObjectNode proxy =
                            list.addObject()
                                    .put("address", address.getHostAddress())
                                    .put("age_ms", seen.last().until(now).toMillis())
                                    .put("checks", seen.count());
                    if (seen.count() > 1) {
                        proxy.put(
                                "interval_ms",
                                seen.since().until(seen.last()).toMillis() / (seen.count() - 1));
                    }
                    Matcher state = STATE.matcher(seen.state());
                    if (state.find()) {
                        proxy.putObject("haproxy")
                                .put("node", state.group(1))
                                .put("routes", !state.group(2).equals("0"))
                                .put("sessions", Integer.parseInt(state.group(3)));
                    }
                });
    }

    private void removeExpired(Monotonic now) {
        checks.values().removeIf(seen -> isExpired(seen, now));
    }

    private static boolean isExpired(Checks seen, Monotonic now) {
        return seen.last().plus(RETENTION).isBefore(now);
    }
}
