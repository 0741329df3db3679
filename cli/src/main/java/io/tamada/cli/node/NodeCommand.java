package io.tamada.cli.node;

import io.tamada.agent.Wiring;
import io.tamada.node.NodeProcess;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs a node with managed etcd in the foreground.
@Command(
        name = "node",
        description = {
            "List, add, remove and repair nodes, or run one in a container.",
            "Without a subcommand, the command runs a node with managed etcd in the foreground."
                    + " The node consists of the agent, its etcd member and node discovery. All settings"
                    + " come from environment variables. POSTGRES_SUPERUSER_PASSWORD and"
                    + " POSTGRES_REPLICATION_PASSWORD are required. APP_NAME names the cluster. Set"
                    + " LOCATIONS, LOCATION_DNS or LOCATION_API_URLS to find the other nodes;"
                    + " otherwise the node queries the public location API of Flux. All variables"
                    + " are described in docs/reference/variables.md."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada node list", "  tamada node remove db2"})
public final class NodeCommand implements Callable<Integer> {

    @Option(
            names = "--client",
            description =
                    "Run no node. Only write a certificate and the configuration file, so that other commands in this container reach the nodes in LOCATIONS. Default: run a node.")
    private boolean client;

    @Override
    public Integer call() throws InterruptedException {
        return client
                ? NodeProcess.configureClient(System.getenv())
                : NodeProcess.run(System.getenv(), Wiring::run);
    }
}
