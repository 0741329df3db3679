package io.tamada.cli;

import io.tamada.command.ExitCodes;
import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.config.YamlText;
import io.tamada.config.mapping.SettingsMapping;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The program `patroni` of the package `tamada-patroni`. It has Patroni's options and exit codes:
/// 2 for an error in the command line, and 1 for every other error.
@Command(
        name = "patroni",
        version = "patroni " + SettingsMapping.PATRONI_VERSION,
        description = "Run a Tamada agent with Patroni's configuration file.")
final class PatroniProgram implements Callable<Integer> {

    private static final int CONNECT_TIMEOUT_MILLIS = 1000;

    @Parameters(
            arity = "0..1",
            paramLabel = "configfile",
            description =
                    "Configuration file, or a directory of such files. Default: read PATRONI_CONFIGURATION and the other PATRONI_* variables.")
    private String fileName = "";

    @ArgGroup private PatroniAction action = new PatroniAction();

    /// The options that make the program exit instead of running an agent.
    static final class PatroniAction {
        @Option(names = "--validate-config", description = "Check the configuration.")
        private boolean validates;

        @Option(names = "--generate-sample-config", description = "Write a sample configuration.")
        private boolean writesSample;

        @Option(
                names = "--generate-config",
                description = "Write the configuration for a running server.")
        private boolean generates;
    }

    @Option(
            names = "--dsn",
            paramLabel = "DSN",
            description = "With --generate-config: the connection string of a superuser.")
    private String dsn = "";

    @Option(
            names = {"-i", "--ignore-listen-port"},
            description = "With --validate-config: accept ports that are already in use.")
    private boolean ignoresPorts;

    @Option(
            names = {"-p", "--print"},
            description =
                    "With --validate-config: print the configuration, including its passwords and the PATRONI_* variables.")
    private boolean prints;

    @SuppressWarnings("unused") // picocli reads it.
    @Option(names = "--version", versionHelp = true, description = "Show the version.")
    private boolean showsVersion;

    @SuppressWarnings("unused") // picocli reads it.
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean showsHelp;

    static int run(String... arguments) {
        // As in `Main`, an agent starts without picocli.
        if (arguments.length == 1 && arguments[0].matches("[^-].*")) {
            return runAgent(Path.of(arguments[0]));
        }
        return new CommandLine(new PatroniProgram())
                .setAbbreviatedOptionsAllowed(true)
                .setOverwrittenOptionsAllowed(true)
                .setExpandAtFiles(false)
                .setParameterExceptionHandler(
                        (invalid, _) -> CommandLines.reportUsageError(invalid))
                .execute(arguments);
    }

    /// Runs the program `patronictl`, which differs from `tamada` only in the version that it
    /// prints.
    static int runControl(String... arguments) {
        VersionCommand.reportAsPatronictl();
        return CommandLines.run(arguments);
    }

    @Override
    public Integer call() {
        Path file = fileName.isEmpty() ? null : Path.of(fileName);
        if (action.validates) {
            return validate(file);
        }
        return action.writesSample || action.generates ? generate() : runAgent(file);
    }

    /// A service keeps the exit codes after which systemd does not restart the agent.
    private static int runAgent(@Nullable Path file) {
        int code = AgentCommand.run(file);
        return code == ExitCodes.BAD_CONFIGURATION && !AgentCommand.isService() ? 1 : code;
    }

    private int generate() {
        List<String> line = new ArrayList<>(List.of("generate-config", "--overwrite"));
        if (action.writesSample) {
            line.add("--sample");
        } else if (!dsn.isEmpty()) {
            line.add("--dsn=" + dsn);
        }
        if (!fileName.isEmpty()) {
            line.addAll(List.of("--", fileName));
        }
        return Math.min(1, CommandLines.run(line.toArray(String[]::new)));
    }

    private int validate(@Nullable Path file) {
        SettingsResult result = AgentCommand.read(file).strict();
        result.warnings().forEach(warning -> System.err.println("warning: " + warning));
        List<String> errors =
                switch (result) {
                    case SettingsResult.Refused(var refusals, var _) -> refusals;
                    case SettingsResult.Loaded(var settings, var _) ->
                            ignoresPorts ? List.of() : portsInUse(settings);
                };
        errors.forEach(System.err::println);
        if (errors.isEmpty() && prints) {
            System.out.print(YamlText.block(SettingsReader.document(file, System.getenv())));
        }
        return errors.isEmpty() ? 0 : 1;
    }

    private static List<String> portsInUse(AgentSettings settings) {
        var rest = settings.rest().listen();
        var server = settings.postgresql().listen();
        List<String> errors = new ArrayList<>();
        String error =
                "%s.listen: found the port %d, which is already in use, expected a free port or the option --ignore-listen-port";
        if (isInUse(rest.host(), rest.port())) {
            errors.add(error.formatted("restapi", rest.port()));
        }
        if (server.hosts().stream().anyMatch(host -> isInUse(host, server.port()))) {
            errors.add(error.formatted("postgresql", server.port()));
        }
        return errors;
    }

    /// Binding the port instead would keep an agent that starts at this moment from getting it.
    private static boolean isInUse(String host, int port) {
        boolean isWildcard = List.of("", "*", "0.0.0.0", "::").contains(host);
        try (Socket probe = new Socket()) {
            probe.connect(
                    new InetSocketAddress(isWildcard ? "localhost" : host, port),
                    CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
