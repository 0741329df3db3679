package io.tamada.features.clusters;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DedicatedFiles;
import io.tamada.command.MemberApi;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.Member;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/// Sends requests to the members of one cluster, with the credentials of its node on this machine.
record NodeAccess(AgentSettings agent, MemberApi api) {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    static NodeAccess of(Path configFile) throws IOException {
        // The environment belongs to the host's agent, and must not override another node's file.
        Map<String, String> environment =
                DedicatedFiles.isMarked(configFile) ? Map.of() : System.getenv();
        if (SettingsReader.read(configFile, environment)
                        instanceof SettingsResult.Loaded(var agent, _)
                && DcsSettings.read(configFile, null, environment)
                        instanceof DcsSettings.DcsSettingsResult.Loaded(var settings)) {
            try {
                return new NodeAccess(agent, new MemberApi(settings, TIMEOUT));
            } catch (CommandException _) {
                throw new IOException(
                        "The node of %s on %s has not started yet."
                                .formatted(agent.scope(), agent.name()));
            }
        }
        throw new IOException(configFile + " is not valid. Run tamada validate-config for it.");
    }

    /// Returns a document of the local node.
    ObjectNode get(String path) throws IOException {
        Member member = MemberApi.of(agent);
        MemberApi.MemberApiResponse response = api.get(member, path);
        ObjectNode json = response.json();
        if (response.isSuccess() && json != null) {
            return json;
        }
        throw new IOException(
                "The node of %s on %s is not ready: %s"
                        .formatted(
                                agent.scope(),
                                member.name(),
                                response.status() == 0
                                        ? response.text()
                                        : json != null && json.has("detail")
                                                ? json.path("detail").asText()
                                                : "HTTP status " + response.status()));
    }

    ClusterConfig config() throws IOException {
        ClusterConfig config =
                ClusterConfigCodec.decode(Bytes.utf8(get("/config").toString()), _ -> {});
        if (config == null) {
            throw new IOException(
                    "The cluster %s has no dynamic configuration yet.".formatted(agent.scope()));
        }
        return config;
    }
}
