package io.tamada.features.databases.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.RemoteCluster;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.model.ConnectionVariable;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.ForegroundCommand;
import io.tamada.platform.runtime.Signals;
import io.tamada.rest.api.RevealsPassword;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The subcommands of `tamada db` that run a program. Passwords reach it through its environment,
/// because other users can see the arguments of a process.
final class ProgramCommands {

    /// A shell uses this exit code for a program that it cannot find.
    private static final int NOT_STARTED = 127;

    private static final Pattern PASSWORD = Pattern.compile("(postgresql://[^:]+):([^@]+)(@.*)");

    private ProgramCommands() {}

    /// Returns the option that names the database, and moves the password into the environment.
    static String connectionOption(String url, Map<String, String> environment)
            throws CommandException {
        Matcher parts = PASSWORD.matcher(url);
        if (!parts.matches()) {
            throw new CommandException(
                    1, "The leader has sent a URL that this release cannot read.");
        }
        environment.put("PGPASSWORD", parts.group(2));
        return "--dbname=" + parts.group(1) + parts.group(3);
    }

    /// A command whose exit code is that of its program.
    abstract static class ProgramSubcommand extends DbSubcommand {

        private int exitCode;

        @Override
        public Integer call() {
            int own = super.call();
            return own == 0 ? exitCode : own;
        }

        void runProgram(List<String> line, Map<String, String> environment)
                throws CommandException {
            ForegroundCommand program;
            try {
                program = new ForegroundCommand(line, environment);
            } catch (IOException failure) {
                throw new CommandException(NOT_STARTED, String.valueOf(failure.getMessage()));
            }
            Signals.onStop(program::terminate);
            Signals.onReload(program::hangUp);
            // The terminal sends Ctrl-C to the program too. In psql, it only cancels a query.
            Signals.onInterrupt(() -> {});
            exitCode = program.awaitExit();
        }
    }

    /// Returns the caller's environment with the managed variables.
    static Map<String, String> withVariables(
            Map<String, String> caller, Map<String, String> managed) throws CommandException {
        List<String> overridden =
                managed.keySet().stream()
                        .filter(name -> !caller.getOrDefault(name, "").isEmpty())
                        .filter(name -> !Objects.equals(caller.get(name), managed.get(name)))
                        .filter(name -> !ConnectionVariable.isDirectUrl(name, managed.keySet()))
                        .toList();
        if (!overridden.isEmpty()) {
            throw CommandException.usage(
                    "environment: found %s set to a different value, expected it to be unset, because Tamada manages the variables of an attachment. Run: unset %s"
                            .formatted(
                                    String.join(", ", overridden), String.join(" ", overridden)));
        }
        Map<String, String> all = new TreeMap<>(caller);
        managed.forEach(
                (name, value) -> all.merge(name, value, (own, _) -> own.isEmpty() ? value : own));
        // The operator's token would give the application control of the cluster.
        all.remove(RemoteCluster.TOKEN);
        return all;
    }

    @RevealsPassword
    @Command(
            name = "run",
            description = {
                "Run a program with the variables of an application.",
                "The command refuses to run if the environment has another value for one of them."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada db run web -- ./manage.py migrate"})
    static final class RunApplication extends ProgramSubcommand {

        @Parameters(
                index = "0",
                paramLabel = "APPLICATION",
                description = CredentialCommands.APPLICATION_HELP)
        private String application = "";

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "COMMAND",
                description = "The program and its arguments. Write -- before them.")
        private List<String> line = new ArrayList<>();

        @Mixin private CaFileOption caFile = new CaFileOption();

        @Mixin private DriverOption driver = new DriverOption();

        @Override
        void run(DatabaseClient client, DcsOptions options) throws CommandException {
            String path = CredentialCommands.variablesPath(application);
            Map<String, String> managed =
                    driver.applyTo(caFile.forProgram(client, path, options)).variables();
            runProgram(line, withVariables(CleanEnvironment.ofCaller(), managed));
        }
    }

    @RevealsPassword
    @Command(
            name = "psql",
            description = "Run psql in a database, with the login that an application would use.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada db psql shop",
                "  tamada db psql shop --read-only -- -c 'TABLE orders'"
            })
    static final class RunPsql extends ProgramSubcommand {

        @Mixin private UrlOptions choice = new UrlOptions();

        @Parameters(
                index = "1..*",
                paramLabel = "ARGUMENT",
                description = "Arguments for psql. Write -- before them.")
        private List<String> arguments = new ArrayList<>();

        @Mixin private CaFileOption caFile = new CaFileOption();

        @Override
        void run(DatabaseClient client, DcsOptions options) throws CommandException {
            ConnectionDocument document = caFile.forProgram(client, choice.path(), options);
            String url = document.variables().getOrDefault(choice.variable(document), "");
            Map<String, String> environment = CleanEnvironment.ofCaller();
            List<String> line =
                    new ArrayList<>(List.of("psql", connectionOption(url, environment)));
            line.addAll(arguments);
            runProgram(line, environment);
        }
    }
}
