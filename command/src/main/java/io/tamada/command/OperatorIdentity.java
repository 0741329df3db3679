package io.tamada.command;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;

/// Identifies the user who runs the command, for the history of configuration changes.
public final class OperatorIdentity {

    private OperatorIdentity() {}

    /// Returns a name such as `alice@ops1`. Under sudo, the user is the one who invoked sudo.
    public static String name() {
        return name(AgentInvocation.callerEnvironment(), AgentInvocation.callerName(), host());
    }

    public static String name(Map<String, String> environment, String user, String host) {
        String caller = environment.getOrDefault("SUDO_USER", "");
        // The name is sent in an HTTP header, so it is limited to printable ASCII characters.
        return ((caller.isEmpty() ? user : caller) + "@" + host).replaceAll("[^!-~]", "?");
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException _) {
            return "localhost";
        }
    }
}
