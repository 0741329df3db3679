package io.tamada.cli.patroni;

import io.tamada.cli.setup.PatroniService;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.Systemctl;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A systemd unit that runs the program `patroni`.
///
/// @param name the name without `.service`.
/// @param command the words of `ExecStart`.
/// @param variables the environment that the unit gives to the program.
record PatroniUnit(
        String name, List<String> command, boolean isRunning, Map<String, String> variables) {

    /// The package replaces these files.
    private static final Pattern REPLACED = Pattern.compile("((/usr(/local)?)?/bin/)?patroni");

    private static final Pattern COMMAND = Pattern.compile("argv\\[]=(.*?) ; ignore_errors=");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}|^\\$(\\w+)$");

    /// Returns the units that are running or enabled, and `patroni.service` in any state.
    @SuppressWarnings("MixedMutabilityReturnType")
    static List<PatroniUnit> ofThisMachine() throws IOException {
        if (!Systemctl.isThere()) {
            return List.of();
        }
        List<PatroniUnit> units = new ArrayList<>();
        for (PatroniUnit unit :
                parse(
                        Systemctl.run(
                                "show",
                                "--all",
                                "--property=Id,ActiveState,ExecStart",
                                "*.service",
                                "patroni.service"))) {
            units.add(unit.with(PatroniService.variablesOf(unit.name)));
        }
        return units;
    }

    /// @param shown the output of `systemctl show` for any number of units.
    static List<PatroniUnit> parse(String shown) {
        List<PatroniUnit> units = new ArrayList<>();
        for (String block : shown.split("\n\n", -1)) {
            Map<String, String> properties = new HashMap<>();
            block.lines()
                    .map(line -> line.split("=", 2))
                    .filter(pair -> pair.length == 2)
                    .forEach(pair -> properties.put(pair[0], pair[1]));
            String name = properties.getOrDefault("Id", "").replaceFirst("\\.service$", "");
            Matcher start = COMMAND.matcher(properties.getOrDefault("ExecStart", ""));
            if (!start.find()) {
                continue;
            }
            List<String> command = List.of(start.group(1).split(" ", -1));
            if (name.matches("patroni(@.+)?") || command.getFirst().matches("(.*/)?patroni")) {
                String state = properties.getOrDefault("ActiveState", "");
                units.add(
                        new PatroniUnit(
                                name, command, !state.matches("inactive|failed"), Map.of()));
            }
        }
        return units.stream().distinct().toList();
    }

    PatroniUnit with(Map<String, String> environment) {
        return new PatroniUnit(name, command, isRunning, environment);
    }

    /// Returns the configuration file or directory.
    ///
    /// @throws CommandException if the package would not replace the unit's program.
    Path file() throws CommandException {
        if (command.size() > 1 && REPLACED.matcher(command.getFirst()).matches()) {
            // systemd does not show where a path with spaces begins and ends.
            String file =
                    VARIABLE.matcher(String.join(" ", command.subList(1, command.size())))
                            .replaceAll(found ->
                                    Matcher.quoteReplacement(
                                            variables.getOrDefault(
                                                    found.group(found.group(1) == null ? 2 : 1),
                                                    "")));
            if (file.startsWith("/")) {
                return Path.of(file);
            }
        }
        throw CommandException.invalid(
                name + ".service: ExecStart",
                "another program or no absolute path of a configuration file",
                "/usr/bin/patroni /PATH/FILE; change the unit, and run systemctl daemon-reload");
    }

    SettingsResult read() throws CommandException {
        return SettingsReader.read(file(), variables);
    }

    AgentSettings settings() throws CommandException {
        return switch (read()) {
            case SettingsResult.Loaded(var settings, var _) -> settings;
            case SettingsResult.Refused(var errors, var _) ->
                    throw CommandException.usage(String.join("\n", errors));
        };
    }

    DcsSettings store() throws CommandException {
        return switch (DcsSettings.read(file(), null, variables)) {
            case DcsSettings.DcsSettingsResult.Loaded(var store) -> store;
            case DcsSettings.DcsSettingsResult.Refused(var errors) ->
                    throw CommandException.usage(String.join("\n", errors));
        };
    }
}
