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

    /// @param absentSince null while the member is in the cluster.
    private record Sighting(NodeAddresses addresses, @Nullable Monotonic absentSince) {}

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
                nodes.put(name, new Sighting(addresses, null));
            }
        }
        nodes.replaceAll((name, seen) ->
                seen.absentSince() == null && view.member(name) == null
                        ? new Sighting(seen.addresses(), now)
                        : seen);
        nodes.values()
                .removeIf(seen ->
                        seen.absentSince() != null
                                && (view.hasLeft(seen.addresses().name())
                                        || now.isAtOrAfter(seen.absentSince().plus(RETENTION))));
    }

    /// Whether a later observation may drop a member although the cluster has not changed.
    public synchronized boolean hasAbsentMember() {
        return nodes.values().stream().anyMatch(seen -> seen.absentSince() != null);
    }

    /// Returns the nodes in the order of their names.
    public synchronized List<NodeAddresses> all() {
        return nodes.values().stream().map(Sighting::addresses).toList();
    }
}
