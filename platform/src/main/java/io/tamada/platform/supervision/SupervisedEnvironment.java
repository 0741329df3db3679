package io.tamada.platform.supervision;

import java.util.List;
import java.util.Map;

/// The environment of programs beside the agent: next to nothing. The agent's own has passwords in
/// it, and etcd takes every variable that begins with `ETCD_` for a setting, and one that
/// contradicts its command line for a reason to end.
public final class SupervisedEnvironment {

    private static final List<String> KEPT =
            List.of("PATH", "HOME", "TZ", "GOMAXPROCS", "GOGC", "GOMEMLIMIT", "GODEBUG");

    private SupervisedEnvironment() {}

    /// Replaces what a process would inherit from the agent.
    public static void replace(Map<String, String> environment) {
        environment.keySet().retainAll(KEPT);
        environment.putIfAbsent("PATH", "/usr/local/bin:/usr/bin:/bin");
        environment.put("LC_ALL", "C");
        if (System.getProperty("os.arch", "").equals("aarch64")) {
            // etcd 3.4 runs there, and wants to be told that this is meant.
            environment.put("ETCD_UNSUPPORTED_ARCH", "arm64");
        }
    }
}
