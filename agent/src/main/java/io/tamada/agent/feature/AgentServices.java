package io.tamada.agent.feature;

import io.tamada.config.AgentSettings;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.port.TimeSource;
import io.tamada.core.region.RegionInquiry;
import io.tamada.features.api.LocalInstance;
import io.tamada.node.NodeSecret;
import io.tamada.node.NodeServices;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.MonitoringState;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.health.FeatureHealthChecks;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The parts of the agent that all features share.
public record AgentServices(
        Supplier<AgentSettings> settings,
        Supplier<RestServerSettings> restSettings,
        SnapshotHolder snapshots,
        TimeSource clock,
        LocalInstance server,
        WebRequests http,
        FeatureHealthChecks healthChecks,
        MonitoringState monitoring,
        RegionInquiry regionInquiry,
        @Nullable Path configFile,
        @Nullable NodeSecret clusterSecret,
        @Nullable NodeServices node) {}
