package io.tamada.postgres;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.postgres.config.DataRequirements;
import io.tamada.postgres.config.ServerParameterCheck;
import io.tamada.postgres.config.ServerParameters;
import io.tamada.postgres.config.StartTrial;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/// Asks the PostgreSQL of this machine about parameters, beside the agent that runs it or without
/// one. Writes nothing near the data.
public final class LocalParameters {

    private LocalParameters() {}

    /// Values of the dynamic configuration for which every member would take the default, each with
    /// what is expected instead.
    public static SortedMap<String, String> unusable(Map<String, String> dynamic) {
        return ServerParameters.unusable(dynamic);
    }

    /// What the data of this machine need and would not get, a sentence for each parameter.
    public static List<String> tooLittle(
            InstanceSettings settings, ClusterConfig.PostgresSection wanted) throws IOException {
        return DataRequirements.unmet(settings, wanted);
    }

    /// Whether there is an instance that this user can look into.
    public static boolean isAvailable(InstanceSettings settings) {
        return Files.isReadable(settings.dataDirectory().resolve("PG_VERSION"));
    }

    /// Why no server would start with this, a sentence for each reason.
    public static List<String> whyNoStart(
            InstanceSettings settings, ClusterConfig.PostgresSection wanted)
            throws IOException, InterruptedException {
        return StartTrial.errors(
                settings,
                Path.of(System.getProperty("java.io.tmpdir")),
                wanted,
                refused(settings, wanted));
    }

    /// The parameters that the server would not start with, each with its reason.
    public static SortedMap<String, String> refused(
            InstanceSettings settings, ClusterConfig.PostgresSection wanted)
            throws IOException, InterruptedException {
        Path scratch = Files.createTempDirectory("tamada-check");
        try {
            return new ServerParameterCheck(settings, new StateDirectory(scratch), "check")
                    .refused(ServerParameters.of(settings, wanted, Map.of()).all());
        } finally {
            try (Stream<Path> all = Files.walk(scratch)) {
                for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }
}
