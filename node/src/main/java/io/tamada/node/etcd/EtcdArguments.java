package io.tamada.node.etcd;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.net.HostPort;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the command line of etcd 3.4 or later for a small cluster.
final class EtcdArguments {

    /// The cluster's keys take a few megabytes. etcd rejects writes beyond this quota, before the
    /// disk is full.
    static final long QUOTA_BYTES = 512L << 20;

    /// The last arguments of a recovery, whose writes must succeed even if etcd is full.
    static final List<String> RECOVERING =
            List.of("--force-new-cluster", "--quota-backend-bytes=" + 2 * QUOTA_BYTES);

    /// The retention is short because no client reads old revisions.
    private static final String HISTORY_KEPT = "30m";

    private static final int FIRST_WITHOUT_EXPERIMENTS = 6;

    private final LocalEtcdSettings settings;
    private final @Nullable NodeCertificates certificates;

    EtcdArguments(LocalEtcdSettings settings, @Nullable NodeCertificates certificates) {
        this.settings = settings;
        this.certificates = certificates;
    }

    Path data() {
        return settings.directory().resolve("data");
    }

    /// Returns the arguments for bootstrapping a cluster. etcd ignores them once the member has
    /// data.
    List<String> founding(NodeAddress self, String token) {
        return List.of(
                "--initial-cluster-state=new",
                "--initial-cluster-token=" + token,
                "--initial-cluster=" + settings.id() + "=" + peerUrl(self));
    }

    /// Returns the arguments for joining a cluster, which etcd ignores once the member has data.
    /// etcd requires every member to be listed with the peer URLs that the cluster has registered.
    List<String> joining(NodeAddress self, List<EtcdMember> members) {
        List<String> known = new ArrayList<>();
        for (EtcdMember member : members) {
            String name =
                    member.peerUrls().contains(peerUrl(self))
                            ? settings.id().value()
                            : member.name().isEmpty()
                                    ? "unstarted-" + Long.toHexString(member.id())
                                    : member.name();
            for (String url : member.peerUrls()) {
                known.add(name + "=" + url);
            }
        }
        return List.of(
                "--initial-cluster-state=existing", "--initial-cluster=" + String.join(",", known));
    }

    /// @param minor the minor version of etcd 3.
    /// @param listeners the URLs on which the member accepts clients.
    List<String> all(NodeAddress self, int minor, List<String> listeners) {
        List<String> arguments = new ArrayList<>();
        arguments.add("--name=" + settings.id());
        arguments.add("--data-dir=" + data());
        arguments.add(
                "--listen-peer-urls=" + url(scheme(), peerListenHost(self), self.etcdPeerPort()));
        arguments.add("--initial-advertise-peer-urls=" + peerUrl(self));
        arguments.add("--listen-client-urls=" + String.join(",", listeners));
        arguments.add("--advertise-client-urls=" + clientUrl(self));
        arguments.add("--heartbeat-interval=" + settings.heartbeat().toMillis());
        arguments.add("--election-timeout=" + settings.election().toMillis());
        arguments.add("--pre-vote=true");
        arguments.add("--quota-backend-bytes=" + QUOTA_BYTES);
        arguments.add("--auto-compaction-mode=periodic");
        arguments.add("--auto-compaction-retention=" + HISTORY_KEPT);
        arguments.add("--logger=zap");
        arguments.add("--log-outputs=stderr");
        if (minor < FIRST_WITHOUT_EXPERIMENTS) {
            arguments.add("--snapshot-count=" + SupervisedEtcd.SNAPSHOT_COUNT);
        }
        if (certificates != null) {
            for (String side : List.of("", "peer-")) {
                arguments.add("--" + side + "cert-file=" + certificates.identity());
                arguments.add("--" + side + "key-file=" + certificates.identity());
                arguments.add("--" + side + "trusted-ca-file=" + certificates.caCertificate());
                arguments.add("--" + side + "client-cert-auth=true");
            }
            // The certificate proves that the peer knows the secret. The source address of a
            // connection proves nothing, because a container network may translate it.
            arguments.add(
                    minor < FIRST_WITHOUT_EXPERIMENTS
                            ? "--experimental-peer-skip-client-san-verification=true"
                            : "--peer-skip-client-san-verification=true");
        }
        return arguments;
    }

    String peerUrl(NodeAddress self) {
        return url(scheme(), self.host(), self.etcdPeerPort());
    }

    String clientUrl(NodeAddress self) {
        return url(scheme(), self.host(), self.etcdClientPort());
    }

    static String peerListenHost(NodeAddress self) {
        String host = self.host();
        String any = host.indexOf(':') >= 0 ? "::" : "0.0.0.0";
        return isLoopback(host) ? host : any;
    }

    /// In a container, the loopback listener does not use TLS, so that `etcdctl` works there
    /// without options.
    @SuppressWarnings("MixedMutabilityReturnType")
    List<String> clientListeners(NodeAddress self, List<String> own) {
        int port = self.etcdClientPort();
        if (isLoopback(self.host())) {
            return List.of(url(scheme(), self.host(), port));
        }
        if (certificates == null) {
            return List.of(url("http", self.host().indexOf(':') >= 0 ? "::" : "0.0.0.0", port));
        }
        List<String> listeners = new ArrayList<>();
        for (String address : own) {
            listeners.add(url("https", address, port));
        }
        listeners.add(url(settings.trustsLoopback() ? "http" : "https", "127.0.0.1", port));
        return listeners;
    }

    /// Returns a listener that no other node and no running client knows.
    String privateListener(int port) {
        return url(scheme(), "127.0.0.1", port);
    }

    static boolean isLoopback(String host) {
        return new HostPort(host, 0).isLoopback();
    }

    private String scheme() {
        return certificates == null ? "http" : "https";
    }

    private static String url(String scheme, String host, int port) {
        return scheme + "://" + (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
