package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.node.etcd.AdditionalNames;
import io.tamada.node.etcd.NodeCertificates;
import io.tamada.platform.runtime.Waker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the node's host names and the names of `tamada.tls_names` in the node's certificate. It
/// has its own thread, because DNS lookups and `openssl` must not delay the HA loop.
final class CertificateNameWatch {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateNameWatch.class);

    private final NodeCertificates certificates;
    private final String host;
    private final HostNames hostNames;
    private final Supplier<List<String>> initialNames;
    private final Waker waker = new Waker();

    /// Null until the cluster's configuration has been read from etcd.
    private volatile @Nullable List<String> clusterNames;

    private final ProxyNames proxies = new ProxyNames();
    private volatile List<String> proxyNames = List.of();

    /// Only the thread of the HA loop uses this field.
    private boolean hasAgentStarted;

    /// @param host where other nodes reach this node.
    /// @param initialNames the cluster's names for the node's first certificate.
    CertificateNameWatch(
            NodeCertificates certificates,
            String host,
            HostNames hostNames,
            Supplier<List<String>> initialNames) {
        this.certificates = certificates;
        this.host = host;
        this.hostNames = hostNames;
        this.initialNames = initialNames;
    }

    /// Makes sure that the node has a valid certificate, and begins to watch its names.
    static CertificateNameWatch started(
            NodeCertificates certificates, String host, AgentSettings agent)
            throws IOException, InterruptedException {
        CertificateNameWatch names =
                new CertificateNameWatch(
                        certificates,
                        host,
                        new HostNames.OfMachine(agent),
                        () -> LastKnownConfig.of(agent).tlsNames());
        // PostgreSQL does not start without the files that its configuration names.
        if (!certificates.areValid()) {
            names.issue();
        }
        names.start(NodeSecret::reloadAgent);
        return names;
    }

    /// Issues the certificate that the node starts with. This method does not query DNS.
    void issue() throws IOException, InterruptedException {
        boolean _ = certificates.renewFor(host, wanted(List.of()));
    }

    /// Checks the certificate after the first cycle of the HA loop, after each change of the
    /// cluster's names, and periodically.
    ///
    /// @param renewed makes PostgreSQL read the new certificate.
    void start(Runnable renewed) {
        CertificateWatch watch = new CertificateWatch(certificates, renewed);
        Thread.ofPlatform().name("certificates").daemon().start(() -> run(watch));
    }

    private void run(CertificateWatch watch) {
        try {
            while (true) {
                boolean _ = waker.sleep(CertificateWatch.INTERVAL);
                try {
                    watch.check(this::renew);
                } catch (RuntimeException bug) {
                    LOG.error("checking the node's certificate failed because of a bug", bug);
                }
            }
        } catch (InterruptedException told) {
            Thread.currentThread().interrupt();
        }
    }

    void renew() throws IOException, InterruptedException {
        List<String> found = new ArrayList<>(hostNames.resolved());
        found.addAll(proxyNames);
        boolean _ = certificates.renewFor(host, wanted(found));
    }

    /// Receives the result of every cycle of the HA loop. This method does not block.
    void observed(Snapshot snapshot) {
        ClusterView view = snapshot.view();
        if (view != null && view.config() != null) {
            clusterNamesAre(view.config().tlsNames());
            proxyNamesAre(proxies.in(view));
        }
        if (!hasAgentStarted) {
            hasAgentStarted = true;
            waker.wake();
        }
    }

    void clusterNamesAre(List<String> names) {
        if (!names.equals(clusterNames)) {
            clusterNames = names;
            waker.wake();
        }
    }

    void proxyNamesAre(List<String> names) {
        if (!names.equals(proxyNames)) {
            proxyNames = names;
            waker.wake();
        }
    }

    private AdditionalNames wanted(List<String> resolved) throws IOException {
        AdditionalNames stored =
                Objects.requireNonNullElseGet(
                        certificates.additionalNames(),
                        () -> new AdditionalNames(List.of(), List.of(), initialNames.get()));
        // A lookup that fails, or a node that is down, must not take away a name that clients use.
        boolean isNothingNew = stored.resolved().containsAll(AdditionalNames.usable(resolved));
        return new AdditionalNames(
                hostNames.own(),
                isNothingNew ? stored.resolved() : resolved,
                Objects.requireNonNullElse(clusterNames, stored.cluster()));
    }
}
