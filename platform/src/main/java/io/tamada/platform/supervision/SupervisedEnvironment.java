package io.tamada.platform.supervision;

import java.util.List;
import java.util.Map;

/// The minimal environment of supervised child processes. The agent's own environment contains
/// passwords. In addition, etcd treats every `ETCD_` variable as a setting, and exits if one
/// conflicts with its command line.
public final class SupervisedEnvironment {

    private static final List<String> KEPT =
            List.of("PATH", "HOME", "TZ", "GOMAXPROCS", "GOGC", "GOMEMLIMIT", "GODEBUG");

    private SupervisedEnvironment() {}

    /// Reduces the environment that a process would inherit from the agent.
    public static void replace(Map<String, String> environment) {
        environment.keySet().retainAll(KEPT);
        environment.putIfAbsent("PATH", "/usr/local/bin:/usr/bin:/bin");
        environment.put("LC_ALL", "C");
        if (System.getProperty("os.arch", "").equals("aarch64")) {
            // etcd 3.4 works on arm64, but refuses to start there without this variable.
            environment.put("ETCD_UNSUPPORTED_ARCH", "arm64");
        }
    }
}
