package io.tamada.features.databases.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.YesOption;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.model.AttachmentRequest;
import io.tamada.features.databases.model.NameRule;
import io.tamada.features.databases.model.QueryString;
import io.tamada.features.databases.report.DatabaseDetails;
import io.tamada.features.databases.report.RotationRequest;
import io.tamada.rest.api.RevealsPassword;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The subcommands of `tamada db` that change or print the logins of applications.
final class CredentialCommands {

    static final String APPLICATION_HELP = "Name of the application.";

    private CredentialCommands() {}

    static String variablesPath(String application) {
        return "/v1/applications/%s/variables"
                .formatted(NameRule.check("application", application));
    }

    @Command(
            name = "attach",
            description =
                    "Give an application its own login to a database, and print its new variables.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada db attach shop --app web",
                "  tamada db attach events --app web --as ANALYTICS --read-only"
            })
    static final class AttachApplication extends DbSubcommand.SingleDatabaseCommand {

        @Option(
                names = "--app",
                paramLabel = "APPLICATION",
                required = true,
                description = APPLICATION_HELP)
        private String application = "";

        @Option(
                names = "--as",
                paramLabel = "PREFIX",
                description =
                        "Beginning of the names of the variables, such as ANALYTICS for ANALYTICS_URL. Default: DATABASE, or DATABASE_ and the database's name if the application has DATABASE_URL already.")
        private @Nullable String prefix;

        @Option(
                names = "--read-only",
                description =
                        "Let the application only read. Default: it has all privileges of the owner.")
        private boolean readOnly;

        @Mixin private CaFileOption caFile = new CaFileOption();
        @Mixin private VariableFormatOption output = new VariableFormatOption();

        @Override
        void run(DatabaseClient client, DcsOptions options) throws CommandException {
            String path = caFile.addTo(DatabaseClient.path(name, "/attachments"), options);
            var request =
                    new AttachmentRequest(
                            NameRule.check("application", application), prefix, readOnly);
            // A Secret with only the new variables must not replace that of the whole application.
            printVariables(
                    client.send("POST", path, request, ConnectionDocument.class),
                    output.format(),
                    application + "-" + name);
        }
    }

    @Command(
            name = "detach",
            description = "Revoke the login of an application, and end its sessions.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada db detach shop --app web"})
    static final class DetachApplication extends DbSubcommand.SingleDatabaseCommand {

        @Option(
                names = "--app",
                paramLabel = "APPLICATION",
                required = true,
                description = APPLICATION_HELP)
        private String application = "";

        @Option(
                names = "--as",
                paramLabel = "PREFIX",
                description =
                        "Remove only the attachment with this prefix. Default: all attachments of the application to this database.")
        private @Nullable String prefix;

        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Mixin private YesOption yes = new YesOption();

        @Override
        void run(DatabaseClient client, DcsOptions options) throws CommandException {
            String below = "/attachments/" + NameRule.check("application", application);
            String path = QueryString.with(DatabaseClient.path(name, below), "prefix", prefix);
            yes.requireOnTerminal(
                    this,
                    "Revoke the login of %s to the database %s, and end its sessions?"
                            .formatted(application, name));
            print(
                    output.write(
                            client.send("DELETE", path, null, DatabaseDetails.class),
                            "The application %s is detached from the database %s.\n"
                                    .formatted(application, name)));
        }
    }

    @RevealsPassword
    @Command(
            name = "env",
            description = "Print the variables of an application, including its passwords.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada db env web", "  tamada db env web --format k8s-secret"})
    static final class PrintVariables extends DbSubcommand {

        @Parameters(paramLabel = "APPLICATION", description = APPLICATION_HELP)
        private String application = "";

        @Mixin private CaFileOption caFile = new CaFileOption();
        @Mixin private VariableFormatOption output = new VariableFormatOption();

        @Mixin private DriverOption driver = new DriverOption();

        @Override
        void run(DatabaseClient client, DcsOptions options) throws CommandException {
            String path = caFile.addTo(variablesPath(application), options);
            printVariables(
                    driver.applyTo(client.get(path, ConnectionDocument.class)),
                    output.format(),
                    application);
        }
    }

    @Command(
            name = "rotate",
            description = {
                "Switch a database and its applications to new logins.",
                "The previous logins stay valid for a grace period, and no session is ended."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada db rotate shop",
                "  tamada db rotate shop --app web --grace 1h",
                "  tamada db rotate shop --finish"
            })
    static final class RotateLogins extends DbSubcommand.SingleDatabaseCommand {

        @Option(
                names = "--app",
                paramLabel = "APPLICATION",
                description =
                        "Rotate only the logins of this application. Default: all logins of the database.")
        private @Nullable String application;

        @Option(
                names = "--grace",
                paramLabel = "DURATION",
                description =
                        "How long the previous logins stay valid, such as 30min. Default: 24h.")
        private @Nullable String grace;

        @Option(
                names = "--finish",
                description =
                        "Instead of rotating, end the grace period of the previous logins now.")
        private boolean finish;

        @Option(
                names = "--skip-grace-period",
                description =
                        "Rotate even during the grace period of the last rotation. The passwords from before that rotation stop working at once.")
        private boolean skipsGracePeriod;

        /// This implies `--skip-grace-period` and `--yes`.
        @Option(names = "--force", hidden = true)
        private boolean force;

        @Mixin private YesOption yes = new YesOption();

        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Override
        void run(DatabaseClient client, DcsOptions options) throws CommandException {
            String path = DatabaseClient.path(name, "/rotate");
            if ((finish || skipsGracePeriod) && !force) {
                yes.requireOnTerminal(
                        this,
                        "Applications that still use the previous logins can no longer connect. Continue?");
            }
            DatabaseDetails details =
                    client.send(
                            "POST",
                            path,
                            new RotationRequest(
                                    application, grace, force || skipsGracePeriod, finish),
                            DatabaseDetails.class);
            String advice = DatabaseText.rotationAdvice(details, application, finish);
            print(output.write(details, DatabaseText.logins(details.logins()) + advice));
        }
    }
}
