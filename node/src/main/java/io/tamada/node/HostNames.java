package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.core.net.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The names under which clients may address this node.
interface HostNames {

    /// Returns the names that are known without DNS.
    List<String> own();

    /// Returns the fully qualified names, as far as DNS answers. This method may block.
    List<String> resolved();

    /// The names of this machine, and those in the node's configuration file.
    record OfMachine(AgentSettings agent) implements HostNames {

        private static final Path KERNEL_NAME = Path.of("/proc/sys/kernel/hostname");

        @Override
        public List<String> own() {
            String machine = machineName();
            List<String> names =
                    new ArrayList<>(
                            List.of(
                                    machine,
                                    machine.replaceFirst("\\..*", ""),
                                    agent.name().value(),
                                    agent.rest().connectAddress().host(),
                                    agent.postgresql().connectAddress().host()));
            HostPort proxy = agent.postgresql().proxyAddress();
            if (proxy != null) {
                names.add(proxy.host());
            }
            return names;
        }

        @Override
        public List<String> resolved() {
            List<String> names = new ArrayList<>();
            for (String host : List.of(machineName(), agent.postgresql().connectAddress().host())) {
                try {
                    InetAddress address = InetAddress.getByName(host);
                    String name = address.getCanonicalHostName();
                    // Java returns the address itself when the reverse lookup fails.
                    if (!name.equals(address.getHostAddress())) {
                        names.add(name);
                    }
                } catch (UnknownHostException unknown) {
                    // The machine has no entry in DNS, or DNS is unavailable.
                }
            }
            return names;
        }

        private static String machineName() {
            try {
                return Files.readString(KERNEL_NAME).strip();
            } catch (IOException unreadable) {
                return "localhost";
            }
        }
    }
}
