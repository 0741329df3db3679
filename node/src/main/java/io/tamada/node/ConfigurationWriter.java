package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.core.loop.MembershipStatusHolder;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.net.HostPort;
import io.tamada.platform.os.FileFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the addresses of the node and of etcd to a configuration file for the agent and the
/// commands. The file is written when the addresses are first known and whenever they change.
final class ConfigurationWriter {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationWriter.class);

    /// The file that is written.
    interface ConfigurationTarget {

        /// @param host the address at which other nodes reach this node.
        /// @param etcd the client addresses of the managed etcd.
        /// @return the settings with which the agent continues.
        AgentSettings write(String host, List<HostPort> etcd) throws IOException;
    }

    private final NodeSettings settings;
    private final ConfigurationTarget target;

    private @Nullable MembershipStatusHolder membershipStatus;
    private Runnable reload = () -> {};
    private String written = "";
    private Set<HostPort> named = new HashSet<>();

    ConfigurationWriter(NodeSettings settings, ConfigurationTarget target) {
        this.settings = settings;
        this.target = target;
    }

    boolean isHostGiven() {
        return settings.host() != null;
    }

    /// Returns the presumed address of the node, which is used until a discovery handshake with the
    /// node itself confirms an address.
    NodeAddress guess(@Nullable NodeAddress remembered) {
        return guess(settings, remembered);
    }

    static NodeAddress guess(NodeSettings settings, @Nullable NodeAddress remembered) {
        String host =
                settings.host() != null
                        ? settings.host()
                        : remembered != null
                                ? remembered.host()
                                : settings.listen().equals("*")
                                        ? OwnHost.guess()
                                        : settings.listen();
        NodeSettings.NodePorts ports = settings.ports();
        return new NodeAddress(
                host, ports.api(), ports.postgres(), ports.etcdClient(), ports.etcdPeer());
    }

    /// @param clientUrls the client URLs of the managed etcd, as known to the membership loop.
    synchronized AgentSettings write(NodeAddress address, List<String> clientUrls) {
        List<HostPort> hosts = hosts(clientUrls);
        try {
            AgentSettings settled = target.write(address.host(), hosts);
            written = address.host();
            named = new HashSet<>(hosts);
            return settled;
        } catch (IOException failure) {
            throw new UncheckedIOException(FileFailure.text(failure), failure);
        }
    }

    private static List<HostPort> hosts(List<String> clientUrls) {
        List<HostPort> hosts = new ArrayList<>();
        for (String url : clientUrls) {
            HostPort host = HostPort.ofUrl(url, 2379);
            if (host != null) {
                hosts.add(host);
            }
        }
        return hosts;
    }

    /// Enables [#moved], which keeps the file up to date from now on.
    synchronized void follow(MembershipStatusHolder status, Runnable agent) {
        membershipStatus = status;
        reload = agent;
    }

    /// Rewrites the file if the node's address or the set of etcd members has changed. Operator
    /// commands find etcd through this file, and must keep working after the first node is lost.
    synchronized void moved() {
        MembershipStatus status = membershipStatus == null ? null : membershipStatus.latest();
        NodeAddress address = status == null ? null : status.address();
        if (status == null || address == null) {
            return;
        }
        boolean elsewhere = !address.host().equals(written);
        List<String> urls = withLearners(status);
        Set<HostPort> members = new HashSet<>(hosts(urls));
        boolean others = !members.isEmpty() && !members.equals(named);
        if (elsewhere) {
            LOG.info("the address of this node has changed to {} from {}", address.host(), written);
        }
        if (elsewhere || others) {
            AgentSettings _ = write(address, urls);
        }
        if (elsewhere) {
            reload.run();
        }
    }

    /// The loop lists a new learner among its endpoints only one cycle after it has seen it. A
    /// command needs it at once, because a switchover of two nodes moves the only vote to it.
    static List<String> withLearners(MembershipStatus status) {
        Stream<String> learners =
                status.members().stream()
                        .filter(EtcdMember::learner)
                        .flatMap(member -> member.clientUrls().stream());
        return status.clientUrls().isEmpty()
                ? List.of()
                : Stream.concat(status.clientUrls().stream(), learners).distinct().toList();
    }
}
