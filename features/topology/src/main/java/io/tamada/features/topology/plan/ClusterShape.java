package io.tamada.features.topology.plan;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.net.HostPort;
import io.tamada.core.slot.SlotName;
import io.tamada.core.wal.Lsn;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.SettingValues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The nodes and the configuration of a cluster at one moment.
///
/// @param etcd the members of etcd; they belong to no node if etcd is external.
/// @param reports by the name of the member. A member has none if it is unreachable, or runs
///     Patroni or an earlier release.
public record ClusterShape(ClusterView view, EtcdMembership etcd, Map<String, NodeReport> reports) {

    /// With this many nodes, the cluster tolerates the loss of any one.
    static final int HA_NODES = 3;

    public ClusterConfig config() {
        return Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS);
    }

    public SettingValues values() {
        return ClusterConfigCodec.values(config());
    }

    /// Returns the names of the database nodes in alphabetical order, even if they are down.
    public List<String> nodes() {
        Map<String, String> namesBySlot = new HashMap<>();
        if (etcd.nodes().isEmpty()) {
            view.status().retainSlots().stream()
                    .filter(slot -> !view.hasLeft(slot))
                    .forEach(slot -> namesBySlot.put(slot, slot));
        }
        Stream.concat(
                        etcd.nodes().stream()
                                .filter(it -> !it.leaves() && !it.witness())
                                .map(NodeRecord::name),
                        view.members().stream().map(Member::name))
                .forEach(name -> namesBySlot.put(SlotName.of(name), name.value()));
        return namesBySlot.values().stream().sorted().toList();
    }

    /// Returns the names of the witnesses in alphabetical order, even if they are down.
    public List<String> witnesses() {
        return etcd.nodes().stream()
                .filter(it -> !it.leaves() && it.witness())
                .map(it -> it.name().value())
                .distinct()
                .sorted()
                .toList();
    }

    /// Whether a database node or a witness has this name.
    public boolean has(String node) {
        return nodes().contains(node) || witnesses().contains(node);
    }

    /// Returns the site of a database node or a witness; null if it has none, or is down.
    @Nullable String siteOf(String node) {
        Member agent = view.agent(node);
        return agent == null ? null : agent.site();
    }

    /// Returns null if there is no leader.
    public @Nullable String leader() {
        return view.leader() == null ? null : view.leader().name().value();
    }

    /// Whether the node is the running primary or a streaming standby.
    public boolean isServing(String node) {
        Member member = view.member(node);
        return member != null
                && member.state() == MemberState.RUNNING
                && (node.equals(leader()) || member.reportsStreaming());
    }

    /// Returns how far a node is behind the leader, or -1 if that is not known.
    public long lagBytes(String node) {
        if (node.equals(leader())) {
            return 0;
        }
        Member member = view.member(node);
        Lsn position = member == null ? null : member.walLocation();
        return position != null ? Math.max(0, view.status().optime().bytesSince(position)) : -1;
    }

    /// Returns the host of a running member with this port, or null for any other node.
    public @Nullable String addressOf(String node, int port) {
        Member member = view.member(node);
        HostPort server = member != null ? HostPort.ofUrl(member.connUrl(), port) : null;
        return server == null ? null : new HostPort(server.host(), port).toString();
    }

    public List<String> provisioners() {
        return nodes().stream()
                .filter(node -> {
                    NodeReport report = reports.get(node);
                    return report != null && report.provisioner();
                })
                .toList();
    }

    /// Returns null if the node runs no HAProxy.
    public NodeReport.@Nullable ProxyReport proxyOf(String node) {
        NodeReport report = reports.get(node);
        return report == null ? null : report.haproxy();
    }

    public Footprint footprint() {
        return new Footprint(nodes(), witnesses(), config(), !etcd.nodes().isEmpty());
    }
}
