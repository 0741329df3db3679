package io.tamada.features.clusters.command;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.CommandGroup;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DcsSubcommand;
import io.tamada.command.DedicatedFiles;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.ExitCodes;
import io.tamada.command.HelpGroup;
import io.tamada.command.MemberApi;
import io.tamada.command.RemoteCluster;
import io.tamada.command.SynchronousValues;
import io.tamada.config.AgentSettings;
import io.tamada.config.NewCluster;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.lifecycle.ClusterRequest;
import io.tamada.features.clusters.lifecycle.CreateClusterOperation;
import io.tamada.features.clusters.lifecycle.CreationKind;
import io.tamada.features.clusters.lifecycle.DestroyClusterOperation;
import io.tamada.features.clusters.lifecycle.RemovalStep;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.rest.api.Problem;
import io.tamada.rest.api.Unaudited;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The command `tamada cluster` and its subcommands.
@HelpGroup(CommandGroup.NODES)
@Unaudited
@Command(
        name = "cluster",
        description = {
            "Inspect, pause and manage this cluster, and create others on its machines.",
            "Without a subcommand, it lists the clusters."
        },
        subcommands = {
            ClusterCommand.CreateCluster.class,
            CopyCommands.ForkCluster.class,
            CopyCommands.FollowCluster.class,
            CopyCommands.UnfollowCluster.class,
            ClusterCommand.ListClusters.class,
            ClusterCommand.ShowCluster.class,
            ClusterCommand.DestroyCluster.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada cluster create shop", "  tamada cluster list"})
public final class ClusterCommand extends DcsCommand {

    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);
    private static final String NAME_HELP = "Name of the cluster.";

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    @Override
    public void run(DcsOptions options) throws CommandException {
        var listing = get(options, ClusterInfo.PATH, ClusterInfo.ClusterListing.class);
        print(output.write(listing, ClusterText.list(listing)));
    }

    /// Asks the agent of this machine.
    private static <T> T get(DcsOptions options, String path, Class<T> type)
            throws CommandException {
        if (options.isRemote()) {
            return RemoteCluster.send(options.settings(), "GET", path, null, type);
        }
        Member local = MemberApi.of(options.requireAgent());
        return switch (new ApiClient(new MemberApi(options.settings(), REQUEST_TIMEOUT))
                .get(local, path, type)) {
            case ApiResult.Succeeded(T value) -> value;
            case ApiResult.Rejected(Problem problem) ->
                    throw new CommandException(
                            problem.code().equals("cluster_not_found")
                                    ? ExitCodes.BAD_CONFIGURATION
                                    : 1,
                            problem.detail());
            case ApiResult.Unanswered(String reason, _) ->
                    throw new CommandException(
                            1,
                            "The agent of this machine has not answered: %s. Run tamada why."
                                    .formatted(reason));
        };
    }

    static ClusterInfo info(DcsOptions options, String name) throws CommandException {
        String problem = ClusterRequest.nameProblem(name);
        // The name of the host cluster follows other rules.
        if (problem != null && !name.equals(options.settings().scope())) {
            throw CommandException.usage(problem);
        }
        return get(options, ClusterInfo.PATH + "/" + name, ClusterInfo.class);
    }

    /// The options that all subcommands have.
    abstract static class ClusterSubcommand extends DcsSubcommand {

        @Mixin DocumentFormatOption output = new DocumentFormatOption();

        @Override
        protected boolean acceptsClusterOption() {
            return false;
        }

        OperationClient operations(DcsOptions options) throws CommandException {
            return new OperationClient(options.settings(), null, output.progress(this));
        }

        /// Runs the operation, and shows its progress unless the output is for a program.
        void operate(
                DcsOptions options,
                String kind,
                Object request,
                PlanResult plan,
                NoWaitOption noWait)
                throws CommandException {
            try (var client = operations(options)) {
                String id = client.run(kind, request, plan, noWait);
                if (id != null && !noWait.waits()) {
                    print(output.write(client.document(id), ""));
                }
            }
        }
    }

    /// A subcommand that creates a cluster.
    abstract static class CreatingSubcommand extends ClusterSubcommand {

        @Option(
                names = "--plan",
                paramLabel = "PLAN",
                description =
                        "Limits for memory and CPU: small, medium, large, or a plan from tamada.clusters.plans. Default: small.")
        private @Nullable String plan;

        @Option(
                names = "--nodes",
                paramLabel = "COUNT",
                description = "Number of machines that get a node. Default: all, but at most 3.")
        private @Nullable Integer nodes;

        @Option(
                names = "--synchronous",
                paramLabel = "MODE",
                converter = SynchronousValues.NewClusterValues.class,
                completionCandidates = SynchronousValues.NewClusterValues.class,
                description = SynchronousValues.HELP + " Default: quorum.")
        private NewCluster.@Nullable SyncPreset synchronous;

        @Mixin private DryRunOption dryRun = new DryRunOption();

        @Mixin private NoWaitOption noWait = new NoWaitOption();

        ClusterRequest request(
                String name,
                @Nullable Integer version,
                @Nullable String source,
                @Nullable String at) {
            String mode = synchronous == null ? null : synchronous.label();
            return new ClusterRequest(name, version, plan, nodes, mode, source, at, null);
        }

        /// @param advice what the user can do next.
        void create(DcsOptions options, CreationKind kind, ClusterRequest request, String advice)
                throws CommandException {
            String name = String.valueOf(request.name());
            AgentSettings agent = options.requireAgent();
            Path file = options.place();
            if (agent.tamada().node() == null || file == null || DedicatedFiles.isMarked(file)) {
                throw new CommandException(1, HostMachine.NOT_A_HOST);
            }
            if (name.equals(agent.scope())
                    || (DedicatedFiles.isName(name)
                            && new DedicatedFiles(file, agent.postgresql().dataDirectory(), name)
                                            .config()
                                    != null)) {
                throw CommandException.usage(
                        "name: found '%s', which already exists, expected a new name"
                                .formatted(name));
            }
            String source = request.source();
            if (source != null) {
                // An unknown source is refused before an operation is started.
                var _ = info(options, source);
            }
            ClusterView view = DcsOptions.read(options.settings(), agent.scope()).view();
            PlanResult planned =
                    CreateClusterOperation.plan(kind, request, view, agent.scope().equals(source));
            if (dryRun.shows(this, output, planned, () -> operations(options))) {
                return;
            }
            operate(options, kind.operation, request, planned, noWait);
            if (noWait.waits()) {
                ClusterInfo info = info(options, name);
                print(output.write(info, "\n%s\n%s\n".formatted(ClusterText.info(info), advice)));
            }
        }
    }

    @Command(
            name = "create",
            description = {
                "Create a dedicated cluster on the machines of this cluster.",
                "The command returns when the new cluster is writable and its standbys are streaming."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada cluster create shop",
                "  tamada cluster create reports --version 17 --plan medium --nodes 1"
            })
    static final class CreateCluster extends CreatingSubcommand {

        @Parameters(paramLabel = "NAME", description = NAME_HELP)
        private String name = "";

        @Option(
                names = "--version",
                paramLabel = "MAJOR",
                description =
                        "Major version of PostgreSQL, which must be installed on the machines. Default: that of this cluster.")
        private @Nullable Integer version;

        @Override
        public void run(DcsOptions options) throws CommandException {
            create(
                    options,
                    CreationKind.CREATE,
                    request(name, version, null, null),
                    "To give an application a database, run: tamada db create DATABASE --cluster "
                            + name);
        }
    }

    @Unaudited
    @Command(
            name = "list",
            description = "List this cluster and its dedicated clusters.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada cluster list", "  tamada cluster list --format json"})
    static final class ListClusters extends ClusterSubcommand {

        @Override
        public void run(DcsOptions options) throws CommandException {
            var listing = get(options, ClusterInfo.PATH, ClusterInfo.ClusterListing.class);
            print(output.write(listing, ClusterText.list(listing)));
        }
    }

    @Unaudited
    @Command(
            name = "info",
            description =
                    "Show the members, the replication mode, the backups and the databases of a cluster.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada cluster info shop"})
    static final class ShowCluster extends ClusterSubcommand {

        @Parameters(paramLabel = "NAME", description = NAME_HELP)
        private String name = "";

        @Override
        public void run(DcsOptions options) throws CommandException {
            ClusterInfo info = info(options, name);
            print(output.write(info, ClusterText.info(info)));
        }
    }

    @Command(
            name = "destroy",
            description = {
                "Take a final backup of a dedicated cluster, and delete the cluster from all machines.",
                "Its backups are kept for 30 days."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada cluster destroy shop",
                "  tamada cluster destroy shop --confirm shop --no-backup"
            })
    static final class DestroyCluster extends ClusterSubcommand {

        @Parameters(paramLabel = "NAME", description = NAME_HELP)
        private String name = "";

        @Option(
                names = "--confirm",
                paramLabel = "NAME",
                description = "The name of the cluster again. Default: prompt for it.")
        private @Nullable String confirmation;

        @Option(
                names = "--no-backup",
                description =
                        "Do not take a final backup. Default: refuse to destroy a cluster that cannot be backed up.")
        private boolean noBackup;

        @Mixin private DryRunOption dryRun = new DryRunOption();

        @Mixin private NoWaitOption noWait = new NoWaitOption();

        @Override
        public void run(DcsOptions options) throws CommandException {
            ClusterInfo info = info(options, name);
            if (info.plan() == null) {
                throw CommandException.usage(
                        "name: found the host cluster, expected a dedicated cluster");
            }
            String obstacle = RemovalStep.obstacle(name, info.followers());
            if (obstacle != null) {
                throw new CommandException(1, obstacle);
            }
            var request = new DestroyClusterOperation.DestroyRequest(name, noBackup);
            PlanResult plan = DestroyClusterOperation.plan(request);
            String typed = confirmation;
            if (typed == null && !dryRun.isGiven()) {
                output.progress(this)
                        .accept(
                                ClusterText.info(info)
                                        + "To keep the CA and the passwords for a later restore, first save the output of: tamada -c %s rotate show secret\n"
                                                .formatted(name));
                typed =
                        dialogue()
                                .prompt(
                                        "This deletes all data of the cluster. To continue, type its name",
                                        null);
            }
            if (typed != null && !typed.strip().equals(name)) {
                throw CommandException.usage(
                        "confirmation: found other text, expected the name of the cluster, %s. Nothing was changed."
                                .formatted(name));
            } else if (dryRun.shows(this, output, plan, () -> operations(options))) {
                return;
            }
            operate(options, DestroyClusterOperation.KIND, request, plan, noWait);
            if (noWait.waits() && !output.isForPeople()) {
                print(
                        output.write(
                                get(options, ClusterInfo.PATH, ClusterInfo.ClusterListing.class),
                                ""));
            }
        }
    }
}
