package io.tamada.command;

import io.tamada.config.AgentSettings;
import io.tamada.config.PostgresqlSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the PostgreSQL servers that the Debian and Ubuntu packages start at boot.
public final class DistributionServers {

    public static final Path USUAL = Path.of("/etc/postgresql");

    /// Matches the line in `start.conf` that enables the start at boot.
    public static final String AUTO = "(?m)^[ \\t]*auto\\b";

    private DistributionServers() {}

    public static Path startFile(Path configuration) {
        return configuration.resolve("start.conf");
    }

    public static boolean startsAtBoot(Path configuration) {
        return has(startFile(configuration), AUTO);
    }

    /// A witness uses no port of PostgreSQL, so no server is in its way.
    public static List<Path> inTheWay(Path all, AgentSettings agent) {
        return agent.tamada().witness() ? List.of() : inTheWay(all, agent.postgresql());
    }

    /// Returns the `start.conf` of each server that would use the agent's data or its port.
    public static List<Path> inTheWay(Path all, PostgresqlSettings agent) {
        String samePort = "(?m)^\\s*port\\s*=?\\s*'?" + agent.listen().port() + "\\b";
        try (Stream<Path> found = Files.walk(all, 2)) {
            return found.filter(DistributionServers::startsAtBoot)
                    .filter(one ->
                            one.equals(agent.configDirectory())
                                    || has(one.resolve("postgresql.conf"), samePort))
                    .map(DistributionServers::startFile)
                    .toList();
        } catch (IOException | UncheckedIOException otherDistribution) {
            return List.of();
        }
    }

    private static boolean has(Path file, String pattern) {
        try {
            return Pattern.compile(pattern)
                    .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .find();
        } catch (IOException absent) {
            return false;
        }
    }
}
