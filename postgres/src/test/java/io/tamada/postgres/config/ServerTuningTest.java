package io.tamada.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.cluster.ClusterConfig.TuningSettings;
import io.tamada.platform.json.Json;
import io.tamada.postgres.TestInstance;
import io.tamada.postgres.config.ServerTuning.TunedParameters;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.tuning.NodeResources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerTuningTest {

    private static final PostgresSection ON =
            PostgresSection.DEFAULTS.withTuning(new TuningSettings(true, 1024, ""));

    @TempDir private Path root;
    private InstanceSettings settings;

    @BeforeEach
    void createDirectories() throws IOException {
        settings = TestInstance.settings(root, "a", 5432).withParameters(new TreeMap<>());
        Files.createDirectories(settings.dataDirectory());
        Files.createDirectories(settings.stateDirectory());
    }

    @Test
    void nothingIsTunedUnlessItIsAskedFor() throws IOException {
        assertThat(new ServerTuning(settings).parameters(PostgresSection.DEFAULTS))
                .isEqualTo(TunedParameters.NONE);
    }

    @Test
    void onlyTheLinesOfInitdbAreOverridden() throws IOException {
        Files.writeString(
                settings.dataDirectory().resolve("postgresql.base.conf"),
                "shared_buffers = 128MB\t# min 128kB\nmax_wal_size = 1GB\nmin_wal_size = 80MB\nmax_wal_size = 1GB\ninclude 'own.conf'\n");
        Files.writeString(settings.dataDirectory().resolve("own.conf"), "min_wal_size = 80MB\n");

        TunedParameters tuned =
                new ServerTuning(settings)
                        .parameters(ON.withParameters(new TreeMap<>(Map.of("Work_Mem", "9MB"))));

        assertThat(tuned.trailing())
                .containsEntry("shared_buffers", "160MB")
                .doesNotContainKeys("max_wal_size", "min_wal_size");
        assertThat(tuned.leading())
                .containsKey("effective_cache_size")
                .doesNotContainKey("work_mem");
    }

    @Test
    void aRunningServerKeepsItsValuesAcrossARestartOfTheAgent() throws IOException {
        var earlier =
                new ServerTuning.Measurement(
                        ON.tuning(), new NodeResources(512, "", 1, 9000, 9000, 512, 0, 512, false));
        Json.MAPPER.writeValue(settings.stateDirectory().resolve("tuning.json").toFile(), earlier);
        var tuning = new ServerTuning(settings);
        assertThat(tuning.parameters(ON).trailing()).containsEntry("shared_buffers", "32MB");
        tuning.expire();
        assertThat(tuning.parameters(ON).trailing()).containsEntry("shared_buffers", "160MB");
    }

    @Test
    void aRestoreDoesNotInheritTheValuesOfAnotherMachine() throws IOException {
        Path file =
                Files.writeString(
                        root.resolve("postgresql.conf"),
                        "shared_buffers = '64GB' # tuned for this node\nwork_mem = '9MB'\n");
        assertThat(ParameterFiles.read(file)).containsOnlyKeys("work_mem");
    }
}
