package io.tamada.cli.node;

import io.tamada.agent.Wiring;
import io.tamada.node.NodeProcess;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// Runs a whole node in the foreground.
@Command(
        name = "node",
        description =
                "Run a whole node in the foreground, as a container does: the agent, its etcd member,"
                        + " and the search for the other nodes. Settings come from environment"
                        + " variables.",
        footer = {
            "",
            "Example: APP_NAME=my-postgres POSTGRES_SUPERUSER_PASSWORD_FILE=/run/secrets/a \\",
            "  POSTGRES_REPLICATION_PASSWORD_FILE=/run/secrets/b tamada node",
            "All variables: docs/how-to/containers.md"
        })
public final class NodeCommand implements Callable<Integer> {

    @Override
    public Integer call() {
        return NodeProcess.run(System.getenv(), Wiring::run);
    }
}
