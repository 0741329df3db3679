package io.tamada.features.observability.monitoring;

import io.tamada.core.time.Monotonic;
import io.tamada.features.observability.monitoring.ClusterOverview.HaproxyReport;
import io.tamada.features.observability.monitoring.ClusterOverview.ProxyOverview;
import io.tamada.rest.health.ProxyCheckLog;
import io.tamada.rest.health.ProxyCheckLog.ProxyUsage;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Describes the clients that request `/primary` from this agent, with the state that HAProxy sends
/// in each check. `doctor`, `switchover` and `setup` compare these lists between members.
final class Proxies {

    /// The number after each slash is the sum of the backend. A server that is down has no weight.
    private static final Pattern STATE =
            Pattern.compile("node=([^;]{0,64}); weight=\\d+/(\\d{1,9}); scur=\\d+/(\\d{1,9})");

    private Proxies() {}

    static List<ProxyOverview> list(ProxyCheckLog checks, Monotonic now) {
        return checks.recent(now).stream().map(seen -> describe(seen, now)).toList();
    }

    private static ProxyOverview describe(ProxyUsage seen, Monotonic now) {
        Matcher state = STATE.matcher(seen.state());
        return new ProxyOverview(
                seen.address().getHostAddress(),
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
}
