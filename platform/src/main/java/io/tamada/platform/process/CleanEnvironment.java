package io.tamada.platform.process;

import io.tamada.platform.os.Privileges;
import io.tamada.platform.os.UnixUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Builds the environment of child processes from the agent's own environment, without the
/// variables that could interfere with them.
///
/// PostgreSQL's client variables could redirect a tool to another server or contain a password. The
/// agent's own settings may also contain passwords. If `HOME` belongs to another user, as it does
/// after root privileges are dropped, libpq fails on certificates that it cannot read.
public final class CleanEnvironment {

    /// These variables describe root's session, and are wrong for the user to which this process
    /// has switched.
    private static final List<String> OF_THE_SESSION =
            List.of("SUDO_USER", "SUDO_UID", "SUDO_GID", "SUDO_COMMAND", "MAIL", "XDG_RUNTIME_DIR");

    /// The launcher sets this variable for the JVM. PostgreSQL should use the default of glibc.
    private static final String FOR_JAVA_ONLY = "MALLOC_ARENA_MAX";

    /// This variable holds the user's `LC_ALL` if the launcher has overridden it for Java. It is
    /// empty if the user had not set `LC_ALL`.
    private static final String USERS_LOCALE = "TAMADA_LC_ALL";

    /// These variables contain secrets of the agent, which scripts do not need.
    private static final Set<String> SECRETS =
            Set.of(
                    "POSTGRES_SUPERUSER_PASSWORD",
                    "POSTGRES_REPLICATION_PASSWORD",
                    "CLUSTER_SECRET",
                    "RESTAPI_PASSWORD",
                    "TAMADA_WEBHOOK_URL",
                    "TAMADA_WEBHOOK_SECRET",
                    "TAMADA_EMAIL_PASSWORD",
                    "LOCATION_API_URLS");

    /// These are secrets of the agent only together with `RESTORE_FROM`. Without it, they may
    /// belong to a script of the user.
    private static final Set<String> RESTORE_SECRETS =
            Set.of(
                    "RESTORE_S3_KEY",
                    "RESTORE_S3_SECRET",
                    "RESTORE_AZURE_KEY",
                    "RESTORE_PASSPHRASE");

    private CleanEnvironment() {}

    /// Returns the environment in which the user has started this command, for a program that the
    /// command runs on the user's behalf.
    public static Map<String, String> ofCaller() {
        Map<String, String> environment = new TreeMap<>(System.getenv());
        environment.keySet().removeAll(List.of(FOR_JAVA_ONLY, USERS_LOCALE));
        restoreLocale(System.getenv(), environment);
        return environment;
    }

    private static void restoreLocale(
            Map<String, String> inherited, Map<String, String> environment) {
        String locale = inherited.get(USERS_LOCALE);
        if (locale != null) {
            environment.remove("LC_ALL");
            if (!locale.isEmpty()) {
                environment.put("LC_ALL", locale);
            }
        }
    }

    /// Returns the environment for the server and `initdb`. It keeps the user's locale, which
    /// determines the collation that `initdb` chooses.
    public static Map<String, String> forServer() {
        return of(System.getenv());
    }

    /// Returns the environment for tools whose output is parsed, and must therefore be in English.
    public static Map<String, String> forTool() {
        Map<String, String> environment = of(System.getenv());
        environment.keySet().removeIf(name -> name.startsWith("LC_") || name.equals("LANGUAGE"));
        environment.put("LC_ALL", "C");
        return environment;
    }

    public static Map<String, String> of(Map<String, String> inherited) {
        Map<String, String> environment = new TreeMap<>();
        for (Map.Entry<String, String> entry : inherited.entrySet()) {
            if (!isMisleading(entry.getKey())) {
                environment.put(entry.getKey(), entry.getValue());
            }
        }
        if (inherited.containsKey("RESTORE_FROM")) {
            environment.keySet().removeAll(RESTORE_SECRETS);
        }
        restoreLocale(inherited, environment);
        environment.putIfAbsent("PATH", "/usr/local/bin:/usr/bin:/bin");
        String home = home(inherited.get("HOME"));
        environment.remove("HOME");
        if (home != null) {
            environment.put("HOME", home);
        }
        UnixUser user = Privileges.changedTo();
        if (user != null) {
            environment.put("USER", user.name());
            environment.put("LOGNAME", user.name());
            environment.keySet().removeAll(OF_THE_SESSION);
        }
        return environment;
    }

    private static boolean isMisleading(String name) {
        // The variables of libpq have no underscore. Those of archiving tools, such as
        // `PGBACKREST_*`, are kept.
        return (name.startsWith("PG") && name.indexOf('_') < 0)
                || name.equals("PG_GRANDPARENT_PID")
                || name.startsWith("PATRONI_")
                || name.startsWith("TAMADA_")
                || name.startsWith("KUBERNETES_")
                || name.startsWith("JAVA_TOOL_OPTIONS")
                || SECRETS.contains(name)
                || name.equals(FOR_JAVA_ONLY)
                || name.equals("NOTIFY_SOCKET")
                || name.equals("OLDPWD");
    }

    private static @Nullable String home(@Nullable String inherited) {
        if (inherited != null && isOurs(Path.of(inherited))) {
            return inherited;
        }
        try {
            for (String line : Files.readAllLines(Path.of("/etc/passwd"))) {
                String[] fields = line.split(":", -1);
                if (fields.length >= 6
                        && fields[2].equals(Integer.toString(effectiveUser()))
                        && isOurs(Path.of(fields[5]))) {
                    return fields[5];
                }
            }
        } catch (IOException unreadable) {
            return null;
        }
        return null;
    }

    private static boolean isOurs(Path directory) {
        try {
            return Files.isDirectory(directory) && owner(directory) == effectiveUser();
        } catch (IOException foreign) {
            return false;
        }
    }

    public static int owner(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
    }

    /// Returns the effective user ID, which is the owner of the files in `/proc/self`.
    public static int effectiveUser() throws IOException {
        return (Integer) Files.getAttribute(Path.of("/proc/self/stat"), "unix:uid");
    }
}
