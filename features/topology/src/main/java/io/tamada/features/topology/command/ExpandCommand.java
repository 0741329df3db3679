package io.tamada.features.topology.command;

import io.tamada.command.AnyCluster;
import io.tamada.command.CommandGroup;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DcsSubcommand;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.HelpGroup;
import io.tamada.command.PoolSizeOptions;
import io.tamada.command.SynchronousValues;
import io.tamada.config.NewCluster;
import io.tamada.features.topology.api.TopologyDocument;
import io.tamada.features.topology.api.TopologyService;
import io.tamada.features.topology.plan.TopologyRequest;
import io.tamada.features.topology.plan.TopologyRequestBuilder;
import io.tamada.platform.settings.SettingType;
import io.tamada.rest.api.RevealsPassword;
import io.tamada.rest.api.Unaudited;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `tamada expand` and its subcommands.
@HelpGroup(CommandGroup.NODES)
@Unaudited
@AnyCluster
@Command(
        name = "expand",
        description = {
            "Add pooling, read replicas or high availability to the cluster.",
            "Writes do not stop. A change that fails is rolled back. Without a subcommand, the command shows the present stage, the addresses for clients, and the possible expansions."
        },
        synopsisSubcommandLabel = "[COMMAND]",
        subcommands = {
            ExpandCommand.ExpandPooling.class,
            ExpandCommand.ExpandReplicas.class,
            ExpandCommand.ExpandHighAvailability.class,
            ExpandCommand.PrintInvitation.class,
            ExpandCommand.RollBackExpansion.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada expand", "  tamada expand ha --dry-run"})
public final class ExpandCommand extends DcsCommand {

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    @Override
    public void run(DcsOptions store) throws CommandException {
        var client = new TopologyClient(store, namedCluster());
        TopologyDocument topology = client.topology();
        print(output.write(topology, TopologyText.topology(topology)));
        if (output.isForPeople() && topology.endpoint() != null) {
            var changes = client.send("GET", "/plans", null, TopologyService.PossibleChanges.class);
            print("\n" + TopologyText.expansions(TopologyClient.value(changes)));
        }
    }

    abstract static class ExpandSubcommand extends ChangeCommand {

        @Option(
                names = {"-h", "--help"},
                usageHelp = true,
                description = "Show this help message and exit.")
        boolean help;
    }

    @Command(
            name = "pooling",
            description = "Run PgBouncer on every node (stage 1).",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada expand pooling", "  tamada expand pooling --max-clients 500"})
    static final class ExpandPooling extends ExpandSubcommand {

        @Option(
                names = "--mode",
                paramLabel = "MODE",
                description =
                        "Pool mode: transaction, session or statement. Default: unchanged (initially transaction).")
        private @Nullable String mode;

        @Mixin private PoolSizeOptions sizes = new PoolSizeOptions();

        @Override
        TopologyRequest request() {
            return TopologyRequestBuilder.builder(TopologyRequest.of(TopologyRequest.POOLING))
                    .poolMode(mode)
                    .defaultPoolSize(sizes.poolSize)
                    .maxClientConnections(sizes.maxClients)
                    .reservePoolSize(sizes.reserve)
                    .build();
        }
    }

    /// A subcommand that can add nodes.
    abstract static class NodeExpansion extends ExpandSubcommand {

        @Option(
                names = "--names",
                paramLabel = "NAME",
                split = ",",
                description =
                        "Names of the new nodes, separated by commas. Default: the next numbers, such as db2 after db1.")
        private @Nullable List<String> names;

        @Option(
                names = "--synchronous",
                paramLabel = "MODE",
                converter = SynchronousValues.class,
                completionCandidates = SynchronousValues.class,
                description =
                        SynchronousValues.HELP
                                + " all: like on, but commits wait for every standby. Default: unchanged.")
        private NewCluster.@Nullable SyncPreset synchronous;

        @Option(names = "--replication", paramLabel = "MODE", hidden = true)
        private @Nullable String replication;

        @Option(
                names = "--load-balancing",
                paramLabel = "METHOD",
                description =
                        "How HAProxy distributes connections over the standbys: source, round-robin or least-connections. Default: unchanged (initially source).")
        private @Nullable String balance;

        @Option(names = "--no-haproxy", description = "Do not start HAProxy. Default: start it.")
        private boolean noHaproxy;

        final TopologyRequest request(String change) throws CommandException {
            if (synchronous != null && replication != null) {
                throw CommandException.usage(
                        "--synchronous: found --replication too, expected only one of them");
            }
            return TopologyRequestBuilder.builder(TopologyRequest.of(change))
                    .names(names == null ? null : names.stream().map(String::strip).toList())
                    .replicationMode(synchronous == null ? replication : synchronous.label())
                    .loadBalancing(balance)
                    .enableHaproxy(noHaproxy ? Boolean.FALSE : null)
                    .build();
        }
    }

    @Command(
            name = "replicas",
            description = {
                "Add read replicas behind HAProxy (stage 2).",
                "The first replicas of a single server do not take over automatically."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada expand replicas 1",
                "  tamada expand replicas 2 --load-balancing least-connections"
            })
    static final class ExpandReplicas extends NodeExpansion {

        @Parameters(
                arity = "0..1",
                paramLabel = "N",
                description =
                        "Number of replicas afterward, from 1 to 5. Default: the present number, and at least 1.")
        private @Nullable Integer count;

        @Override
        TopologyRequest request() throws CommandException {
            return TopologyRequestBuilder.builder(request(TopologyRequest.REPLICAS))
                    .count(count)
                    .build();
        }
    }

    @Command(
            name = "ha",
            description = {
                "Enable high availability (stage 3).",
                "The cluster gets at least three nodes, automatic failover, and HAProxy on every node."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada expand ha --synchronous quorum",
                "  tamada expand ha --witness",
                "  tamada expand ha --failover-time 10s --failback db1"
            })
    static final class ExpandHighAvailability extends NodeExpansion {

        @Option(
                names = "--failover-time",
                paramLabel = "TIME",
                description =
                        "Time after which a failed leader is replaced (ttl), from 3s to 1h. Default: unchanged.")
        private @Nullable String failoverTime;

        @Option(
                names = "--maximum-lag",
                paramLabel = "SIZE",
                description =
                        "Lag up to which a standby may be promoted, such as 0, 10MB or unlimited. Default: unchanged (initially 1MB).")
        private @Nullable String maximumLag;

        @Option(
                names = "--failback",
                paramLabel = "NODE|off",
                description =
                        "Node to which the leader switches over automatically when that node is healthy. Default: unchanged (initially off).")
        private @Nullable String failback;

        @Option(
                names = "--witness",
                description =
                        "Make the third node a witness, which runs no PostgreSQL and needs only a small machine. Default: make it a standby.")
        private boolean witness;

        @Override
        TopologyRequest request() throws CommandException {
            Long seconds = seconds("--failover-time", failoverTime);
            boolean isOff = "off".equalsIgnoreCase(failback);
            return TopologyRequestBuilder.builder(request(TopologyRequest.HA))
                    .failoverSeconds(
                            seconds == null ? null : Math.clamp(seconds, 0, Integer.MAX_VALUE))
                    .maximumLagOnFailover(maximumLag == null ? null : bytes(maximumLag))
                    .autoFailback(failback == null ? null : !isOff)
                    .preferredNode(isOff ? null : failback)
                    .witness(witness ? Boolean.TRUE : null)
                    .build();
        }

        private static long bytes(String text) throws CommandException {
            Long bytes =
                    text.equalsIgnoreCase("unlimited")
                            ? Long.valueOf(-1)
                            : new SettingType.SizeType(true).parse(text);
            if (bytes == null) {
                throw CommandException.usage(
                        "--maximum-lag: found '%s', expected a size such as 10MB, or unlimited"
                                .formatted(text));
            }
            return bytes;
        }
    }

    @RevealsPassword
    @AnyCluster
    @Command(
            name = "join-command",
            description = {
                "Print the command that starts the node for which an expansion is waiting.",
                "The command contains a token that works once. If the token has been used, a new one is issued."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada expand join-command"})
    static final class PrintInvitation extends DcsSubcommand {

        @Override
        public void run(DcsOptions store) throws CommandException {
            print(new TopologyClient(store, namedCluster()).invitation().command() + "\n");
        }
    }

    @Command(
            name = "rollback",
            description = {
                "Reverse the latest expansion, within 30 minutes after it has succeeded.",
                "The settings are restored, and the new nodes leave the cluster. No data is deleted."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada expand rollback --dry-run"})
    static final class RollBackExpansion extends ExpandSubcommand {

        @Override
        TopologyRequest request() {
            return TopologyRequest.of(TopologyRequest.ROLLBACK);
        }
    }
}
