package io.tamada.agent.monitoring;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.time.Monotonic;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The proxies that ask this agent for the primary, and what HAProxy has told of itself on the way.
final class Proxies {

    private static final int MOST = 16;
    private static final Duration SHOWN_FOR = Duration.ofMinutes(1);

    /// Behind each slash is the sum of the backend; servers that are down weigh nothing.
    private static final Pattern STATE =
            Pattern.compile("node=([^;]{0,64}); weight=\\d+/(\\d{1,9}); scur=\\d+/(\\d{1,9})");

    private record Check(Monotonic at, String state) {}

    private final Map<InetAddress, Check> checks = new ConcurrentHashMap<>();

    void checked(InetAddress proxy, String state, Monotonic now) {
        if (checks.size() < MOST || checks.containsKey(proxy)) {
            checks.put(proxy, new Check(now, state));
        }
    }

    void write(ArrayNode list, Monotonic now) {
        checks.values().removeIf(check -> check.at().plus(SHOWN_FOR).isBefore(now));
        checks.forEach(
                (address, check) -> {
                    ObjectNode proxy =
                            list.addObject()
                                    .put("address", address.getHostAddress())
                                    .put("age_ms", check.at().until(now).toMillis());
                    Matcher state = STATE.matcher(check.state());
                    if (state.find()) {
                        proxy.putObject("haproxy")
                                .put("node", state.group(1))
                                .put("routes", !state.group(2).equals("0"))
                                .put("sessions", Integer.parseInt(state.group(3)));
                    }
                });
    }
}
