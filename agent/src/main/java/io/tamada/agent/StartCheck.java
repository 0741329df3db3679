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

/// What an agent asks before anything of it has begun.
final class StartCheck {

    private static final Logger LOG = LoggerFactory.getLogger(StartCheck.class);

    /// Where nobody is the answer comes at once; a busy agent may take its time.
    private static final Duration ADDRESS_PATIENCE = Duration.ofSeconds(5);

    private StartCheck() {}

    /// The directory of PostgreSQL's programs; null, and an error in the log, when there is none.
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

    /// Why this agent's own address cannot be used: an agent of the same name answers there. Asked
    /// before the agent's own API does.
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
