package io.tamada.agent;

import io.tamada.agent.run.LogJournal;
import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.loop.DcsOutagePorts;
import io.tamada.core.loop.HaLoop;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.membership.Neighbors;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.port.Fencing;
import io.tamada.core.port.Poolers;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.AgentEvent;
import io.tamada.platform.json.Json;
import io.tamada.postgres.LinuxPostgresControl;
import io.tamada.postgres.files.ClusterRecordFile;
import io.tamada.rest.peer.HttpFailsafePeers;
import io.tamada.rest.peer.HttpPeerProbe;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// Assembles the HA loop from the ports through which it observes and acts.
record LoopParts(
        AgentSettings settings,
        SharedState shared,
        LinuxPostgresControl postgres,
        ClusterRecordFile record,
        Consumer<AgentEvent> events,
        HttpPeerProbe peers,
        Poolers poolers) {

    /// @param identity the ID of this installation, which is stored next to the data directory.
    HaLoop loop(
            ClusterStore store, Fencing fences, String identity, Supplier<Neighbors> neighbors) {
        return new HaLoop(
                new HaLoop.LoopPorts(
                        store,
                        postgres,
                        peers,
                        fences,
                        storeLoss(),
                        shared.serverRequests,
                        poolers,
                        postgres.link(),
                        shared.clock,
                        new LogJournal(overrule(), events, shared.clock),
                        shared.regionInquiry,
                        neighbors),
                () -> profile(identity),
                shared.settings::over,
                bootstrapConfig(),
                shared.deadline,
                shared.snapshots);
    }

    private MemberProfile profile(String identity) {
        return SettingsMapping.profile(shared.settings.get(), identity)
                .withScheduledRestart(shared.restarts.json());
    }

    private DcsOutagePorts storeLoss() {
        return new DcsOutagePorts(
                new HttpFailsafePeers(SettingsMapping.peers(settings), () -> shared.rest().login()),
                shared.failsafeState,
                record,
                LoopParts::clusterConfig);
    }

    /// Returns the command that makes this member the leader without waiting for the other members
    /// or the DCS to catch up.
    private String overrule() {
        return "etcdctl put %sfailover '{\"member\": \"%s\"}'"
                .formatted(
                        new ClusterKeys(settings.namespace(), settings.scope()).prefix(),
                        settings.name());
    }

    private ClusterConfig bootstrapConfig() {
        try {
            String json = Json.MAPPER.writeValueAsString(settings.bootstrap().dynamic());
            return Objects.requireNonNull(clusterConfig(json));
        } catch (JacksonException bug) {
            throw new IllegalStateException("bootstrap.dcs cannot be serialized as JSON", bug);
        }
    }

    /// Decodes without warnings, because any errors were logged when the configuration was first
    /// read.
    private static @Nullable ClusterConfig clusterConfig(String json) {
        return ClusterConfigCodec.decode(Bytes.utf8(json), _ -> {});
    }
}
