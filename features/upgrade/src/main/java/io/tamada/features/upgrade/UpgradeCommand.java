package io.tamada.features.upgrade;

import io.tamada.command.AnyCluster;
import io.tamada.command.ApiClient;
import io.tamada.command.CommandGroup;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DcsSubcommand;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.HelpGroup;
import io.tamada.command.MemberApi;
import io.tamada.command.ShellWord;
import io.tamada.command.YesOption;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Unaudited;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/// The command `tamada upgrade` and its subcommands.
@HelpGroup(CommandGroup.MAINTAIN)
@Unaudited
@AnyCluster
@Command(
        name = "upgrade",
        description = {
            "Upgrade the cluster to a new major version of PostgreSQL.",
            "Without a subcommand, it shows the latest upgrade."
        },
        subcommands = {
            UpgradeCommand.CheckUpgrade.class,
            UpgradeCommand.RunUpgrade.class,
            UpgradeCommand.ConfirmUpgrade.class,
            UpgradeCommand.RollBackUpgrade.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada upgrade check --to 17", "  tamada upgrade run --to 17"})
final class UpgradeCommand extends DcsCommand {

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    @Override
    public void run(DcsOptions options) throws CommandException {
        DcsSettings settings = options.settings();
        String scope = DcsOptions.scope(namedCluster(), settings);
        var api = new ApiClient(new MemberApi(settings));
        var report = KeptDataReport.read(scope, DcsOptions.readExisting(settings, scope), api);
        print(output.write(report.status(), report.text()));
    }

    /// The options and the work that all subcommands have in common.
    @AnyCluster
    abstract static class UpgradeSubcommand extends DcsSubcommand {

        @Mixin DocumentFormatOption output = new DocumentFormatOption();

        String scope(DcsOptions options) throws CommandException {
            return DcsOptions.scope(namedCluster(), options.settings());
        }

        ClusterView view(DcsOptions options) throws CommandException {
            return DcsOptions.readExisting(options.settings(), scope(options));
        }

        OperationClient client(DcsOptions options) throws CommandException {
            return new OperationClient(options.settings(), scope(options), output.progress(this));
        }

        /// Runs an operation of a changeover, which belongs to the host cluster.
        void runOnHost(DcsOptions options, String kind, Object parameters, NoWaitOption noWait)
                throws CommandException {
            omitClusterNote(options);
            print(
                    output.write(
                            new ChangeoverClient(options)
                                    .run(kind, parameters, noWait, output.progress(this)),
                            ""));
        }

        void printDocument(DcsOptions options) throws CommandException {
            if (!output.isForPeople()) {
                print(output.write(UpgradeStatus.of(scope(options), view(options)), ""));
            }
        }
    }

    /// A subcommand that checks or runs the upgrade to one version.
    abstract static class NewVersionSubcommand extends UpgradeSubcommand {

        @Option(
                names = "--to",
                required = true,
                paramLabel = "MAJOR",
                description =
                        "Major version of PostgreSQL, which must be installed on every member.")
        int major;

        @Option(
                names = "--accept",
                paramLabel = "NAME",
                description =
                        "Difference in spite of which a changeover proceeds, by the name that the check prints. Can be repeated. Default: every difference stops the changeover.")
        @Nullable List<String> accept;
    }

    @Command(
            name = "check",
            description = {
                "Check whether the cluster can be upgraded, and change nothing.",
                "The exit code is 1 if no method of upgrading is possible."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada upgrade check --to 17"})
    static final class CheckUpgrade extends NewVersionSubcommand {

        @Option(
                names = "--name",
                paramLabel = "NAME",
                description =
                        "Name of the new cluster of a changeover. Default: the present name with the new version, such as shop-17.")
        private @Nullable String name;

        @Override
        public void run(DcsOptions options) throws CommandException {
            var request = new UpgradeRequest(major);
            UpgradeAssessment assessment;
            try (OperationClient client = client(options)) {
                PlanResult plan = UpgradeCheckOperation.plan(request, view(options));
                assessment =
                        UpgradeAssessment.of(
                                client.runQuietly(UpgradeCheckOperation.KIND, request, plan));
            }
            if (InPlaceUpgradeOperation.plan(request, view(options))
                    instanceof PlanResult.NotPossible(String reason)) {
                assessment = assessment.refusedBecause(reason);
            }
            Changeover.ChangeoverAssessment changeover =
                    new ChangeoverClient(options)
                            .assess(
                                    new Changeover.ChangeoverRequest(
                                            scope(options), major, name, null, null, accept));
            String run =
                    "tamada upgrade run --to %d%s"
                            .formatted(
                                    major,
                                    namedCluster() == null
                                            ? ""
                                            : " --cluster " + ShellWord.of(scope(options)));
            ObjectNode document = ApiJson.MAPPER.valueToTree(assessment);
            print(
                    output.write(
                            document.putPOJO("changeover", changeover),
                            "In place:\n%s\nBy changeover:\n%s\nAn upgrade in place is %s\nA changeover is %s\n"
                                    .formatted(
                                            assessment.text(Diagnosis.Grade.OK),
                                            changeover.text(Diagnosis.Grade.OK),
                                            assessment.inPlacePossible()
                                                    ? "possible: " + run
                                                    : "not possible.",
                                            changeover.possible()
                                                    ? "possible: " + run + changeoverOptions()
                                                    : "not possible.")));
            if (!assessment.inPlacePossible() && !changeover.possible()) {
                throw new CommandException(1, "The cluster cannot be upgraded by either method.");
            }
        }

        private String changeoverOptions() {
            var text = new StringBuilder(" --changeover");
            if (name != null) {
                text.append(" --name ").append(ShellWord.of(name));
            }
            if (accept != null) {
                accept.forEach(it -> text.append(" --accept ").append(ShellWord.of(it)));
            }
            return text.toString();
        }
    }

    @Command(
            name = "run",
            description = {
                "Upgrade the cluster in place with pg_upgrade, or by changeover to a new cluster. Pooled clients wait, and direct clients are disconnected.",
                "The data of the old version is kept until tamada upgrade confirm."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada upgrade run --to 17",
                "  tamada upgrade run --to 17 --changeover --cluster shop"
            })
    static final class RunUpgrade extends NewVersionSubcommand {

        @Option(
                names = "--changeover",
                description =
                        "Copy the data to a new cluster by logical replication, and move the applications to it. Default: upgrade in place.")
        private boolean changeover;

        @Option(
                names = "--name",
                paramLabel = "NAME",
                description =
                        "With --changeover, the name of the new cluster. Default: the present name with the new version, such as shop-17.")
        private @Nullable String name;

        @Option(
                names = "--plan",
                paramLabel = "PLAN",
                description =
                        "With --changeover, the plan of the new cluster. Default: the present plan, or for the host cluster the largest that fits the machines.")
        private @Nullable String plan;

        @Option(
                names = "--nodes",
                paramLabel = "COUNT",
                description =
                        "With --changeover, the number of nodes of the new cluster. Default: the present number.")
        private @Nullable Integer nodes;

        @Mixin private NoWaitOption noWait = new NoWaitOption();

        @Mixin private DryRunOption dryRun = new DryRunOption();

        @Mixin private YesOption yes = new YesOption();

        private void runChangeover(DcsOptions options) throws CommandException {
            var request =
                    new Changeover.ChangeoverRequest(
                            scope(options), major, name, plan, nodes, accept);
            if (dryRun.isGiven()) {
                var assessment = new ChangeoverClient(options).assess(request);
                print(output.write(assessment, assessment.text(Diagnosis.Grade.OK)));
                if (!assessment.possible()) {
                    throw new CommandException(1, "A changeover is not possible.");
                }
                return;
            }
            yes.requireOnTerminal(
                    this,
                    "Copy %s to a new cluster with PostgreSQL %d, and move its applications there?"
                            .formatted(scope(options), major));
            runOnHost(options, Changeover.RUN, request, noWait);
        }

        @Override
        public void run(DcsOptions options) throws CommandException {
            if (changeover) {
                runChangeover(options);
                return;
            } else if (name != null || plan != null || nodes != null || accept != null) {
                throw CommandException.usage(
                        "options: found --name, --plan, --nodes or --accept, expected --changeover with them");
            }
            var request = new UpgradeRequest(major);
            if (dryRun.isGiven()) {
                var _ =
                        dryRun.shows(
                                this,
                                output,
                                InPlaceUpgradeOperation.plan(request, view(options)),
                                () -> client(options));
                return;
            }
            try (OperationClient client = client(options)) {
                client.awaitRoutineWork(UpgradeRules.CLAIMS);
                PlanResult.Planned planned =
                        Objects.requireNonNull(
                                client.present(
                                        InPlaceUpgradeOperation.plan(request, view(options))));
                yes.requireOnTerminal(
                        this,
                        "Stop all servers of %s, and upgrade them to PostgreSQL %d?"
                                .formatted(scope(options), major));
                client.run(
                        InPlaceUpgradeOperation.KIND,
                        request,
                        planned,
                        () -> InPlaceUpgradeOperation.plan(request, view(options)),
                        noWait,
                        /* queues= */ true);
            }
            printDocument(options);
        }
    }

    /// A subcommand that ends an upgrade by discarding the data of one version.
    abstract static class DiscardingSubcommand extends UpgradeSubcommand {

        @Option(
                names = "--confirm",
                paramLabel = "NAME",
                description =
                        "Name of the cluster, or after a changeover of the replaced cluster, to confirm the command in a script. Default: the command prompts for the name.")
        private @Nullable String confirmation;

        @Mixin private DryRunOption dryRun = new DryRunOption();

        @Mixin private NoWaitOption noWait = new NoWaitOption();

        void endInPlace(DcsOptions options, String kind, OperationClient.Planner planner)
                throws CommandException {
            PlanResult plan = planner.plan();
            if (plan instanceof PlanResult.Planned) {
                checkConfirmation(scope(options));
            }
            if (dryRun.shows(this, output, plan, () -> client(options))) {
                return;
            }
            try (OperationClient client = client(options)) {
                PlanResult.Planned planned = client.present(plan);
                if (planned != null) {
                    promptForName(scope(options));
                    client.awaitRoutineWork(planned.claims());
                    client.run(kind, Map.of(), planned, planner, noWait, /* queues= */ true);
                }
            }
            printDocument(options);
        }

        void endChangeover(
                DcsOptions options, String kind, Changeover.ChangeoverEnding ending, String effect)
                throws CommandException {
            checkConfirmation(ending.replaced());
            if (dryRun.shows(this, output, effect)) {
                return;
            }
            output.progress(this).accept(effect + "\n");
            promptForName(ending.replaced());
            runOnHost(options, kind, ending, noWait);
        }

        private void checkConfirmation(String name) throws CommandException {
            if (confirmation != null && !confirmation.equals(name)) {
                throw CommandException.usage(
                        "--confirm: found '%.80s', expected the name of the cluster, %s"
                                .formatted(confirmation, name));
            }
        }

        /// Prompts for the name of the cluster whose data is discarded, unless `--confirm` has it.
        private void promptForName(String name) throws CommandException {
            if (confirmation == null
                    && !dialogue()
                            .prompt("Type %s to continue".formatted(name), null)
                            .equals(name)) {
                throw new CommandException(
                        1, "That is not the name of the cluster. Nothing was changed.");
            }
        }
    }

    @Command(
            name = "confirm",
            description =
                    "Delete the data that was kept from the former version. No rollback is possible afterward.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada upgrade confirm"})
    static final class ConfirmUpgrade extends DiscardingSubcommand {

        @Option(
                names = "--skip-checks",
                description =
                        "After a changeover, continue even if clients still use the old poolers, or the new cluster has no backup. Default: refuse.")
        private boolean skipsChecks;

        @Option(names = "--force", hidden = true)
        private boolean force;

        @Override
        public void run(DcsOptions options) throws CommandException {
            var changeover = UpgradeStatus.ChangeoverStatus.of(scope(options), view(options));
            if (changeover != null) {
                String effect =
                        "This deletes the data of the cluster %s, which %s has replaced. Its poolers then no longer serve the applications."
                                .formatted(changeover.replaced(), changeover.replacement());
                var ending =
                        new Changeover.ChangeoverEnding(
                                changeover.replaced(),
                                changeover.replacement(),
                                force || skipsChecks);
                endChangeover(options, Changeover.CONFIRM, ending, effect);
            } else {
                endInPlace(
                        options,
                        UpgradeConfirmOperation.KIND,
                        () -> UpgradeConfirmOperation.plan(view(options)));
            }
        }
    }

    @Command(
            name = "rollback",
            description =
                    "Return to the data that was kept from the old version. Every change since the upgrade is lost.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada upgrade rollback"})
    static final class RollBackUpgrade extends DiscardingSubcommand {

        @Override
        public void run(DcsOptions options) throws CommandException {
            var changeover = UpgradeStatus.ChangeoverStatus.of(scope(options), view(options));
            if (changeover != null) {
                String effect =
                        "The applications return to the cluster %s. Every change that they have made in %s is lost."
                                .formatted(changeover.replaced(), changeover.replacement());
                var ending =
                        new Changeover.ChangeoverEnding(
                                changeover.replaced(),
                                changeover.replacement(),
                                /* force= */ false);
                endChangeover(options, Changeover.ROLL_BACK, ending, effect);
            } else {
                endInPlace(
                        options,
                        UpgradeRollbackOperation.KIND,
                        () -> UpgradeRollbackOperation.plan(view(options)));
            }
        }
    }
}
