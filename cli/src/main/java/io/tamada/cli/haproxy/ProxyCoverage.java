package io.tamada.cli.haproxy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Finds proxies that health-check some members of a cluster but not others. If an unchecked member
/// becomes the leader, the clients of that proxy cannot reach the primary.
public final class ProxyCoverage {

    public static final String ADVICE =
            "add the member to the proxy (for HAProxy: tamada config haproxy --apply), or run"
                    + " tamada-haproxy.service on the proxy's machine to add members automatically";

    /// A client that does not identify itself as HAProxy counts as a proxy after this many checks.
    private static final int MIN_CHECKS = 5;

    /// A proxy has stopped checking after this time, or after three of its intervals if longer.
    private static final Duration MIN_UNCHECKED_TIME = Duration.ofSeconds(5);

    private static final Set<String> LOCALHOST = Set.of("127.0.0.1", "0:0:0:0:0:0:0:1");

    /// @param checked the members that the proxy checks.
    public record Gap(String proxy, List<String> checked, String unchecked) {

        public String text() {
            return "%s checks %s, but not %s; clients of this proxy cannot reach the primary while %3$s is the leader"
                    .formatted(proxy, String.join(", ", checked), unchecked);
        }
    }

    /// A client that requests `/primary` from one member.
    ///
    /// @param node the name of its machine, if it is an HAProxy that sends its state.
    /// @param isLocal whether it runs on the machine of that member.
    private record Client(
            String address, @Nullable String node, boolean isRegular, boolean isLocal) {

        /// Tamada's own commands and local monitoring poll the local member, too.
        boolean isProxy() {
            return node != null || (isRegular && !isLocal);
        }

        /// A proxy with several network interfaces has different addresses for different members.
        boolean isSameAs(Client other) {
            return address.equals(other.address) || (node != null && node.equals(other.node));
        }

        String label() {
            return node == null
                    ? "the proxy at " + address
                    : "HAProxy on %s (%s)".formatted(node, address);
        }
    }

    private final SortedMap<String, List<Client>> clients = new TreeMap<>();
    private final Map<String, String> addresses = new TreeMap<>();

    /// Adds what one member reports. Members that report nothing, such as those that are
    /// unreachable or run Patroni, are left out of the comparison.
    ///
    /// @param address the member's own IP address.
    /// @param proxies the field `proxies` of the member's `GET /ui/overview`.
    void add(String member, String address, JsonNode proxies) {
        List<Client> current = new ArrayList<>();
        for (JsonNode proxy : proxies) {
            long silence =
                    Math.max(
                            MIN_UNCHECKED_TIME.toMillis(), 3 * proxy.path("interval_ms").asLong(0));
            String from = proxy.path("address").asString("");
            if (proxy.path("age_ms").asLong(0) <= silence) {
                current.add(
                        new Client(
                                from,
                                proxy.path("haproxy").path("node").stringValue(null),
                                proxy.path("checks").asLong(0) >= MIN_CHECKS,
                                from.equals(address) || LOCALHOST.contains(from)));
            }
        }
        clients.put(member, current);
        addresses.put(member, address);
    }

    /// The proxies that check other members, but not one of these.
    List<Gap> gaps(Collection<String> members) {
        List<Gap> gaps = new ArrayList<>();
        for (Client proxy : proxies()) {
            List<String> checked =
                    clients.keySet().stream().filter(member -> checks(proxy, member)).toList();
            for (String member : new TreeSet<>(members)) {
                if (clients.containsKey(member) && !checked.contains(member)) {
                    gaps.add(new Gap(proxy.label(), checked, member));
                }
            }
        }
        return gaps;
    }

    private List<Client> proxies() {
        List<Client> distinct = new ArrayList<>();
        clients.values().stream()
                .flatMap(List::stream)
                .filter(Client::isProxy)
                .forEach(proxy -> {
                    if (distinct.stream().noneMatch(proxy::isSameAs)) {
                        distinct.add(proxy);
                    }
                });
        return distinct;
    }

    private boolean checks(Client proxy, String member) {
        boolean runsThere = proxy.address().equals(addresses.get(member));
        return clients.getOrDefault(member, List.of()).stream()
                // Stray requests from the machine of an HAProxy are not that HAProxy's checks.
                .filter(client -> proxy.node() == null || client.node() != null)
                .anyMatch(client -> proxy.isSameAs(client) || (runsThere && client.isLocal()));
    }
}
