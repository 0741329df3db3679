package io.tamada.cli.setup;

import io.tamada.platform.process.CleanEnvironment;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Selects the variables that the agent takes over from Patroni.
///
/// Patroni passes its environment on to PostgreSQL, callbacks and replica creation methods, and any
/// variable may matter to a tool there. Therefore every variable is kept, except those that only
/// describe Patroni's own process or login session.
public final class PatroniEnvironment {

    private static final Pattern OF_THE_PROCESS =
            Pattern.compile(
                    // Shells and login sessions.
                    "_|USER|USERNAME|LOGNAME|SHELL|SHLVL|PWD|OLDPWD|MAIL|HOSTNAME|PS[1-4]|IFS|LS_COLORS"
                            + "|TERM|COLORTERM|DISPLAY|TMUX|TMUX_PANE|STY|MOTD_SHOWN|SUDO_.*"
                            + "|SSH_(CLIENT|CONNECTION|TTY)|XDG_(SESSION_.*|RUNTIME_DIR|SEAT|VTNR)"
                            + "|DBUS_SESSION_BUS_ADDRESS"
                            // Service managers.
                            + "|INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_EXEC_PID|NOTIFY_SOCKET|MAINPID"
                            + "|MANAGERPID|PIDFILE|LISTEN_(PID|FDS|FDNAMES)|WATCHDOG_(PID|USEC)"
                            + "|MEMORY_PRESSURE_.*|SUPERVISOR_.*"
                            + "|(RUNTIME|STATE|CACHE|LOGS|CONFIGURATION|CREDENTIALS)_DIRECTORY");

    /// These would change the agent's own Java virtual machine.
    private static final Pattern FOR_JAVA =
            Pattern.compile("JAVA_TOOL_OPTIONS|_JAVA_OPTIONS|JDK_JAVA_OPTIONS");

    /// systemd gives every service this value.
    private static final Pattern DEFAULT_PATH =
            Pattern.compile(
                    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin(:/sbin:/bin)?(:/snap/bin)?");

    private PatroniEnvironment() {}

    /// @param earlier the agent's environment file as an earlier run has written it, and as the
    ///     operator may have extended it since.
    /// @param homes the home directories of the users that Patroni may run as.
    static SortedMap<String, String> forAgent(
            PatroniService patroni, Map<String, String> earlier, List<String> homes) {
        // After the swap, that file is the only record of the running Patroni's environment.
        if (!patroni.isRunning() && !earlier.isEmpty()) {
            return new TreeMap<>(earlier);
        }
        SortedMap<String, String> variables = new TreeMap<>(earlier);
        variables.keySet().removeIf(PatroniEnvironment::isSetting);
        patroni.variables()
                .forEach((name, value) -> {
                    if (isKept(name, value, homes)) {
                        variables.put(name, value);
                    }
                });
        return variables;
    }

    /// Whether a process that another service starts needs this variable too.
    public static boolean isKept(String name, String value, List<String> homes) {
        return switch (name) {
            case "HOME" -> !homes.contains(value);
            case "PATH" -> !DEFAULT_PATH.matcher(value).matches();
            default ->
                    name.matches(EnvironmentFile.NAME)
                            && !OF_THE_PROCESS.matcher(name).matches()
                            && !FOR_JAVA.matcher(name).matches();
        };
    }

    /// The variables that PostgreSQL receives from Patroni but will not receive from the agent.
    static List<String> notPassedOn(PatroniService patroni) {
        Map<String, String> passedOn = CleanEnvironment.of(patroni.variables());
        return patroni.variables().keySet().stream()
                .filter(name -> FOR_JAVA.matcher(name).matches() || !passedOn.containsKey(name))
                .filter(name -> !isSetting(name) && !name.startsWith("KUBERNETES_"))
                .filter(name -> !OF_THE_PROCESS.matcher(name).matches())
                .filter(name -> !name.equals("HOME") && !name.equals("MALLOC_ARENA_MAX"))
                .toList();
    }

    private static boolean isSetting(String name) {
        return name.startsWith("PATRONI_");
    }
}
