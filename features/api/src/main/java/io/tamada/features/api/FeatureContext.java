package io.tamada.features.api;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.port.TimeSource;
import io.tamada.core.region.RegionInquiry;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.kv.Bytes;
import io.tamada.node.NodeSecret;
import io.tamada.node.NodeServices;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.MonitoringState;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.api.UnavailableException;
import io.tamada.rest.health.FeatureHealthChecks;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What the agent provides to one feature. Every method may be called from any thread.
public interface FeatureContext {

    /// The settings that are in effect now. A reload changes them.
    AgentSettings settings();

    /// The effective settings of the REST API, with the credentials that other members expect.
    RestServerSettings restSettings();

    /// The result of the latest cycle of the HA loop; null before the first cycle.
    @Nullable Snapshot snapshot();

    /// The dynamic configuration as the HA loop has last read it; the defaults before that.
    default ClusterConfig clusterConfig() {
        Snapshot snapshot = snapshot();
        return snapshot == null ? ClusterConfig.DEFAULTS : snapshot.config();
    }

    /// The monotonic clock that the HA loop uses.
    TimeSource clock();

    /// The directory `DATA_DIR.tamada`. It exists when [Feature#start] is called. A feature keeps
    /// its files in a subdirectory that has the feature's name.
    Path stateDirectory();

    /// The PostgreSQL server of this member.
    LocalInstance server();

    /// The cluster's state in etcd, its other members and its events.
    default ClusterAccess cluster() {
        return new AgentCluster(this);
    }

    /// The HTTP client, configured with the TLS settings for requests to other members.
    WebRequests http();

    /// The connection to etcd that the features share. The HA loop has its own, so a feature cannot
    /// delay a renewal of the lease. It is null until the agent has connected, which happens before
    /// the first snapshot.
    @Nullable EtcdConnection etcd();

    default EtcdConnection requireEtcd() throws UnavailableException {
        EtcdConnection etcd = etcd();
        if (etcd == null) {
            throw new UnavailableException("The agent is not connected to etcd yet.");
        }
        return etcd;
    }

    /// Runs the action once on the feature's thread, as soon as [#etcd] is available. An action
    /// that is registered in [Feature#start] runs before the first snapshot is observed.
    void onEtcdConnected(Consumer<EtcdConnection> action);

    /// Runs the action on the feature's thread after a key with this prefix may have changed.
    /// Several changes can result in one call. The agent has one watch, so the key must be below
    /// the cluster's prefix.
    void onKeyChange(Bytes keyPrefix, Runnable action);

    /// Starts and schedules background work.
    FeatureThreads threads();

    /// Receives the results of the feature's health checks, which proxies poll.
    FeatureHealthChecks healthChecks();

    /// The checks of `/primary` that the REST API has recorded, and the totals of the cluster's
    /// events that it exports as metrics.
    MonitoringState monitoring();

    /// Receives the answers that the HA loop needs from the other region before it starts a
    /// primary.
    default RegionInquiry regionInquiry() {
        return new RegionInquiry(() -> {});
    }

    /// The cluster secret and the certificates that are derived from it; null if the node has none.
    default @Nullable NodeSecret clusterSecret() {
        return null;
    }

    /// The absolute path with which the agent was started, for a command that the operator is to
    /// run on this member; null if the settings come from the environment.
    default @Nullable Path agentConfigFile() {
        return null;
    }

    /// The configuration file of a node that has a cluster secret; null if there is none.
    default @Nullable Path configFile() {
        NodeSecret secret = clusterSecret();
        Path file = secret == null ? null : secret.configFile();
        return file == null ? null : file.toAbsolutePath();
    }

    /// The managed etcd and the other services of this node; null with an external etcd.
    default @Nullable NodeServices node() {
        return null;
    }

    /// The other features of this agent.
    RunningFeatures features();
}
