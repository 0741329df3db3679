package io.tamada.features.upgrade;

import io.tamada.command.CommandGroup;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.ExitCodes;
import io.tamada.command.HelpGroup;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.UpgradeBackups;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.rest.api.ApiJson;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command `tamada upgrade` and its subcommands.
@HelpGroup(CommandGroup.MAINTAIN)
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

    private static final String CLUSTER_HELP =
            "Name of the cluster. Default: scope in the configuration file.";
    private static final String VERSION_HELP =
            "Major version of PostgreSQL, which must be installed on every member.";
    private static final String CONFIRM_HELP =
            "Name of the cluster, to confirm the command in a script. Default: the command prompts for the name.";

    /// Routine operations that end by themselves, and hold a lock that an upgrade needs.
    private static final Set<String> ROUTINE_OPERATIONS = Set.of("backup", "backup-proof");

    @Option(names = "--cluster", paramLabel = "NAME", description = CLUSTER_HELP)
    @Nullable String cluster;

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    @Override
    public void run(DcsOptions options) throws CommandException {
        DcsSettings settings = options.settings();
        var status =
                UpgradeStatus.of(
                        DcsOptions.read(settings, DcsOptions.scope(cluster, settings))
                                .view()
                                .versionChange());
        print(output.write(status, status.text()));
    }

    /// The options and the work that all subcommands have in common.
    abstract static class UpgradeSubcommand extends DcsCommand {

        @Option(
                names = {"-h", "--help"},
                usageHelp = true,
                description = "Show this help message and exit.")
        boolean help;

        @Option(names = "--cluster", paramLabel = "NAME", description = CLUSTER_HELP)
        @Nullable String cluster;

        @Mixin DocumentFormatOption output = new DocumentFormatOption();

        String scope(DcsOptions options) throws CommandException {
            return DcsOptions.scope(namedCluster(), options.settings());
        }

        ClusterView view(DcsOptions options) throws CommandException {
            return DcsOptions.read(options.settings(), scope(options)).view();
        }

        /// Returns a client that shows the progress, unless the output is for a program.
        OperationClient client(DcsOptions options) throws CommandException {
            return new OperationClient(
                    options.settings(),
                    scope(options),
                    output.isForPeople() ? this::print : _ -> {});
        }

        void printDocument(DcsOptions options) throws CommandException {
            if (!output.isForPeople()) {
                print(output.write(UpgradeStatus.of(view(options).versionChange()), ""));
            }
        }

        /// Runs an operation that discards data, after the operator has given the cluster's name.
        void runConfirmed(
                DcsOptions options,
                String kind,
                PlanResult plan,
                @Nullable String confirmation,
                NoWaitOption noWait)
                throws CommandException {
            String scope = scope(options);
            if (confirmation != null && !confirmation.equals(scope)) {
                throw new CommandException(
                        ExitCodes.BAD_CONFIGURATION,
                        "--confirm: found '%.80s', expected the name of the cluster, %s"
                                .formatted(confirmation, scope));
            }
            try (OperationClient client = client(options)) {
                PlanResult.Planned planned = client.present(plan);
                if (planned != null) {
                    if (confirmation == null
                            && !dialogue()
                                    .prompt("Type the name of the cluster to continue", null)
                                    .equals(scope)) {
                        throw new CommandException(
                                1, "That is not the name of the cluster. Nothing was changed.");
                    }
                    if (planned.locks().contains(UpgradeBackups.LOCK)) {
                        client.awaitOthers(ROUTINE_OPERATIONS);
                    }
                    client.run(kind, ApiJson.MAPPER.createObjectNode(), planned, noWait);
                }
            }
            printDocument(options);
        }
    }

    @Command(
            name = "check",
            description = {
                "Check whether the cluster can be upgraded, and change nothing.",
                "The exit code is 1 if no method of upgrading is possible."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada upgrade check --to 17"})
    static final class CheckUpgrade extends UpgradeSubcommand {

        @Option(names = "--to", required = true, paramLabel = "MAJOR", description = VERSION_HELP)
        private int major;

        @Override
        public void run(DcsOptions options) throws CommandException {
            var request = new UpgradeRequest(major);
            UpgradeAssessment assessment;
            try (var client = new OperationClient(options.settings(), scope(options), _ -> {})) {
                PlanResult.Planned plan =
                        Objects.requireNonNull(
                                client.present(UpgradeCheckOperation.plan(request, view(options))));
                assessment =
                        UpgradeAssessment.of(
                                client.runQuietly(
                                        UpgradeCheckOperation.KIND,
                                        ApiJson.MAPPER.valueToTree(request),
                                        plan));
            }
            String verdict =
                    assessment.inPlacePossible()
                            ? "\nAn upgrade in place is possible: tamada upgrade run --to %d\n"
                                    .formatted(major)
                            : "";
            print(output.write(assessment, assessment.text(Diagnosis.Grade.OK) + verdict));
            if (!assessment.inPlacePossible()) {
                throw new CommandException(1, "The cluster cannot be upgraded in place.");
            }
        }
    }

    @Command(
            name = "run",
            description = {
                "Upgrade the cluster in place with pg_upgrade. Pooled clients wait, and direct clients are disconnected.",
                "The data of the old version is kept until tamada upgrade confirm."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada upgrade run --to 17"})
    static final class RunUpgrade extends UpgradeSubcommand {

        @Option(names = "--to", required = true, paramLabel = "MAJOR", description = VERSION_HELP)
        private int major;

        @Mixin private NoWaitOption noWait = new NoWaitOption();

        @Override
        public void run(DcsOptions options) throws CommandException {
            var request = new UpgradeRequest(major);
            try (OperationClient client = client(options)) {
                client.awaitOthers(ROUTINE_OPERATIONS);
                PlanResult.Planned plan =
                        Objects.requireNonNull(
                                client.present(
                                        InPlaceUpgradeOperation.plan(request, view(options))));
                client.run(
                        InPlaceUpgradeOperation.KIND,
                        ApiJson.MAPPER.valueToTree(request),
                        plan,
                        noWait);
            }
            printDocument(options);
        }
    }

    @Command(
            name = "confirm",
            description =
                    "Delete the data that was kept from the former version. No rollback is possible afterward.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada upgrade confirm"})
    static final class ConfirmUpgrade extends UpgradeSubcommand {

        @Option(names = "--confirm", paramLabel = "NAME", description = CONFIRM_HELP)
        private @Nullable String confirmation;

        @Mixin private NoWaitOption noWait = new NoWaitOption();

        @Override
        public void run(DcsOptions options) throws CommandException {
            runConfirmed(
                    options,
                    UpgradeConfirmOperation.KIND,
                    UpgradeConfirmOperation.plan(view(options)),
                    confirmation,
                    noWait);
        }
    }

    @Command(
            name = "rollback",
            description =
                    "Return to the data that was kept from the old version. Every change since the upgrade is lost.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada upgrade rollback"})
    static final class RollBackUpgrade extends UpgradeSubcommand {

        @Option(names = "--confirm", paramLabel = "NAME", description = CONFIRM_HELP)
        private @Nullable String confirmation;

        @Mixin private NoWaitOption noWait = new NoWaitOption();

        @Override
        public void run(DcsOptions options) throws CommandException {
            runConfirmed(
                    options,
                    UpgradeRollbackOperation.KIND,
                    UpgradeRollbackOperation.plan(view(options)),
                    confirmation,
                    noWait);
        }
    }
}
