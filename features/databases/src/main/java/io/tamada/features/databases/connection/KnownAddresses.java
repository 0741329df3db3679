package io.tamada.features.databases.connection;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Remembers the addresses of the members. A URL must also name a member that is down at the
/// moment, because that member can become the primary later.
public final class KnownAddresses {

    /// A member that is absent for longer is assumed to have been removed.
    private static final Duration RETENTION = Duration.ofDays(1);

    /// @param proxy the member's read-write pooler or its `proxy_address`; null if it has neither.
    public record NodeAddresses(String name, HostPort server, @Nullable HostPort proxy) {}

    private record Sighting(NodeAddresses addresses, Monotonic at) {}

    private final SortedMap<String, Sighting> nodes = new TreeMap<>();

    public synchronized void observe(ClusterView view, Monotonic now) {
        for (Member member : view.members()) {
            HostPort server = HostPort.ofUrl(member.connUrl(), 5432);
            String proxy = member.proxyUrl();
            if (server != null) {
                String name = member.name().value();
                var addresses =
                        new NodeAddresses(
                                name, server, proxy == null ? null : HostPort.ofUrl(proxy, 5432));
                nodes.put(name, new Sighting(addresses, now));
            }
        }
        nodes.values()
                .removeIf(
                        seen ->
                                view.member(seen.addresses().name()) == null
                                        && (view.hasLeft(seen.addresses().name())
                                                || now.isAtOrAfter(seen.at().plus(RETENTION))));
    }

    /// Returns the nodes in the order of their names.
    public synchronized List<NodeAddresses> all() {
        return nodes.values().stream().map(Sighting::addresses).toList();
    }
}
