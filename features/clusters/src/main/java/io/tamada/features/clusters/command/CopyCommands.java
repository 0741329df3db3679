package io.tamada.features.clusters.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.ReadableUnits;
import io.tamada.command.YesOption;
import io.tamada.core.failover.PromotionVerdict;
import io.tamada.features.backup.shared.RestoreTargetSyntax;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.lifecycle.ClusterRequest;
import io.tamada.features.clusters.lifecycle.CreationKind;
import io.tamada.features.clusters.lifecycle.FollowerLag;
import io.tamada.features.clusters.lifecycle.UnfollowOperation;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.rest.api.ProblemException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The subcommands of `tamada cluster` for forks and followers.
final class CopyCommands {

    private static final String SOURCE_HELP =
            "Name of the cluster to copy: the host cluster or a dedicated cluster.";
    private static final String NAME_HELP = "Name of the new cluster.";

    private CopyCommands() {}

    @Command(
            name = "fork",
            description = {
                "Create an independent, writable copy of a cluster.",
                "The fork has its own secret, passwords and backups. Its subscriptions are disabled, and no application is attached to it."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada cluster fork main staging --nodes 1",
                "  tamada cluster fork shop before-import --at 2027-01-31T14:30"
            })
    static final class ForkCluster extends ClusterCommand.CreatingSubcommand {

        @Parameters(index = "0", paramLabel = "SOURCE", description = SOURCE_HELP)
        private String source = "";

        @Parameters(index = "1", paramLabel = "NAME", description = NAME_HELP)
        private String name = "";

        @Option(
                names = "--at",
                paramLabel = "TARGET",
                description =
                        "State to restore from the backups of the source: a time such as \"2027-01-31 14:30\" (local, unless it has an offset), \"30m ago\", an LSN, the label of a backup, or latest. Default: copy the running source.")
        private @Nullable String at;

        @Override
        public void run(DcsOptions options) throws CommandException {
            String target = at == null ? null : RestoreTargetSyntax.installed().resolveTarget(at);
            if (at != null && target == null) {
                throw CommandException.usage(
                        "--at: found %s, expected %s"
                                .formatted(
                                        ClusterRequest.quoted(at),
                                        RestoreTargetSyntax.installed().expectedTarget()));
            }
            create(
                    options,
                    CreationKind.FORK,
                    request(name, null, source, target),
                    "To get the new URL of a database, run: tamada db url DATABASE --cluster "
                            + name);
        }
    }

    @Command(
            name = "follow",
            description = {
                "Create a read-only cluster that streams from another one.",
                "The follower has the CA and the passwords of its source, and follows it through failovers."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada cluster follow main reports --nodes 1"})
    static final class FollowCluster extends ClusterCommand.CreatingSubcommand {

        @Parameters(index = "0", paramLabel = "SOURCE", description = SOURCE_HELP)
        private String source = "";

        @Parameters(index = "1", paramLabel = "NAME", description = NAME_HELP)
        private String name = "";

        @Override
        public void run(DcsOptions options) throws CommandException {
            create(
                    options,
                    CreationKind.FOLLOW,
                    request(name, null, source, null),
                    "To get the read-only URL of a database, run: tamada db url DATABASE --cluster "
                            + name);
        }
    }

    @Command(
            name = "unfollow",
            description = {
                "Make a follower an independent, writable cluster. This cannot be undone.",
                "The follower first catches up with a reachable source. It then gets its own passwords and backups, its subscriptions are disabled, and its slot on the source is removed."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada cluster unfollow reports"})
    static final class UnfollowCluster extends ClusterCommand.ClusterSubcommand {

        @Parameters(paramLabel = "NAME", description = "Name of the follower.")
        private String name = "";

        @Mixin private NoWaitOption noWait = new NoWaitOption();

        @Mixin private DryRunOption dryRun = new DryRunOption();

        @Mixin private YesOption yes = new YesOption();

        @Override
        public void run(DcsOptions options) throws CommandException {
            ClusterInfo follower = ClusterCommand.info(options, name);
            ClusterInfo.ClusterSourceInfo source = follower.source();
            if (source == null) {
                throw CommandException.usage(
                        "name: found '%s', which follows no cluster, expected a follower"
                                .formatted(name));
            }
            FollowerLag lag =
                    FollowerLag.of(source.name(), sourceInfo(options, source.name()), follower);
            PromotionVerdict verdict = lag.expectedVerdict();
            var request =
                    new UnfollowOperation.UnfollowRequest(
                            name,
                            FollowerLag.waitsForWal(follower)
                                    ? Boolean.valueOf(FollowerLag.losesCommits(verdict))
                                    : null);
            List<String> warnings = new ArrayList<>(List.of(verdict.warning()));
            Long lagBytes = source.lagBytes();
            if (lag.streaming() && lagBytes != null && lagBytes > 0) {
                warnings.add(
                        "The follower has a lag of %s, and is promoted after it has caught up."
                                .formatted(ReadableUnits.bytes(lagBytes)));
            }
            PlanResult plan = UnfollowOperation.plan(request, warnings);
            if (dryRun.shows(this, output, plan, () -> operations(options))) {
                return;
            }
            warnings.forEach(this::warn);
            yes.requireOnTerminal(
                    this,
                    "Make %s independent of its source? This cannot be undone.".formatted(name));
            operate(options, UnfollowOperation.KIND, request, plan, noWait);
            if (noWait.waits() && !output.isForPeople()) {
                print(output.write(ClusterCommand.info(options, name), ""));
            }
        }

        /// A source that cannot be described is treated like one that is down.
        private static @Nullable ClusterInfo sourceInfo(DcsOptions options, String source) {
            try {
                return ClusterCommand.info(options, source);
            } catch (CommandException | ProblemException _) {
                return null;
            }
        }
    }
}
