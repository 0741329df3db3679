package io.tamada.features.databases.command;

import io.tamada.command.CommandGroup;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.HelpGroup;
import io.tamada.features.databases.connection.ClientDriver;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.model.DatabaseRequest;
import io.tamada.features.databases.model.NameRule;
import io.tamada.features.databases.model.QueryString;
import io.tamada.features.databases.report.DatabaseDetails;
import io.tamada.features.databases.report.DatabaseSummary;
import io.tamada.features.databases.report.DatabaseSummary.DatabaseList;
import io.tamada.rest.api.RevealsPassword;
import io.tamada.rest.api.Unaudited;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command `tamada db`, and the subcommands that create and show databases.
@HelpGroup(CommandGroup.DATABASES)
@Unaudited
@Command(
        name = "db",
        description = {
            "Create databases, and give applications their URLs.",
            "Without a subcommand, it lists the databases."
        },
        subcommands = {
            DbCommand.CreateDatabase.class,
            DbCommand.ListDatabases.class,
            DbCommand.ShowDatabase.class,
            DbCommand.PrintUrl.class,
            ProgramCommands.RunPsql.class,
            CredentialCommands.AttachApplication.class,
            CredentialCommands.DetachApplication.class,
            CredentialCommands.PrintVariables.class,
            ProgramCommands.RunApplication.class,
            CredentialCommands.RotateLogins.class,
            ExportCommand.class,
            DropCommands.DropDatabase.class,
            DropCommands.UndropDatabase.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada db create shop", "  tamada db attach shop --app web"})
public final class DbCommand extends DcsCommand {

    static final String NAME_HELP = "Name of the database.";

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    @Override
    public void run(DcsOptions options) throws CommandException {
        DatabaseList all = new DatabaseClient(options, null).list();
        print(output.write(all.databases(), DatabaseText.list(all.databases())));
        all.problems().forEach(this::warn);
    }

    @Command(
            name = "create",
            description = {
                "Create a database with its roles, and print its variables.",
                "Running the command again changes nothing, and prints the same passwords."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada db create shop",
                "  tamada db create shop --extension pg_trgm --format k8s-secret",
                "  tamada db create shop --dedicated --plan medium",
                "  tamada db create legacy --adopt"
            })
    static final class CreateDatabase extends DbSubcommand.SingleDatabaseCommand {

        @Option(
                names = "--owner",
                paramLabel = "ROLE",
                description =
                        "Role that owns the database and its objects. It is created if it does not exist, and must not be a superuser or a replication role. Default: DATABASE_owner.")
        private @Nullable String owner;

        @Option(
                names = "--extension",
                paramLabel = "NAME",
                split = ",",
                description = "Extension to install. The option can be repeated. Default: none.")
        private List<String> extensions = new ArrayList<>();

        @Option(
                names = "--adopt",
                description =
                        "Manage the database if it exists already. Its owner, passwords and clients are not changed. Default: refuse a database that Tamada has not created.")
        private boolean adopt;

        @Mixin private DedicatedOptions dedicated = new DedicatedOptions();

        @Mixin private CaFileOption caFile = new CaFileOption();
        @Mixin private VariableFormatOption output = new VariableFormatOption();

        @Override
        void run(DatabaseClient client, DcsOptions options) throws CommandException {
            var request =
                    new DatabaseRequest(
                            NameRule.check("database", name),
                            owner,
                            extensions.stream().map(String::strip).toList(),
                            adopt);
            String path = caFile.addTo(DatabaseSummary.PATH, options);
            DatabaseClient receiver = client;
            if (dedicated.isWanted()) {
                String created = dedicated.create(this, options, request, output.format());
                if (created == null) {
                    return;
                }
                path = QueryString.with(path, "cluster", created);
                receiver = new DatabaseClient(options, null);
            }
            printVariables(
                    receiver.send("POST", path, request, ConnectionDocument.class),
                    output.format(),
                    name);
        }
    }

    @Unaudited
    @Command(
            name = "list",
            description = "List the databases with their size, connections and applications.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada db list", "  tamada db list --format json"})
    static final class ListDatabases extends DbSubcommand {

        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Override
        void run(DatabaseClient client, DcsOptions options) throws CommandException {
            DatabaseList all = client.list();
            print(output.write(all.databases(), DatabaseText.list(all.databases())));
            all.problems().forEach(this::warn);
        }
    }

    @Unaudited
    @Command(
            name = "show",
            description = "Show a database, its logins, and the clients that use each login.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada db show shop"})
    static final class ShowDatabase extends DbSubcommand.SingleDatabaseCommand {

        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Override
        void run(DatabaseClient client, DcsOptions options) throws CommandException {
            DatabaseDetails details = client.details(name);
            print(output.write(details, DatabaseText.show(details)));
        }
    }

    @RevealsPassword
    @Command(
            name = "url",
            description = {
                "Print the URL of a database, including its password.",
                "For an application that cannot be changed, run tamada config haproxy on its machine."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada db url shop",
                "  tamada db url shop --for node-postgres",
                "  tamada db url shop --direct",
                "  tamada db url shop --read-only --format jdbc",
                "  tamada db url shop --format env"
            })
    static final class PrintUrl extends DbSubcommand {

        @Mixin private UrlOptions choice = new UrlOptions();

        @Option(
                names = {"-f", "--format"},
                paramLabel = "FORMAT",
                converter = VariableFormat.VariableFormatConverter.class,
                description =
                        "Output format: jdbc for the JDBC URL; env, docker, json or k8s-secret for all variables. Default: the URL for libpq.")
        private @Nullable VariableFormat format;

        @Mixin private DriverOption driver = new DriverOption();

        @Option(
                names = "--code",
                description =
                        "With --for psycopg, node-postgres or asyncpg, print code even if the cluster has one address. Default: print code only if no URL can find the primary.")
        private boolean wantsCode;

        @Mixin private CaFileOption caFile = new CaFileOption();

        @Override
        void run(DatabaseClient client, DcsOptions options) throws CommandException {
            ConnectionDocument document =
                    client.get(caFile.addTo(choice.path(), options), ConnectionDocument.class);
            ClientDriver wanted = driver.chosen();
            if (wantsCode) {
                if (wanted == null || format != null) {
                    throw CommandException.usage(
                            "--code: found no --for, or found --format, expected only --for DRIVER.");
                }
                print(wanted.example(document, choice.variable(document)) + "\n");
            } else if (wanted != null && format == null) {
                print(wanted.urlOrExample(document, choice.variable(document)) + "\n");
                wanted.notes(document, choice.variable(document))
                        .forEach(text -> note("Note: " + text));
                ClientDriver.proxyNotes(document, choice.variable(document))
                        .forEach(text -> note("Note: " + text));
            } else if (format == null || format == VariableFormat.JDBC) {
                Map<String, String> urls =
                        format == null ? document.variables() : document.jdbcUrls();
                print(urls.get(choice.variable(document)) + "\n");
            } else if (choice.selector() != null) {
                throw CommandException.usage(
                        choice.selector()
                                + ": found a format with all variables, expected no format or jdbc. For variables that only allow reading, run tamada db attach --read-only.");
            } else {
                printVariables(driver.applyTo(document), format, choice.subject());
            }
        }
    }
}
