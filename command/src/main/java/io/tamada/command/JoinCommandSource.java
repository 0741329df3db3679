package io.tamada.command;

import io.tamada.config.AgentSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/// Describes how a machine joins a cluster. The module that contains `tamada setup` implements this
/// interface, and a feature finds it with the service loader.
public interface JoinCommandSource {

    /// @param command a command line of `tamada setup`, which contains no secret.
    /// @param variables the environment variables that the command needs, which are secret.
    record JoinDetails(String command, Map<String, String> variables) {

        @Override
        public String toString() {
            return command;
        }
    }

    /// Returns null if `tamada setup` has not written this node's file.
    @Nullable JoinDetails describe(AgentSettings settings, Path configFile);

    /// Like [#describe], for the first node of a standby region with this name.
    @Nullable JoinDetails describeRegion(AgentSettings settings, Path configFile, String region);

    static JoinCommandSource installed() {
        return ServiceLoader.load(JoinCommandSource.class).findFirst().orElseThrow();
    }
}
