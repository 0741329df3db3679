package io.tamada.features.imports.command;

import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.YesOption;
import io.tamada.core.text.Quoting;
import io.tamada.features.databases.shared.LeaderClient;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportState;
import io.tamada.features.imports.model.ImportStatus;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.platform.runtime.Deadline;
import io.tamada.rest.api.Problem;
import io.tamada.rest.api.RevealsPassword;
import io.tamada.rest.api.Unaudited;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The subcommands that show, finish and cancel an import that has been started.
final class ImportFollowUps {

    private ImportFollowUps() {}

    @Unaudited
    @Command(
            name = "status",
            description = "Show the state and the progress of imports.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada db import status", "  tamada db import status shop --format json"})
    static final class ShowImports extends ImportSubcommand {

        @Parameters(
                arity = "0..1",
                paramLabel = "DATABASE",
                description = "Name of the new database. Default: all recent imports.")
        private @Nullable String name;

        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Override
        public void run(DcsOptions options) throws CommandException {
            if (name != null) {
                ImportStatus status =
                        new ImportClient(leader(options), name, this::printError).status();
                print(output.write(status, ImportText.details(status)));
                return;
            }
            List<ImportStatus> all =
                    leader(options)
                            .send("GET", ImportStatus.PATH, null, ImportStatus.ImportList.class)
                            .imports();
            print(
                    output.write(
                            all,
                            all.isEmpty()
                                    ? "There are no recent imports.\n"
                                    : all.stream()
                                            .map(ImportText::details)
                                            .collect(Collectors.joining("\n"))));
        }
    }

    @RevealsPassword
    @Command(
            name = "finish",
            description = {
                "Stop the writes in the source, open the new database, and print its variables.",
                "If this fails, the source accepts writes again, and the import continues."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada db import finish shop",
                "  tamada db import finish shop --yes --format json"
            })
    static final class FinishImport extends ImportSubcommand {

        /// A copy that is in step can lag for a moment, and a new agent has to examine it first.
        private static final Duration IN_STEP_TIMEOUT = Duration.ofSeconds(30);

        @Parameters(paramLabel = "DATABASE", description = ImportCommand.NAME_HELP)
        private String name = "";

        @Option(
                names = "--accept",
                paramLabel = "DIFFERENCE",
                description =
                        "Further difference with which the import finishes, by the name that this command prints. Can be repeated. Default: only those of the start.")
        private List<String> accepted = new ArrayList<>();

        @Mixin private YesOption yes = new YesOption();

        @Mixin
        private LeaderClient.VariablesOptions variables = new LeaderClient.VariablesOptions();

        @Override
        public void run(DcsOptions options) throws CommandException, InterruptedException {
            var client = new ImportClient(leader(options), name, this::printError);
            ImportStatus status = client.status();
            if (status.method() != ImportMethod.LOGICAL) {
                status = client.follow(status, ImportState.OPEN);
            } else if (!status.state().hasEnded() && status.state() != ImportState.OPEN) {
                yes.require(
                        this,
                        "%s will reject all writes from now on. Continue?"
                                .formatted(status.source()));
                status = finish(client);
            }
            client.conclude(status, this, variables);
        }

        @Override
        protected boolean printsVariables() {
            return true;
        }

        /// Repeats the request if a restart of the agent has lost it.
        private ImportStatus finish(ImportClient client)
                throws CommandException, InterruptedException {
            Deadline deadline = Deadline.after(IN_STEP_TIMEOUT);
            while (true) {
                ApiResult<ImportStatus> result =
                        client.request("/finish", new ImportStatus.FinishImportRequest(accepted));
                if (result instanceof ApiResult.Rejected(Problem problem)
                        && problem.code().equals("import_not_in_step")
                        && !deadline.hasPassed()) {
                    Thread.sleep(Duration.ofSeconds(1));
                    continue;
                }
                ImportStatus status =
                        client.follow(
                                LeaderClient.valueOf(result),
                                ImportState.OPEN,
                                ImportState.IN_STEP,
                                ImportState.CATCHING_UP,
                                ImportState.COMPARING,
                                ImportState.DUMPING);
                if (status.state() == ImportState.OPEN || status.state().hasEnded()) {
                    return status;
                } else if (status.finishRefusal() != null) {
                    throw new CommandException(
                            1,
                            "The import has not been finished, and continues. Keep the applications on the source. "
                                    + Quoting.printable(status.finishRefusal()));
                }
            }
        }
    }

    @Command(
            name = "cancel",
            description = "Cancel an import, and remove what it has created on both sides.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada db import cancel shop"})
    static final class CancelImport extends ImportSubcommand {

        @Parameters(paramLabel = "DATABASE", description = ImportCommand.NAME_HELP)
        private String name = "";

        @Option(
                names = "--forget-source",
                description =
                        "Do not clean up a source that is unreachable, and print the statements that do. Default: keep trying.")
        private boolean forgetsSource;

        @Mixin private DryRunOption dryRun = new DryRunOption();
        @Mixin private NoWaitOption noWait = new NoWaitOption();

        @Override
        public void run(DcsOptions options) throws CommandException, InterruptedException {
            var client =
                    new ImportClient(
                            leader(options), name, forgetsSource ? _ -> {} : this::printLine);
            if (dryRun.isGiven()
                    && dryRun.shows(
                            this,
                            new DocumentFormatOption(),
                            "Drop the copy %s, and remove the import from its source, %s."
                                    .formatted(name, client.status().source()))) {
                return;
            }
            ImportStatus status =
                    LeaderClient.valueOf(
                            client.request(
                                    "/cancel",
                                    new ImportStatus.CancelImportRequest(forgetsSource)));
            if (forgetsSource && !status.cleanup().isEmpty()) {
                printLine("If the source still exists, run there: " + status.cleanup());
            }
            if (!noWait.waits()) {
                printLine("The import of %s is cleaning up.".formatted(name));
            } else if (client.follow(status).state() == ImportState.FINISHED) {
                printLine("The import of %s has finished, and the database stays.".formatted(name));
            } else {
                printLine(
                        "The import of %s has been cancelled, and its copy has been removed."
                                .formatted(name));
            }
        }
    }
}
