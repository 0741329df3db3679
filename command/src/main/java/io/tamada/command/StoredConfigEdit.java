package io.tamada.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.port.ControlStore;
import io.tamada.rest.control.JsonBody;
import java.time.Duration;
import java.util.function.Consumer;
import tools.jackson.databind.node.ObjectNode;

/// Changes the dynamic configuration directly in etcd, for commands that cannot ask an agent.
public final class StoredConfigEdit {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private StoredConfigEdit() {}

    /// The write is refused if the configuration has changed since `cluster` was read.
    ///
    /// @param command the name under which the history records the change.
    public static ClusterStore.WriteResult apply(
            DcsSettings store,
            String scope,
            DcsOptions.Cluster cluster,
            String command,
            Consumer<ObjectNode> edit)
            throws CommandException {
        ControlStore.StoredConfig stored = cluster.seen().config();
        ObjectNode config = stored == null ? null : JsonBody.parse(stored.json());
        if (stored == null || config == null) {
            throw new CommandException(
                    1, "etcd has no dynamic configuration for the cluster " + scope);
        }
        edit.accept(config);
        String changed = JsonBody.write(config);
        var author =
                new ConfigChange.Author(
                        OperatorIdentity.name(), command, System.currentTimeMillis());
        return DcsOptions.query(
                store,
                scope,
                control -> control.replaceConfig(changed, stored.revision(), author, TIMEOUT));
    }
}
