package io.tamada.cli.setup;

import io.tamada.command.Systemctl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// How this machine runs Patroni on a file.
///
/// @param unit the systemd unit without `.service`; null if Patroni has no unit of its own.
/// @param variables Patroni's whole environment.
public record PatroniService(
        @Nullable String unit, boolean isRunning, SortedMap<String, String> variables) {

    /// One assignment in the property `Environment`, which quotes those with special characters.
    private static final Pattern ASSIGNMENT = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"|\\S+");

    /// Reads a property of a unit; empty if it is not set.
    interface Units {
        String show(String unit, String property) throws IOException;
    }

    /// @param processes the directory `/proc`.
    record HostServices(Path processes, Units units) {

        static HostServices local() {
            return new HostServices(
                    Path.of("/proc"), Systemctl.isThere() ? Systemctl::show : (_, _) -> "");
        }
    }

    /// Inspects the running process. If there is none, the unit and its environment files are
    /// assumed to be named as in the packages of Debian and Red Hat.
    ///
    /// @param users whose processes can be this Patroni. Any other user could start a process that
    ///     looks like it, and thereby choose the agent's environment.
    static PatroniService of(
            Path file, Set<Integer> users, HostServices machine, Consumer<String> warnings)
            throws IOException {
        PatroniProcess process = process(file, users, machine, warnings);
        if (process == null) {
            return configured(file, machine);
        }
        String unit = unitOf(process, machine);
        try {
            return new PatroniService(unit, true, process.environment());
        } catch (IOException hidden) {
            warnings.accept(
                    ("the environment of Patroni (process %d) cannot be read, so its unit and its"
                                    + " environment files are used; check that no variable is missing")
                            .formatted(process.pid()));
            return new PatroniService(unit, true, declared(file, unit, machine));
        }
    }

    /// Returns the environment that a unit gives to its program at the next start.
    public static SortedMap<String, String> variablesOf(String unit) throws IOException {
        return declared(null, unit, HostServices.local());
    }

    /// Returns a warning if PostgreSQL and scripts get variables from Patroni that they will not
    /// get from the agent.
    public @Nullable String lostVariablesWarning() {
        List<String> lost = PatroniEnvironment.notPassedOn(this);
        return lost.isEmpty()
                ? null
                : "unlike Patroni, Tamada does not pass these variables on to PostgreSQL and to"
                        + " scripts: "
                        + String.join(", ", lost)
                        + ". If archive_command, restore_command or a script needs one of them,"
                        + " set it in that command or in the tool's own configuration file";
    }

    /// What the files of this machine say, whether or not Patroni runs.
    static PatroniService configured(Path file, HostServices machine) throws IOException {
        String unit = isSingle(file) ? "patroni" : "patroni@" + baseName(file);
        if (machine.units()
                .show("patroni", "ExecStart")
                .contains(" " + file.toAbsolutePath().normalize() + " ")) {
            unit = "patroni";
        }
        return new PatroniService(unit, false, declared(file, unit, machine));
    }

    private static @Nullable PatroniProcess process(
            Path file, Set<Integer> users, HostServices machine, Consumer<String> warnings)
            throws IOException {
        PatroniProcess chosen = null;
        for (PatroniProcess process : PatroniProcess.running(file, machine.processes())) {
            if (!users.contains(process.uid())) {
                warnings.accept(
                        "ignoring process %d, which looks like Patroni but runs as user %d, who does not own the data directory"
                                .formatted(process.pid(), process.uid()));
            } else if (chosen == null) {
                chosen = process;
            } else {
                PatroniProcess other = process;
                if (unitOf(chosen, machine) == null && unitOf(process, machine) != null) {
                    other = chosen;
                    chosen = process;
                }
                warnings.accept(
                        "processes %d and %d both run Patroni on %s; the environment of process %1$d is used"
                                .formatted(chosen.pid(), other.pid(), file));
            }
        }
        return chosen;
    }

    /// A Patroni that cron, supervisord or an SSH session has started is in that program's unit,
    /// which the operator must not be told to disable.
    private static @Nullable String unitOf(PatroniProcess process, HostServices machine) {
        try {
            String unit = Systemctl.unitOf(process.directory());
            if (unit == null || unit.contains("patroni")) {
                return unit;
            }
            String main = machine.units().show(unit, "MainPID");
            if (main.equals(Long.toString(process.pid()))) {
                return unit;
            }
            // The main process may be a wrapper, such as a script or runuser.
            List<String> line =
                    PatroniProcess.arguments(machine.processes().resolve(main).resolve("cmdline"));
            return main.equals(Long.toString(process.parent()))
                            && String.join(" ", line).contains("patroni")
                    ? unit
                    : null;
        } catch (IOException unknown) {
            return null;
        }
    }

    /// As in systemd, environment files override the unit's own assignments.
    private static SortedMap<String, String> declared(
            @Nullable Path file, @Nullable String unit, HostServices machine) throws IOException {
        SortedMap<String, String> variables = new TreeMap<>();
        List<String> files = List.of();
        if (unit != null) {
            Matcher assignment = ASSIGNMENT.matcher(machine.units().show(unit, "Environment"));
            while (assignment.find()) {
                String text =
                        assignment.group(1) == null
                                ? assignment.group()
                                : assignment.group(1).replaceAll("\\\\([\"\\\\$`])", "$1");
                int equals = text.indexOf('=');
                if (equals > 0) {
                    variables.put(text.substring(0, equals), text.substring(equals + 1));
                }
            }
            files = machine.units().show(unit, "EnvironmentFiles").lines().toList();
        }
        for (String line : files) {
            variables.putAll(
                    EnvironmentFile.read(
                            Path.of(line.replaceFirst(" \\(ignore_errors=\\w+\\)$", ""))));
        }
        if (files.isEmpty() && file != null) {
            variables.putAll(
                    EnvironmentFile.read(
                            isSingle(file)
                                    ? file.toAbsolutePath()
                                            .resolveSibling("../patroni_env.conf")
                                            .normalize()
                                    : file.resolveSibling("env.conf")));
        }
        return variables;
    }

    private static String baseName(Path file) {
        return String.valueOf(file.getFileName()).replaceFirst("\\.ya?ml$", "");
    }

    private static boolean isSingle(Path file) {
        return baseName(file).equals("config") || baseName(file).equals("patroni");
    }
}
