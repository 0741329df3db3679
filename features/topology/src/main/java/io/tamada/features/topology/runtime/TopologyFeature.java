package io.tamada.features.topology.runtime;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.api.ClientPorts;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.OperationKindSource;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.topology.change.FailbackOperation;
import io.tamada.features.topology.change.Provisioner;
import io.tamada.features.topology.change.TopologyOperation;
import io.tamada.features.topology.change.TopologySite;
import io.tamada.features.topology.plan.NodeReport;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingValues;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs this node's HAProxy and the leader's timed tasks. It has no thread while they are unused.
public final class TopologyFeature implements Feature, OperationKindSource, ClientPorts.ProxyPorts {

    private final FeatureContext context;
    private final TopologySite site;
    private final NodeRouting routing;
    private final LeaderTasks tasks;

    private String lastConfig = "";
    private SettingValues values = ClusterConfigCodec.values(ClusterConfig.DEFAULTS);

    public TopologyFeature(FeatureContext context) {
        this.context = context;
        this.site = new TopologySite(context);
        this.routing = new NodeRouting(context);
        this.tasks = new LeaderTasks(site);
    }

    public TopologySite site() {
        return site;
    }

    @Override
    public List<OperationKind> kinds() {
        return List.of(new TopologyOperation(site), new FailbackOperation(site));
    }

    public NodeReport report() {
        return routing.report(Provisioner.isConfigured(context));
    }

    @Override
    public @Nullable ClientPorts proxyPorts() {
        return routing.ports();
    }

    @Override
    public int directPort() {
        return routing.directPort();
    }

    @Override
    public void observe(Snapshot snapshot) throws IOException, InterruptedException {
        // Until the members are known, an adopted HAProxy is left as it is.
        ClusterView view = snapshot.view();
        if (snapshot.routingView() == null) {
            return;
        }
        if (!snapshot.config().json().equals(lastConfig)) {
            lastConfig = snapshot.config().json();
            values = ClusterConfigCodec.values(snapshot.config());
        }
        routing.apply(values);
        if (view != null) {
            routing.follow(view);
            tasks.observe(view, values, snapshot.at());
        }
    }

    @Override
    public Duration observationInterval() {
        boolean hasTimedTask =
                values.find(TopologySettings.PREFERRED_NODE) != null
                        || TopologySettings.poolingEnd(values) != null;
        return routing.isInUse() || hasTimedTask ? Duration.ZERO : UNTIL_CHANGE;
    }

    @Override
    public void check(Diagnosis diagnosis) {
        String problem = routing.problem();
        if (problem != null) {
            diagnosis.fail("HAProxy", problem, "correct the cause; the agent keeps trying");
        }
        String pooledProblem = routing.pooledProblem();
        if (problem == null && pooledProblem != null) {
            diagnosis.warn(
                    "HAProxy for the poolers",
                    pooledProblem,
                    "set tamada.routing.pooled_port to the first of two free ports");
        }
        if (routing.hasFormerSite()) {
            diagnosis.warn(
                    "HAProxy",
                    "it does not prefer the standbys of this node's site yet, because its restart would close sessions",
                    "disconnect its clients for a few seconds, or restart the node");
        }
        Snapshot snapshot = context.snapshot();
        ClusterView view = snapshot == null ? null : snapshot.view();
        if (snapshot == null || view == null || !site.isLeader(view)) {
            return;
        }
        if (!snapshot.config().automaticFailover()) {
            diagnosis.warn(
                    "automatic failover",
                    "it is off, so no standby takes over if the primary fails",
                    "to turn it on, run tamada expand ha");
        }
        SettingValues now = ClusterConfigCodec.values(snapshot.config());
        if (now.get(ClusterSettings.ROUTING_ENABLED)
                && view.memberNames(it -> TopologySettings.runsProxy(now, it.name().value()))
                        .isEmpty()) {
            diagnosis.fail(
                    "HAProxy",
                    "none of the nodes in tamada.routing.nodes is running",
                    "name a running node there with tamada config edit");
        }
    }

    @Override
    public void close(CloseReason reason) throws InterruptedException {
        routing.close(reason == CloseReason.SERVER_STOPPED);
    }
}
