package io.tamada.cli;

import io.tamada.command.ExitCodes;
import io.tamada.command.GroupedAs;
import io.tamada.config.SettingsResult;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Reads a configuration as the agent would, including the environment, and reports its errors.
@GroupedAs(parent = "config", name = "validate")
@Command(
        name = "validate-config",
        description = {
            "Check a configuration file and report every error.",
            "The file is read as the agent would read it, including the PATRONI_* environment variables. The exit code is 2 if the configuration is invalid."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada config validate /etc/tamada/tamada.yml"})
final class ValidateConfigCommand implements Callable<Integer> {

    @Parameters(
            paramLabel = "CONFIG.yml",
            description =
                    "Configuration file in Patroni's YAML format, or a directory of such files.")
    private @Nullable Path file;

    @Override
    public Integer call() {
        SettingsResult result = AgentCommand.read(file).strict();
        result.warnings().forEach(warning -> System.err.println("warning: " + warning));
        return switch (result) {
            case SettingsResult.Loaded(var settings, var _) -> {
                System.out.println(
                        file + ": valid, member " + settings.name() + " of " + settings.scope());
                yield 0;
            }
            case SettingsResult.Refused(var errors, var _) -> {
                errors.forEach(System.err::println);
                yield ExitCodes.BAD_CONFIGURATION;
            }
        };
    }
}
