package io.tamada.agent;

import io.tamada.agent.run.NameCheck;
import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.node.NodeServices;
import io.tamada.rest.peer.AddressProbe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The checks that an agent runs before it starts any component.
final class StartupCheck {

    private static final Logger LOG = LoggerFactory.getLogger(StartupCheck.class);

    /// An unused address fails immediately, but a busy agent may be slow to respond.
    private static final Duration ADDRESS_TIMEOUT = Duration.ofSeconds(5);

    private StartupCheck() {}

    /// Returns PostgreSQL's binary directory. If there is none, logs an error and returns null.
    static @Nullable Path binaries(AgentSettings settings) {
        if (settings.tamada().witness()) {
            // A witness runs no program of PostgreSQL, which need not be installed.
            return settings.postgresql().dataDirectory();
        }
        Path configured = settings.postgresql().binaryDirectory();
        Path binDirectory = SettingsMapping.binDirectory(settings);
        if (binDirectory == null) {
            LOG.error(
                    "postgresql.bin_dir: found no PostgreSQL binaries {}; expected the"
                            + " directory that contains postgres, initdb and pg_basebackup",
                    configured == null
                            ? "in PATH or under /usr/lib/postgresql"
                            : "in " + configured);
        }
        return binDirectory;
    }

    /// Returns why this node cannot be the witness that its settings ask for, or null.
    static @Nullable String whyNoWitness(AgentSettings settings, @Nullable NodeServices node) {
        Path data = settings.postgresql().dataDirectory();
        if (!settings.tamada().witness()) {
            return null;
        } else if (node == null) {
            return "tamada.witness: found an external etcd, expected managed etcd, in which the witness votes";
        }
        // Nobody would supervise a server that still runs there.
        return Files.exists(data.resolve("PG_VERSION"))
                ? "tamada.witness: found PostgreSQL data in %s, expected an empty directory; remove this node from the cluster, and set up the witness as a new node"
                        .formatted(data)
                : null;
    }

    /// Returns an error message if an agent with the same name responds at this agent's address,
    /// and null otherwise. It must be called before this agent's own API starts.
    static @Nullable String whyAddressTaken(AgentSettings settings) {
        String url = SettingsMapping.profile(settings, "").apiUrl();
        AddressProbe.Agent other =
                new AddressProbe(SettingsMapping.peers(settings)).agentAt(url, ADDRESS_TIMEOUT);
        return other != null
                        && other.scope().equals(settings.scope())
                        && other.name().equals(settings.name().value())
                ? NameCheck.taken(settings.name(), url)
                : null;
    }
}
