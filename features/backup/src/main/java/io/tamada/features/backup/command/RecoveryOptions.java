package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.features.backup.recovery.RecoveryChoices;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that every form of restore has for a recovery that needs help.
public final class RecoveryOptions {

    @Option(
            names = "--base-backup",
            paramLabel = "LABEL",
            description =
                    "Backup from which the recovery starts. Default: the newest one before the target. If that is damaged, a restore uses an earlier one, and a test restore fails.")
    private @Nullable String baseBackup;

    @Option(
            names = "--set",
            paramLabel = "NAME=VALUE",
            description =
                    "Parameter of PostgreSQL for the recovering server, if the derived value does not work. The option can be repeated.")
    private List<String> settings = new ArrayList<>();

    /// Returns the name of an option that was given, or null if none was.
    public @Nullable String given() {
        return baseBackup != null ? "--base-backup" : settings.isEmpty() ? null : "--set";
    }

    public RecoveryChoices choices() throws CommandException {
        return parse(baseBackup, settings);
    }

    /// @param settings each in the form `NAME=VALUE`.
    public static RecoveryChoices parse(@Nullable String baseBackup, List<String> settings)
            throws CommandException {
        Map<String, String> values = new TreeMap<>();
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            if (parts.length < 2) {
                throw CommandException.usage("--set: found no equals sign, expected NAME=VALUE");
            }
            // The name and the value may be spelled as on the command line or in a file of
            // PostgreSQL.
            values.put(
                    parts[0].strip().toLowerCase(Locale.ROOT).replace('-', '_'),
                    parts[1].strip().replaceFirst("^'(.*)'$", "$1"));
        }
        var choices =
                new RecoveryChoices(
                        baseBackup == null ? null : baseBackup.strip().toUpperCase(Locale.ROOT),
                        values);
        String problem = choices.problem("--base-backup", "--set");
        if (problem != null) {
            throw CommandException.usage(problem);
        }
        return choices;
    }
}
