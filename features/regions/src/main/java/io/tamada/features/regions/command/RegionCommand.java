package io.tamada.features.regions.command;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DcsSubcommand;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.GroupedAs;
import io.tamada.command.WatchOptions;
import io.tamada.command.YesOption;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.link.RegionRole;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.regions.change.PromoteOperation;
import io.tamada.features.regions.change.SwitchOperation;
import io.tamada.features.regions.link.RegionInvitations;
import io.tamada.features.regions.link.RegionStatus;
import io.tamada.features.regions.link.RegionText;
import io.tamada.platform.runtime.Deadline;
import io.tamada.rest.api.RevealsPassword;
import io.tamada.rest.api.Unaudited;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The command `tamada cluster region` and its subcommands.
@GroupedAs(parent = "cluster", name = "region")
@Unaudited
@Command(
        name = "region",
        description = {
            "Keep a standby cluster in a second region, and move the primary between the regions.",
            "Without a subcommand, it shows the state of both regions."
        },
        subcommands = {
            RegionCommand.AddRegion.class,
            RegionCommand.SwitchRegion.class,
            RegionCommand.PromoteRegion.class,
            RegionCommand.FollowRegion.class,
            RegionCommand.RemoveRegion.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada cluster region", "  tamada cluster region add west"})
public final class RegionCommand extends DcsCommand {

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    @Override
    public void run(DcsOptions store) throws CommandException {
        RegionStatus status = new RegionClient(store.settings()).status();
        var diagnosis = new Diagnosis();
        status.diagnose(diagnosis);
        print(
                output.write(
                        status,
                        status.knownRole() == null
                                ? "The cluster is not linked with another region. To add one, run: tamada cluster region add NAME\n"
                                : diagnosis.text()));
    }

    /// Shows, confirms and runs an operation that makes this region the primary one.
    abstract static class RoleChange extends DcsSubcommand {

        @Mixin private YesOption yes = new YesOption();
        @Mixin private DryRunOption dryRun = new DryRunOption();
        @Mixin private NoWaitOption noWait = new NoWaitOption();

        void run(DcsSettings settings, String kind, PlanResult plan, String question)
                throws CommandException {
            DryRunOption.ClientOpener cluster =
                    () -> new OperationClient(settings, null, this::print);
            if (dryRun.shows(this, plan, cluster)) {
                return;
            }
            try (var client = cluster.connect()) {
                var _ = client.present(plan);
                yes.require(this, question);
                client.run(kind, Map.of(), plan, noWait);
            }
        }
    }

    @RevealsPassword
    @Command(
            name = "add",
            description = {
                "Print the command that creates a standby region on a new machine.",
                "The command contains a token that can be used once within 30 minutes."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada cluster region add west --local-name east"})
    static final class AddRegion extends DcsSubcommand {

        @Parameters(paramLabel = "NAME", description = "Name of the new region.")
        private String name = "";

        @Option(
                names = "--local-name",
                paramLabel = "NAME",
                description = "Name of this region. Default: origin.")
        private @Nullable String localName;

        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Override
        public void run(DcsOptions store) throws CommandException {
            var invitation =
                    new RegionClient(store.settings())
                            .send(
                                    "POST",
                                    RegionInvitations.PATH,
                                    new RegionInvitations.InvitationRequest(name, localName),
                                    RegionInvitations.RegionInvitation.class);
            print(
                    output.write(
                            invitation,
                            "Run this command as root on the first machine of the region %s. It can be used once, until %s.\n  %s\n"
                                    .formatted(
                                            invitation.name(),
                                            invitation.expiresAt(),
                                            invitation.command())));
        }
    }

    @Command(
            name = "switch",
            description = {
                "Make this standby region the primary one, without losing a commit.",
                "The other region stops accepting writes, and then follows this one. Clients cannot write for a few seconds."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada cluster region switch"})
    static final class SwitchRegion extends RoleChange {

        @Override
        public void run(DcsOptions store) throws CommandException {
            var region = new RegionClient(store.settings());
            PlanResult plan = SwitchOperation.plan(region.view());
            String problem = plan instanceof PlanResult.Planned ? region.status().problem() : null;
            if (problem != null) {
                throw new CommandException(
                        1,
                        problem
                                + "\nA switch needs both regions. If the other one is lost, run tamada cluster region promote.");
            }
            run(
                    store.settings(),
                    SwitchOperation.KIND,
                    plan,
                    "All sessions of the other region's primary will be closed. Switch to this region?");
        }
    }

    @Command(
            name = "promote",
            description = {
                "Make this region the primary one after the other region is lost.",
                "Commits that have not reached this region are lost. The command first says how much that can be."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada cluster region promote --dry-run",
                "  tamada cluster region promote"
            })
    static final class PromoteRegion extends RoleChange {

        @Override
        public void run(DcsOptions store) throws CommandException {
            var region = new RegionClient(store.settings());
            PlanResult plan = PromoteOperation.plan(region.view());
            if (plan instanceof PlanResult.Planned) {
                RegionStatus status = region.confirmedStatus();
                plan = PromoteOperation.plan(region.view(), status, Instant.now());
            }
            run(
                    store.settings(),
                    PromoteOperation.KIND,
                    plan,
                    "Promote this region, and accept that loss?");
        }
    }

    @Command(
            name = "follow",
            description = {
                "Make this former primary region follow the region that was promoted by force.",
                "The servers are rewound, which discards the commits that only this region has."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada cluster region follow"})
    static final class FollowRegion extends DcsSubcommand {

        private static final Duration TIMEOUT = Duration.ofMinutes(10);

        @Mixin private YesOption yes = new YesOption();

        @Override
        public void run(DcsOptions store) throws CommandException {
            var region = new RegionClient(store.settings());
            RegionStatus status = region.linkedStatus();
            if (RegionStatus.UNLINKED.equals(status.otherRole())) {
                throw new CommandException(
                        1,
                        "The region %s has removed the link, so this region cannot follow it, and keeps its data. Run tamada cluster region."
                                .formatted(status.other()));
            } else if (status.knownRole() == RegionRole.SUPERSEDED) {
                yes.require(
                        this,
                        "The commits that %s lacks will be discarded from all servers of this region. Follow %<s?"
                                .formatted(status.other()));
            }
            var _ =
                    region.send(
                            "POST", RegionStatus.PATH + "/follow", Map.of(), RegionStatus.class);
            printLine(
                    "Waiting until all members stream. They continue if you interrupt this command.");
            Deadline deadline = Deadline.after(TIMEOUT);
            do {
                ClusterView view = region.view();
                Member leader = view.leaderMember();
                if (leader != null
                        && view.memberNames(it ->
                                        !it.tags().noStream()
                                                && !(it.isStreaming()
                                                        && Objects.equals(
                                                                it.timeline(), leader.timeline())))
                                .isEmpty()
                        && region.status().streaming()) {
                    printLine(RegionText.role(RegionRole.STANDBY, status.name(), status.other()));
                    return;
                }
            } while (!deadline.hasPassed() && WatchOptions.slept(1));
            throw new CommandException(
                    1,
                    "Not all members stream after %d minutes, and their agents keep trying. Run tamada why."
                            .formatted(TIMEOUT.toMinutes()));
        }
    }

    @Command(
            name = "remove",
            description = {
                "End the link with the other region, on this side.",
                "A primary region stops keeping WAL for the other one, and still supersedes it if it returns as a former primary. A standby region stays read-only until tamada cluster promote makes it an independent cluster."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada cluster region remove"})
    static final class RemoveRegion extends DcsSubcommand {

        @Mixin private YesOption yes = new YesOption();

        @Override
        public void run(DcsOptions store) throws CommandException {
            var region = new RegionClient(store.settings());
            RegionStatus status = region.linkedStatus();
            yes.require(
                    this,
                    "The replication ends permanently. Remove the link with %s?"
                            .formatted(status.other()));
            var _ = region.send("DELETE", RegionStatus.PATH, null, RegionStatus.class);
            printLine(
                    "The cluster is no longer linked with the region %s. %s"
                            .formatted(
                                    status.other(),
                                    status.knownRole() == RegionRole.PRIMARY
                                            ? "The machines of that region keep the data and the cluster secret until you remove them."
                                            : "It stays read-only until you run tamada cluster promote, which does not stop that region. Also run tamada cluster region remove in that region, so that it keeps no WAL."));
        }
    }
}
