package io.tamada.features.imports.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.GroupedAs;
import io.tamada.command.Prompter;
import io.tamada.command.YesOption;
import io.tamada.features.databases.shared.LeaderClient;
import io.tamada.features.imports.command.SourceOptions.PreparedRequest;
import io.tamada.features.imports.model.ImportAssessment;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportRequest;
import io.tamada.features.imports.model.ImportState;
import io.tamada.features.imports.model.ImportStatus;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.rest.api.RevealsPassword;
import io.tamada.rest.api.Unaudited;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The command `tamada db import`. The standard output has only the variables, so that a script can
/// use them.
@GroupedAs(parent = "db", name = "import")
@RevealsPassword
@Command(
        name = "import",
        description = {
            "Copy a database from another server, or from a dump, into a new database.",
            "With logical replication, the copy follows its source until you run tamada db import finish."
        },
        subcommands = {
            ImportCommand.CheckImport.class,
            ImportFollowUps.ShowImports.class,
            ImportFollowUps.FinishImport.class,
            ImportFollowUps.CancelImport.class
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada db import shop --from-env SOURCE_URL",
            "  tamada db import shop --from source-url.txt --method dump",
            "  tamada db import shop --from shop.dump"
        })
public final class ImportCommand extends ImportSubcommand {

    static final String NAME_HELP = "Name of the new database.";

    @Parameters(arity = "0..1", paramLabel = "DATABASE", description = NAME_HELP)
    private @Nullable String name;

    @Mixin private SourceOptions source = new SourceOptions();
    @Mixin private YesOption yes = new YesOption();
    @Mixin private DryRunOption dryRun = new DryRunOption();
    @Mixin private NoWaitOption noWait = new NoWaitOption();

    @Mixin private LeaderClient.VariablesOptions variables = new LeaderClient.VariablesOptions();

    @Override
    public void run(DcsOptions options) throws CommandException, IOException, InterruptedException {
        LeaderClient leader = leader(options);
        if (name == null) {
            throw CommandException.usage(
                    "DATABASE: found no name, expected a command such as tamada db import shop --from-env SOURCE_URL");
        }
        PreparedRequest prepared = source.prepare(name);
        var client = new ImportClient(leader, name, this::printError);
        ImportStatus status = null;
        try {
            ImportAssessment assessment = client.check(prepared);
            printError(ImportText.findings(assessment).stripTrailing());
            requirePossible(assessment);
            if (dryRun.shows(
                    this, new DocumentFormatOption(), "Import the database %s.".formatted(name))) {
                return;
            } else if (assessment.method() == ImportMethod.DUMP) {
                confirmDowntime(prepared.request(), assessment);
            }
            status = client.start(prepared.request(), assessment.method() == ImportMethod.DUMP);
        } finally {
            if (status == null) {
                client.discardUpload(prepared.request());
            }
        }
        printError(
                "Started operation %s. It continues if you interrupt this command. To stop it, run: tamada db import cancel %s"
                        .formatted(status.operation(), name));
        if (noWait.waits()) {
            follow(client, status);
        }
    }

    @Override
    protected boolean printsVariables() {
        return true;
    }

    /// A script that expects logical replication must not stop the writes of a database in service.
    private void confirmDowntime(ImportRequest request, ImportAssessment assessment)
            throws CommandException {
        if (request.method() == null && (yes.isGiven() || !Prompter.isTerminal())) {
            throw new CommandException(
                    1,
                    "The source does not allow logical replication. Nothing was changed. To stop its writes and copy it by dump, add --method dump.");
        }
        yes.require(
                this,
                assessment.locksSource()
                        ? "The source will reject all writes from now on. Continue?"
                        : "Have all writes to the source stopped?");
    }

    private void follow(ImportClient client, ImportStatus started)
            throws CommandException, InterruptedException {
        ImportStatus status = client.follow(started, ImportState.IN_STEP, ImportState.OPEN);
        if (status.state() != ImportState.IN_STEP) {
            client.conclude(status, this, variables);
            return;
        }
        client.warn(status);
        printError(
                "The database %1$s has the same rows as its source, and follows it. Run no migrations there. To move the applications, run: tamada db import finish %1$s"
                        .formatted(name));
    }

    static void requirePossible(ImportAssessment assessment) throws CommandException {
        if (!assessment.possible()) {
            throw CommandException.usage(
                    "The import is not possible; see the lines that begin with FAIL. Nothing was changed.");
        }
    }

    @Unaudited
    @Command(
            name = "check",
            description =
                    "Check whether a database can be imported, and how. This changes nothing.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada db import check shop --from-env SOURCE_URL"})
    static final class CheckImport extends ImportSubcommand {

        @Parameters(paramLabel = "DATABASE", description = NAME_HELP)
        private String name = "";

        @Mixin private SourceOptions source = new SourceOptions();
        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Override
        public void run(DcsOptions options) throws CommandException, IOException {
            var client = new ImportClient(leader(options), name, this::printError);
            PreparedRequest prepared = source.prepare(name);
            try {
                ImportAssessment assessment = client.check(prepared);
                print(output.write(assessment, ImportText.findings(assessment)));
                requirePossible(assessment);
            } finally {
                client.discardUpload(prepared.request());
            }
        }
    }
}
