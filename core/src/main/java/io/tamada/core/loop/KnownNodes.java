package io.tamada.core.loop;

import io.tamada.core.membership.DiscoveryResult;
import io.tamada.core.membership.Handshake;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.membership.StableHostName;
import io.tamada.core.membership.ThisNode;
import io.tamada.core.port.HandshakePeers;
import io.tamada.core.port.HandshakePeers.HandshakeResult;
import io.tamada.core.port.HandshakePeers.NodeEndpoint;
import io.tamada.core.port.NodeDiscovery;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Tracks the nodes that this node has discovered, and their addresses. Addresses come from seed
/// lists, from node records in etcd, and from the locally stored cluster state. Only a discovery
/// handshake establishes which node is at an address.
final class KnownNodes {

    private static final Duration DISCOVERY_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(2);

    /// The set of discovered nodes must stay unchanged for this long before a cluster is
    /// bootstrapped.
    private static final Duration STABLE = Duration.ofSeconds(5);

    private final NodeDiscovery locations;
    private final HandshakePeers handshakePeers;

    private List<DiscoveryResult> answers = List.of();

    /// The last list of each source, by its position. If a failed request shortened the seed list,
    /// a minority of the nodes could create a cluster.
    private final Map<Integer, DiscoveryResult.Listed> seedLists = new TreeMap<>();

    private List<String> unlistedHosts = List.of();
    private final TreeMap<NodeId, Handshake> met = new TreeMap<>();

    /// The node that last responded at each endpoint that is still being probed. A node may have
    /// several endpoints, such as its host name and its listed address. An address may be
    /// reassigned, so it says nothing about the node that had it before.
    private final Map<NodeEndpoint, NodeId> endpoints = new LinkedHashMap<>();

    private final TreeMap<NodeId, Long> unreachable = new TreeMap<>();
    private @Nullable String ownHost;
    private NavigableSet<String> ownHosts = new TreeSet<>();
    private @Nullable Monotonic sameSince;

    KnownNodes(NodeDiscovery locations, HandshakePeers handshakePeers) {
        this.locations = locations;
        this.handshakePeers = handshakePeers;
    }

    List<DiscoveryResult> discover() {
        answers = locations.discover(DISCOVERY_TIMEOUT);
        for (int source = 0; source < answers.size(); source++) {
            if (answers.get(source) instanceof DiscoveryResult.Listed listed) {
                seedLists.put(source, listed);
            }
        }
        return answers;
    }

    /// Sets hosts that may be nodes, although no seed list or record has to name them.
    void setUnlistedHosts(List<String> hosts) {
        unlistedHosts = hosts;
    }

    /// Performs the discovery handshake with every known or listed address.
    void handshake(
            ThisNode me,
            Collection<NodeRecord> records,
            @Nullable KnownCluster known,
            Monotonic now,
            long wallMillis) {
        TreeMap<NodeId, NodeAddress> addresses = new TreeMap<>();
        if (known != null) {
            known.nodes().forEach(node -> addresses.put(node.id(), node.address()));
        }
        if (ownHost == null && addresses.containsKey(me.id())) {
            ownHost = addresses.get(me.id()).host();
        }
        records.forEach(record -> addresses.put(record.id(), record.address()));

        TreeMap<String, NodeEndpoint> all = new TreeMap<>();
        add(all, address(me).host(), me.address().apiPort());
        addresses.values().forEach(place -> add(all, place.host(), place.apiPort()));
        listedHosts().forEach(host -> add(all, host, me.address().apiPort()));
        unlistedHosts.forEach(host -> add(all, host, me.address().apiPort()));

        TreeSet<NodeId> before = new TreeSet<>(met.keySet());
        met.clear();
        endpoints.keySet().retainAll(all.values());
        TreeSet<String> ours = new TreeSet<>();
        for (HandshakeResult answer :
                handshakePeers.handshake(List.copyOf(all.values()), HANDSHAKE_TIMEOUT)) {
            Handshake handshake = answer.handshake();
            if (handshake == null) {
                continue;
            }
            String host = answer.endpoint().host();
            endpoints.put(answer.endpoint(), handshake.id());
            if (handshake.id().equals(me.id())) {
                ours.add(host);
            } else {
                met.put(handshake.id(), handshake.at(host));
            }
        }
        meetOurselves(ours, address(me).host());
        if (sameSince == null || !before.equals(met.navigableKeySet())) {
            sameSince = now;
        }
        update(me, records, wallMillis);
    }

