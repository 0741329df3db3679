package io.tamada.cli.unmanage;

import io.tamada.command.DistributionServers;
import io.tamada.command.Systemctl;
import io.tamada.config.AgentSettings;
import io.tamada.config.PostgresqlSettings;
import io.tamada.postgres.config.ParameterFiles;
import io.tamada.postgres.server.SessionSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The systemd unit with which the distribution's packages run a server.
///
/// @param unit the name without `.service`.
/// @param configDirectory where that unit expects `postgresql.conf`.
/// @param rivals the `start.conf` of each other server that would take the port or the data.
record DistributionService(boolean isDebian, String unit, Path configDirectory, List<Path> rivals) {

    private static final String DEBIAN_PREFIX = "postgresql@";

    /// Returns null if the binaries are not those of a distribution's package.
    static @Nullable DistributionService find(AgentSettings agent, Path binDirectory)
            throws IOException {
        Path data = agent.postgresql().dataDirectory();
        int major = SessionSettings.major(data);
        Path program = binDirectory.resolve("postgres").toRealPath();
        if (program.startsWith("/usr/lib/postgresql/" + major)
                && Files.exists(Path.of("/usr/bin/pg_ctlcluster"))) {
            return ofDebian(DistributionServers.USUAL, major, agent.scope(), agent.postgresql());
        }
        String unit = redHatUnit(program, major);
        return unit == null || Systemctl.show(unit, "LoadState").equals("not-found")
                ? null
                : new DistributionService(false, unit, data, List.of());
    }

    static @Nullable String redHatUnit(Path program, int major) {
        if (program.startsWith("/usr/pgsql-" + major)) {
            return "postgresql-" + major;
        }
        return program.equals(Path.of("/usr/bin/postgres")) ? "postgresql" : null;
    }

    /// Uses the entry of postgresql-common that already stands for this data, or else a new one.
    ///
    /// @param all the directory with the configuration of all servers.
    static DistributionService ofDebian(Path all, int major, String scope, PostgresqlSettings agent)
            throws IOException {
        Path version = all.resolve(Integer.toString(major));
        List<Path> ours = new ArrayList<>();
        for (Path entry : entries(all)) {
            String data =
                    ParameterFiles.read(entry.resolve("postgresql.conf")).get("data_directory");
            if (isSame(entry, agent.configDirectory())) {
                ours.addFirst(entry);
            } else if (data != null && isSame(entry.resolve(data), agent.dataDirectory())) {
                ours.add(entry);
            }
        }
        // The unit reads a dash in the name as a slash.
        Path directory =
                ours.stream()
                        .filter(it -> version.equals(it.getParent()))
                        .filter(it -> String.valueOf(it.getFileName()).matches("[\\w.]+"))
                        .findFirst()
                        .orElseGet(() -> unused(version, scope.replaceAll("\\W", "_")));
        return new DistributionService(
                true,
                DEBIAN_PREFIX + major + "-" + directory.getFileName(),
                directory,
                Stream.concat(
                                DistributionServers.inTheWay(all, agent).stream(),
                                ours.stream()
                                        .filter(DistributionServers::startsAtBoot)
                                        .map(DistributionServers::startFile))
                        .filter(start -> !start.startsWith(directory))
                        .distinct()
                        .toList());
    }

    private static List<Path> entries(Path all) throws IOException {
        if (Files.notExists(all)) {
            return List.of();
        }
        try (Stream<Path> found = Files.walk(all, 2)) {
            return found.filter(it -> Files.exists(it.resolve("postgresql.conf")))
                    .sorted()
                    .toList();
        }
    }

    private static boolean isSame(Path one, Path other) throws IOException {
        return Files.exists(one) && Files.exists(other) && Files.isSameFile(one, other);
    }

    private static Path unused(Path version, String name) {
        Path directory = version.resolve(name);
        for (int number = 2; Files.exists(directory.resolve("postgresql.conf")); number++) {
            directory = version.resolve(name + "_" + number);
        }
        return directory;
    }

    /// Returns the file in which Debian's unit expects the process ID.
    String pidFile() {
        return "/var/run/postgresql/" + unit.substring(DEBIAN_PREFIX.length()) + ".pid";
    }

    /// dnf would also remove PostgreSQL if that was installed as a dependency.
    String removalCommand() {
        return isDebian ? "apt purge tamada" : "dnf remove --noautoremove tamada";
    }
}
