package io.tamada.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class RestoredConfigTest {

    private static final String ORIGINAL =
            """
            {"ttl": 30, "loop_wait": 10, "retry_timeout": 10, "pause": true,
             "synchronous_mode": true, "synchronous_mode_strict": true,
             "slots": {"db2": {"type": "physical"}},
             "tamada": {"pause_reason": "repair", "tls_names": ["db.test"],
               "backup": {"repository": "/mnt/a", "credentials": "backup-1", "retention": "30d"}},
             "postgresql": {"pg_hba": ["host app app 10.0.0.0/8 md5"],
               "parameters": {"work_mem": "7MB", "random_page_cost": 1.1, "archive_command": "cp"}}}
            """;

    @TempDir Path root;

    /// Returns `bootstrap.dcs` as the agent reads it.
    private JsonNode dynamic(RestoredConfig restored, boolean keepsWal, String... arguments)
            throws Exception {
        SetupOptions options = new SetupOptions();
        new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
        NodePlan plan = new SetupPrompts(options, Map.of(), null).plan(null, false);
        Map<String, Object> file =
                restored.appliedTo(NodeConfig.of(plan, root, root), plan, keepsWal);
        return new ObjectMapper()
                .valueToTree(
                        NodeDraft.of(plan, file, Map.of(), root).settings().bootstrap().dynamic());
    }

    @Test
    void theSettingsReturnWithoutThoseThatDescribeTheOriginal() throws Exception {
        RestoredConfig restored = RestoredConfig.of(ORIGINAL, "local all all trust");
        JsonNode config = dynamic(restored, true);

        assertThat(restored.omitted()).containsExactly("pause", "tamada.pause_reason", "slots");
        assertThat(config.toString())
                .contains("\"ttl\":30", "7MB", "1.1", "db.test", "30d", "synchronous_mode_strict")
                .containsSubsequence("hostssl replication tamada_replicator", "host app app")
                .doesNotContain("pause", "db2", "/mnt/a", "backup-1", "trust", "all all all");
        assertThat(config.at("/postgresql/parameters/archive_command").asText())
                .isEqualTo(ManagedArchiveCommand.ARCHIVE);
    }

    @Test
    void optionsOverrideTheOriginal() throws Exception {
        JsonNode config =
                dynamic(
                        RestoredConfig.of(ORIGINAL, ""),
                        false,
                        "--ttl=8",
                        "--synchronous=off",
                        "--pooling");

        assertThat(config.toString())
                .contains("\"ttl\":8", "\"loop_wait\":2", "\"enabled\":true", "db.test")
                .doesNotContain("synchronous_mode");
        assertThat(config.at("/postgresql/parameters/archive_command").asText())
                .isEqualTo(ManagedArchiveCommand.NONE);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "[]", "{\"ttl\":"})
    void withoutAUsableFileTheClusterGetsInitialSettingsAndKeepsItsClientRules(
            @Nullable String json) throws Exception {
        JsonNode config = dynamic(RestoredConfig.of(json, "# comment\nhost a a ::1/128 md5"), true);

        assertThat(config.toString())
                .contains("\"ttl\":5", "host a a ::1/128 md5")
                .doesNotContain("all all all");
    }

    @Test
    void onlyAnUnfinishedRestoreMayBeOverwritten() throws Exception {
        Path data = Files.createDirectory(root.resolve("main"));
        Path state = Files.createDirectory(root.resolve("main.tamada"));
        NodeRestore.checkDirectories(data);

        Files.createDirectory(state.resolve("backup"));
        assertThatThrownBy(() -> NodeRestore.checkDirectories(data))
                .hasMessageContaining("main.tamada");

        Files.createFile(data.resolve("PG_VERSION"));
        Files.createFile(state.resolve("restore-in-progress"));
        NodeRestore.checkDirectories(data);

        Files.createFile(state.resolve("cluster.json"));
        assertThatThrownBy(() -> NodeRestore.checkDirectories(data))
                .hasMessageContaining("existing files");
    }
}