    /// Determines this node's own address. A listed address at which this node responds is the one
    /// that the other nodes use. Behind NAT, the node can also reach itself at its internal
    /// address, which no other node can reach. An unlisted address is therefore used only if there
    /// is no seed list.
    private void meetOurselves(NavigableSet<String> hosts, String present) {
        ownHosts = hosts;
        NavigableSet<String> reached = new TreeSet<>(hosts);
        if (!answers.isEmpty()) {
            reached.retainAll(listedHosts());
        }
        if (!reached.isEmpty()) {
            ownHost = reached.contains(present) ? present : reached.getFirst();
        }
    }

    private static void add(Map<String, NodeEndpoint> all, String host, int port) {
        all.putIfAbsent(host + " " + port, new NodeEndpoint(host, port));
    }

    /// Probes all ports of each recorded node that did not respond to the handshake.
    private void update(ThisNode me, Collection<NodeRecord> records, long wallMillis) {
        TreeMap<NodeId, NodeAddress> quiet = new TreeMap<>();
        for (NodeRecord record : records) {
            if (!record.id().equals(me.id()) && !met.containsKey(record.id())) {
                quiet.put(record.id(), record.address());
            }
        }
        List<NodeAddress> silent =
                quiet.isEmpty()
                        ? List.of()
                        : handshakePeers.unreachable(
                                List.copyOf(quiet.values()), HANDSHAKE_TIMEOUT);
        quiet.values().retainAll(silent);
        unreachable.keySet().retainAll(quiet.keySet());
        quiet.keySet().forEach(node -> unreachable.putIfAbsent(node, wallMillis));
    }

    List<Handshake> met() {
        return List.copyOf(met.values());
    }

    List<NodeRecord.Unreachable> unreachable() {
        return unreachable.entrySet().stream()
                .map(entry -> new NodeRecord.Unreachable(entry.getKey(), entry.getValue()))
                .toList();
    }

    /// Returns the address at which the other nodes reach this node, as far as it is known.
    NodeAddress address(ThisNode me) {
        if (me.hostGiven() || ownHost == null) {
            return me.address();
        }
        StableHostName lasting = me.lasting();
        return me.address()
                .at(
                        lasting != null && lasting.address().equals(ownHost)
                                ? lasting.name()
                                : ownHost);
    }

    /// Returns whether this node's address is known, rather than only assumed.
    boolean knowsAddress(ThisNode me) {
        return me.hostGiven() || ownHost != null;
    }

    List<NodeId> sees(ThisNode me) {
        List<NodeId> all = new ArrayList<>(met.keySet());
        all.add(me.id());
        all.sort(null);
        return all;
    }

    boolean isStable(Monotonic now) {
        return sameSince != null && sameSince.until(now).compareTo(STABLE) >= 0;
    }

    Set<NodeId> alive(ThisNode me) {
        return new TreeSet<>(sees(me));
    }

    /// Returns the nodes at each host, according to the node records and the handshakes.
    Map<String, Set<NodeId>> places(ThisNode me, Collection<NodeRecord> records) {
        Map<String, Set<NodeId>> places = new TreeMap<>();
        endpoints.forEach((endpoint, node) -> put(places, endpoint.host(), node));
        records.forEach(record -> put(places, record.address().host(), record.id()));
        put(places, address(me).host(), me.id());
        return places;
    }

    private static void put(Map<String, Set<NodeId>> places, String host, NodeId node) {
        places.computeIfAbsent(host, _ -> new TreeSet<>()).add(node);
    }

    /// Returns the number of listed hosts, or zero if no list contains a live node. If no discovery
    /// source is configured, only this node is counted.
    int listed(ThisNode me) {
        if (answers.isEmpty()) {
            return 1;
        }
        Set<String> hosts = listedHosts();
        TreeSet<String> alive = new TreeSet<>(ownHosts);
        alive.add(address(me).host());
        endpoints.forEach((endpoint, node) -> {
            if (met.containsKey(node)) {
                alive.add(endpoint.host());
            }
        });
        return hosts.stream().anyMatch(alive::contains) ? hosts.size() : 0;
    }

    private Set<String> listedHosts() {
        TreeSet<String> hosts = new TreeSet<>();
        for (DiscoveryResult.Listed list : seedLists.values()) {
            list.locations().forEach(location -> hosts.add(location.host()));
        }
        return hosts;
    }
}
