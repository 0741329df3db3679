package io.tamada.agent.feature;

import io.tamada.config.AgentSettings;
import io.tamada.core.loop.SnapshotBoard;
import io.tamada.core.port.TimeSource;
import io.tamada.features.api.LocalInstance;
import io.tamada.platform.http.WebQuestions;
import io.tamada.rest.RestSettings;
import io.tamada.rest.health.FeatureHealthChecks;
import java.util.function.Supplier;

/// The parts of the agent that all features share.
public record AgentServices(
        Supplier<AgentSettings> settings,
        Supplier<RestSettings> restSettings,
        SnapshotBoard snapshots,
        TimeSource clock,
        LocalInstance server,
        WebQuestions http,
        FeatureHealthChecks healthChecks) {}
