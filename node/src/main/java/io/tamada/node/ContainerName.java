package io.tamada.node;

import io.tamada.core.membership.LastingName;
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

/// The name by which a container is found on a Docker network, as the engine's own name server has
/// it. It stays when the container is started again or made anew; the address does not.
final class ContainerName {

    private static final Logger LOG = LoggerFactory.getLogger(ContainerName.class);

    private static final String DOCKERS_SERVER = "127.0.0.11";

    /// No underscore: URLs may not have one in a host.
    private static final Pattern USABLE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9-]*");

    private static final Pattern SHORT_ID = Pattern.compile("[0-9a-f]{12}");

    private ContainerName() {}

    /// Null outside of such a network.
    static @Nullable LastingName find() {
        try {
            if (!asksDocker(Files.readAllLines(Path.of("/etc/resolv.conf")))) {
                return null;
            }
            String address = OwnHost.guess();
            String told = pointer(address);
            String name = usable(told);
            if (name == null) {
                LOG.warn(
                        "the container has {}; the others know this node by the container's id, which"
                                + " changes when it is made anew: give it a name of letters, digits and"
                                + " hyphens, or set NODE_HOST",
                        told == null ? "no name" : "the name " + told + ", which no URL may have");
                // The first digits of the container's id: another one when it is made anew.
                String host = Files.readString(Path.of("/etc/hostname")).strip();
                name = SHORT_ID.matcher(host).matches() ? host : null;
            }
            return name == null ? null : new LastingName(address, name);
        } catch (IOException unreadable) {
            return null;
        }
    }

    static boolean asksDocker(List<String> resolver) {
        return resolver.stream()
                .anyMatch(line -> line.matches("nameserver\\s+" + DOCKERS_SERVER + "\\s*"));
    }

    /// The container's name without the network's behind it.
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
