package io.tamada.agent;

import io.tamada.agent.run.NameCheck;
import io.tamada.agent.run.Programs;
import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.rest.peer.AddressProbe;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The checks that an agent runs before it starts any component.
final class StartCheck {

    private static final Logger LOG = LoggerFactory.getLogger(StartCheck.class);

    /// An unused address fails immediately, but a busy agent may be slow to respond.
    private static final Duration ADDRESS_PATIENCE = Duration.ofSeconds(5);

    private StartCheck() {}

    /// Returns PostgreSQL's binary directory. If there is none, logs an error and returns null.
    static @Nullable Path programs(AgentSettings settings) {
        Path configured = settings.postgresql().binaryDirectory();
        Path programs = Programs.directory(configured, System.getenv("PATH"));
        if (programs == null) {
            LOG.error(
                    "postgresql.bin_dir: found no PostgreSQL programs {}; expected the directory"
                            + " that has postgres, initdb and pg_basebackup",
                    configured == null
                            ? "in PATH or under /usr/lib/postgresql"
                            : "in " + configured);
        }
        return programs;
    }

    /// Returns an error message if an agent with the same name responds at this agent's address,
    /// and null otherwise. It must be called before this agent's own API starts.
    static @Nullable String whyAddressTaken(AgentSettings settings) {
        String url = SettingsMapping.profile(settings, "").apiUrl();
        AddressProbe.Agent other =
                new AddressProbe(SettingsMapping.peers(settings)).agentAt(url, ADDRESS_PATIENCE);
        return other != null
                        && other.scope().equals(settings.scope())
                        && other.name().equals(settings.name().value())
                ? NameCheck.taken(settings.name(), url)
                : null;
    }
}
