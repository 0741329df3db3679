package io.tamada.cli.setup;

import io.tamada.command.JoinCommandSource;
import io.tamada.config.AgentSettings;
import java.nio.file.Path;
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
}
