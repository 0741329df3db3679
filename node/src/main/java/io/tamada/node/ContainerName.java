package io.tamada.node;

import io.tamada.core.membership.StableHostName;
import io.tamada.dcs.DnsRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.naming.NamingException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the name of this container on a Docker network by querying Docker's embedded DNS server.
/// Unlike the IP address, the name is stable when the container is restarted or recreated.
final class ContainerName {

    private static final Logger LOG = LoggerFactory.getLogger(ContainerName.class);

    private static final String DOCKERS_SERVER = "127.0.0.11";

    /// Underscores are excluded because the host of a URL must not contain them.
    private static final Pattern USABLE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9-]*");

    private static final Pattern SHORT_ID = Pattern.compile("[0-9a-f]{12}");

    private ContainerName() {}

    /// Returns null outside a Docker network, or if the container has no usable name.
    static @Nullable StableHostName find() {
        try {
            if (!usesDockerDns(Files.readAllLines(Path.of("/etc/resolv.conf")))) {
                return null;
            }
            String address = OwnHost.guess();
            String told = pointer(address);
            String name = usable(told);
            if (name == null) {
                // The default host name is a prefix of the container ID, which changes when the
                // container is recreated.
                String host = Files.readString(Path.of("/etc/hostname")).strip();
                if (!SHORT_ID.matcher(host).matches()) {
                    return null;
                }
                name = host;
                LOG.warn(
                        "the container has {}, so other nodes address it by the container"
                                + " ID, which changes when the container is recreated; give it a name"
                                + " of letters, digits and hyphens, or set NODE_HOST",
                        told == null
                                ? "no name"
                                : "the name " + told + ", which is not valid in a URL");
            }
            return name == null ? null : new StableHostName(address, name);
        } catch (IOException unreadable) {
            return null;
        }
    }

    static boolean usesDockerDns(List<String> resolver) {
        return resolver.stream()
                .anyMatch(line -> line.matches("nameserver\\s+" + DOCKERS_SERVER + "\\s*"));
    }

    /// Returns the container's name without the network suffix, or null if the name is not valid in
    /// a URL.
    static @Nullable String usable(@Nullable String pointer) {
        String name = pointer == null ? "" : pointer.replaceFirst("\\..*", "");
        return USABLE.matcher(name).matches() ? name : null;
    }

    private static @Nullable String pointer(String address) {
        String[] parts = address.split("\\.", -1);
        String question =
                parts[3] + "." + parts[2] + "." + parts[1] + "." + parts[0] + ".in-addr.arpa";
        try {
            List<String> names = DnsRecords.of("dns://" + DOCKERS_SERVER, question, "PTR");
            return names.isEmpty() ? null : names.getFirst();
        } catch (NamingException none) {
            return null;
        }
    }
}
