package io.tamada.cli.setup;

import io.tamada.command.JoinCommandSource;
import io.tamada.config.AgentSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Gives the agent the parts of the line that `tamada node join-command` prints.
public final class SetupJoinSource implements JoinCommandSource {

    @Override
    public @Nullable JoinDetails describe(AgentSettings settings, Path configFile) {
        if (!JoinLine.existsFor(settings)) {
            return null;
        }
        var line = new JoinLine(settings, NodeService.of(configFile), /* showsPasswords= */ true);
        return new JoinDetails(line.command(), line.variables());
    }

    @Override
    public @Nullable JoinDetails describeRegion(
            AgentSettings settings, Path configFile, String region) {
        if (!JoinLine.existsFor(settings)) {
            return null;
        }
        var line = new JoinLine(settings, NodeService.of(configFile), /* showsPasswords= */ true);
        Map<String, String> variables = new HashMap<>(line.variables());
        // The new region has an etcd of its own.
        variables.keySet().removeIf(name -> name.startsWith("PATRONI_ETCD3_"));
        return new JoinDetails(line.commandForRegion(region), variables);
    }
}
