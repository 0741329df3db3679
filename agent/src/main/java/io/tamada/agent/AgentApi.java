package io.tamada.agent;

import io.tamada.agent.feature.FeatureHost;
import io.tamada.agent.run.ServerConfigCheck;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.codec.Secrets;
import io.tamada.features.api.AgentEvent;
import io.tamada.features.api.ClusterEventRecorder;
import io.tamada.features.api.RunningFeatures;
import io.tamada.node.NodeServices;
import io.tamada.platform.http.WebRequests;
import io.tamada.platform.log.AgentLog;
import io.tamada.postgres.LinuxPostgresControl;
import io.tamada.postgres.config.RestartCheck;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.AgentFacts;
import io.tamada.rest.RestServer;
import io.tamada.rest.api.AccessAuthority;
import io.tamada.rest.api.AccessPort;
import io.tamada.rest.control.ControlPorts;
import io.tamada.rest.control.DashboardRequests;
import io.tamada.rest.control.PlannedStopReport;
import io.tamada.rest.control.TrialStartCheck;
import io.tamada.rest.http.FailsafeApi;
import io.tamada.rest.http.ReadApi;
import io.tamada.rest.peer.HttpPeerProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Assembles the agent's REST API.
final class AgentApi {

    private static final int INSPECTED_LINES = 50;

    private AgentApi() {}

    /// @param control the DCS access through which operators' requests are written.
    /// @param reload reloads the configuration.
    /// @param node null unless the agent runs a node with managed etcd.
    static RestServer server(
            SharedState shared,
            LinuxPostgresControl postgres,
            FeatureHost features,
            PlannedStopReport stopReport,
            ControlStore control,
            Runnable reload,
            @Nullable NodeServices node) {
        ReadApi reads =
                new ReadApi(
                        shared.rest(),
                        shared.snapshots,
                        shared.probe,
                        shared.deadline,
                        shared.clock,
                        facts(shared, features));
        RestServer server =
                new RestServer(
                        shared::rest,
                        reads,
                        new FailsafeApi(
                                shared::rest,
                                shared.failsafeState,
                                shared.probe,
                                shared.clock,
                                shared.waker::wake),
                        new ControlPorts(
                                shared::rest,
                                shared.snapshots,
                                control,
                                new HttpPeerProbe(SettingsMapping.peers(shared.settings.get())),
                                shared.serverRequests,
                                new ServerConfigCheck(shared.settings, postgres),
                                new TrialStartCheck(() -> trialStart(postgres.restartCheck())),
                                shared.clock,
                                shared.waker::wake,
                                reload,
                                shared.restarts,
                                new DashboardRequests(
                                        shared.snapshots,
                                        new WebRequests(
                                                SettingsMapping.peers(shared.settings.get())),
                                        () -> inspect(postgres)),
                                stopReport,
                                author -> features.publish(new AgentEvent.CommandReceived(author)),
                                (author, text) ->
                                        recordForcedFailover(features, text, author.by())));
        server.provide(features);
        server.provide(access(shared, features));
        if (node != null) {
            reads.ofNode(node::membership);
            server.provide(node.handshakes());
        }
        return server;
    }

    private static TrialStartCheck.TrialStartResult trialStart(RestartCheck check)
            throws IOException, InterruptedException {
        List<String> problems = check.whyNoStart();
        // A problem may also prevent the check of the parameters.
        List<String> ignored = problems.isEmpty() ? check.ignored() : List.of();
        return new TrialStartCheck.TrialStartResult(problems, ignored, null);
    }

    static AccessPort access(SharedState shared, RunningFeatures features) {
        Path marker =
                InstanceSettings.stateDirectoryOf(
                                shared.settings.get().postgresql().dataDirectory())
                        .resolve(AccessAuthority.LOGIN_MARKER);
        return new AccessPort(
                () -> features.find(AccessAuthority.class), () -> Files.exists(marker));
    }

    private static AgentFacts facts(SharedState shared, FeatureHost features) {
        AgentLog log = AgentLog.installed();
        return new AgentFacts(
                shared::storeLastSeenEpochSeconds,
                () -> log == null ? 0 : log.queueSize(),
                () -> log == null ? 0 : log.recordsLost(),
                shared.monitoring,
                features::metrics,
                shared.featureHealth);
    }

    private static String inspect(LinuxPostgresControl postgres) {
        ObjectNode all = postgres.inspection().read();
        ArrayNode lines = all.putArray("agent_log");
        AgentLog log = AgentLog.installed();
        if (log != null) {
            List<AgentLog.RecentLine> recent = log.recentLines();
            recent.stream()
                    .skip(Math.max(0, recent.size() - INSPECTED_LINES))
                    .forEach(line -> lines.add(line.text()));
        }
        return Secrets.hidden(all).toString();
    }

    private static void recordForcedFailover(FeatureHost features, String text, String actor) {
        ClusterEventRecorder recorder = features.find(ClusterEventRecorder.class);
        if (recorder != null) {
            recorder.record(EventKind.PROMOTION_FORCED, "", text, actor);
        }
    }
}
