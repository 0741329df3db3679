package io.tamada.cli.doctor;

import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.features.api.Diagnosis;
import io.tamada.platform.process.ShortCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the versions of the programs that are installed on this node.
record VersionChecks(Diagnosis diagnosis) {

    private static final Path PACKAGED_PGBOUNCER = Path.of("/usr/sbin/pgbouncer");

    void run(AgentSettings agent, boolean managedEtcd, boolean pooling) {
        Path binaries = SettingsMapping.binDirectory(agent);
        check(
                CalledProgram.POSTGRESQL,
                binaries == null ? null : binaries.resolve("postgres"),
                "--version");
        check(CalledProgram.ETCD, managedEtcd ? find("etcd") : null, "--version");
        check(CalledProgram.HAPROXY, find("haproxy"), "-v");
        check(CalledProgram.PGBACKREST, find("pgbackrest"), "version");
        Path pooler = pooling ? find("pgbouncer") : null;
        if (!PACKAGED_PGBOUNCER.equals(pooler)
                || !CalledProgram.isCorrectedByDebian(
                        output("dpkg-query", "--show", "--showformat=${Version}", "pgbouncer"))) {
            check(CalledProgram.PGBOUNCER, pooler, "--version");
        }
    }

    private void check(CalledProgram program, @Nullable Path file, String option) {
        CalledProgram.ReleaseWarning warning =
                file == null ? null : program.warning(output(file.toString(), option));
        if (warning != null) {
            diagnosis.warn(program.label(), warning.finding(), warning.remedy());
        }
    }

    private static @Nullable Path find(String name) {
        return Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1))
                .map(directory -> Path.of(directory, name))
                .filter(file -> file.isAbsolute() && Files.isExecutable(file))
                .findFirst()
                .orElse(null);
    }

    /// The checks of the features report a program that cannot be run.
    private static String output(String... command) {
        try {
            return ShortCommand.run(List.of(command), "");
        } catch (IOException _) {
            return "";
        }
    }
}
