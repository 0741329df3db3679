package io.tamada.features.topology.runtime;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.ClientPorts;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.topology.plan.NodeReport;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.haproxy.HaproxyConfig;
import io.tamada.haproxy.ProxySettings;
import io.tamada.haproxy.RestCheck;
import io.tamada.node.NodeSecret;
import io.tamada.node.NodeServices;
import io.tamada.node.ProxyNames;
import io.tamada.node.SupervisedHaproxy;
import io.tamada.node.etcd.AdditionalNames;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs HAProxy on this node while the dynamic configuration asks for it.
final class NodeRouting {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRouting.class);

    private final FeatureContext context;
    private final ProxyNames proxyNames = new ProxyNames();
    private final Path directory;

    /// The HAProxy of a container with the variable `HAPROXY`, which always runs.
    private final @Nullable SupervisedHaproxy permanent;

    private volatile @Nullable SupervisedHaproxy own;
    private final PooledRouting pooled;
    private volatile boolean isWantedEverywhere;
    private volatile boolean hasFormerSite;
    private boolean isWanted;
    private boolean hasLookedForLeftover;
    private @Nullable MemberName lastPrimary;

    NodeRouting(FeatureContext context) {
        this.context = context;
        this.directory = context.stateDirectory().resolve("topology");
        this.pooled = new PooledRouting(context.settings().values(), directory.resolve("pooled"));
        NodeServices node = context.node();
        this.permanent = node == null ? null : node.proxy();
    }

    void apply(SettingValues values) throws IOException, InterruptedException {
        boolean wanted = TopologySettings.runsProxy(values, context.settings().name().value());
        isWanted = wanted;
        isWantedEverywhere = permanent != null || TopologySettings.runsProxyEverywhere(values);
        boolean mayBeRunning =
                !hasLookedForLeftover && Files.exists(directory.resolve("haproxy.cfg"));
        hasLookedForLeftover = true;
        if (permanent == null && own == null && (wanted || mayBeRunning)) {
            // A running HAProxy keeps the site with which it was started.
            String file = DurableFiles.readOrNull(directory.resolve("haproxy.cfg"));
            own = adopt(file == null ? context.settings().site() : HaproxyConfig.siteIn(file));
        }
        SupervisedHaproxy proxy = proxy();
        if (proxy != null) {
            proxy.setBalance(values.get(TopologySettings.BALANCE));
            proxy.setWanted(wanted || permanent != null);
            pooled.apply(
                    proxy,
                    wanted && values.get(ClusterSettings.POOLING_ENABLED),
                    values.get(TopologySettings.BALANCE));
            if (hasFormerSite && isIdle(proxy) && isIdle(pooled.proxy())) {
                LOG.info("Restarting HAProxy, because the site of this node has changed");
                close(/* stopsProxy= */ true);
                own = adopt(context.settings().site());
                apply(values);
            }
        }
    }

    private static boolean isIdle(@Nullable SupervisedHaproxy proxy) {
        if (proxy == null || !proxy.isRunning()) {
            return true;
        }
        SupervisedHaproxy.ProxyTraffic traffic = proxy.traffic();
        return traffic != null && traffic.sessions() == 0;
    }

    /// Whether HAProxy was started before this node got its present site. Only a restart changes
    /// that, and the restart waits until it would close no session.
    /// Whether this node has an HAProxy, or should have one.
    boolean isInUse() {
        return isWanted || proxy() != null;
    }

    boolean hasFormerSite() {
        return hasFormerSite;
    }

    /// Tells HAProxy about a new primary of a cluster with fast failover.
    void follow(ClusterView view) {
        Member primary = view.runningPrimary();
        SupervisedHaproxy proxy = proxy();
        if (primary == null) {
            return;
        }
        if (proxy != null
                && primary.fastFailover()
                && lastPrimary != null
                && !lastPrimary.equals(primary.name())) {
            proxy.routeTo(primary.name());
        }
        lastPrimary = primary.name();
    }

    private SupervisedHaproxy adopt(@Nullable String site) throws IOException {
        AgentSettings settings = context.settings();
        hasFormerSite = !Objects.equals(site, settings.site());
        SettingValues values = settings.values();
        // A node of tamada setup also answers health checks without TLS, which costs much less.
        RestCheck check =
                settings.rest().tls() == null || settings.tamada().plainHealthChecks()
                        ? RestCheck.plain()
                        : new RestCheck(
                                RestCheck.CheckMethod.OPTIONS,
                                new RestCheck.Transport.Tls(null),
                                null);
        var proxy =
                new SupervisedHaproxy(
                        new ProxySettings.ProxyListen(
                                settings.rest().listen().host(),
                                values.get(TopologySettings.WRITE_PORT),
                                values.get(TopologySettings.READ_PORT),
                                values.get(TopologySettings.STATISTICS_PORT)),
                        check,
                        site,
                        Files.createDirectories(directory),
                        context::snapshot);
        proxy.adopt();
        return proxy;
    }

    private @Nullable SupervisedHaproxy proxy() {
        return permanent == null ? own : permanent;
    }

    @Nullable String problem() {
        SupervisedHaproxy proxy = proxy();
        return proxy == null ? null : proxy.problem();
    }

    @Nullable String pooledProblem() {
        return pooled.problem();
    }

    /// Returns zero unless HAProxy works, listens on all addresses, and is wanted on all nodes.
    int directPort() {
        SupervisedHaproxy proxy = proxy();
        return isWantedEverywhere
                        && proxy != null
                        && proxy.isRunning()
                        && proxy.problem() == null
                        && ClientPorts.isWildcard(proxy.listen().address())
                ? proxy.listen().writePort()
                : 0;
    }

    /// Returns null unless HAProxy responds, and listens on all addresses.
    @Nullable ClientPorts ports() {
        SupervisedHaproxy proxy = proxy();
        SupervisedHaproxy.ProxyTraffic traffic = proxy == null ? null : proxy.traffic();
        return proxy != null && traffic != null && ClientPorts.isWildcard(proxy.listen().address())
                ? new ClientPorts(
                        proxy.listen().writePort(),
                        proxy.listen().readPort(),
                        /* pooled= */ false,
                        traffic.primaries() > 0)
                : null;
    }

    NodeReport report(boolean hasProvisioner) {
        SupervisedHaproxy proxy = proxy();
        SupervisedHaproxy.ProxyTraffic traffic = proxy == null ? null : proxy.traffic();
        return new NodeReport(
                hasProvisioner,
                SupervisedHaproxy.findExecutable() != null,
                proxy == null || traffic == null
                        ? null
                        : new NodeReport.ProxyReport(
                                proxy.listen().writePort(),
                                proxy.listen().readPort(),
                                proxy.listen().statisticsPort(),
                                traffic.primaries(),
                                traffic.standbys(),
                                traffic.sessions(),
                                pooled.servingPort()),
                problem(),
                isCertificatePending());
    }

    /// Returns false for a node whose server certificate Tamada does not issue.
    private boolean isCertificatePending() {
        NodeSecret secret = context.clusterSecret();
        Snapshot snapshot = context.snapshot();
        ClusterView view = snapshot == null ? null : snapshot.view();
        try {
            AdditionalNames issued =
                    secret == null ? null : secret.certificates().additionalNames();
            return issued != null
                    && view != null
                    && !issued.resolved().containsAll(proxyNames.in(view));
        } catch (IOException _) {
            return true;
        }
    }

    void close(boolean stopsProxy) throws InterruptedException {
        pooled.close(stopsProxy);
        SupervisedHaproxy proxy = own;
        if (proxy != null) {
            if (stopsProxy) {
                proxy.stop();
            }
            proxy.close();
        }
    }
}
