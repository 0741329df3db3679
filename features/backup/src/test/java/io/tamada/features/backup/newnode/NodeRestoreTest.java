package io.tamada.features.backup.newnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.postgres.config.ManagedArchiveCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeRestoreTest {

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

    @Test
    void theSettingsReturnWithoutThoseThatDescribeTheOriginal() {
        List<String> warnings = new ArrayList<>();
        var data = OriginalConfig.of(ORIGINAL, "").provided(true, root, warnings::add);

        assertThat(warnings)
                .singleElement()
                .asString()
                .contains(": pause, tamada.pause_reason, slots;");
        assertThat(String.valueOf(data.config()))
                .contains("ttl=30", "7MB", "1.1", "db.test", "30d", "synchronous_mode_strict")
                .doesNotContain("pause", "db2", "/mnt/a", "backup-1");
        assertThat(data.parameters())
                .containsEntry("archive_command", ManagedArchiveCommand.ARCHIVE);
    }

    @Test
    void theArchiveCommandOfARoleIsNotRestored() {
        String json =
                """
                {"postgresql": {"parameters_primary": {"Archive_Command": "push", "jit": "off"}}}\
                """;

        assertThat(
                        String.valueOf(
                                OriginalConfig.of(json, "").provided(true, root, _ -> {}).config()))
                .contains("jit=off")
                .doesNotContain("push");
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "[]", "{\"ttl\":"})
    void anUnusableFileCausesOnlyAWarning(@Nullable String json) {
        List<String> warnings = new ArrayList<>();
        var data = OriginalConfig.of(json, "rules").provided(false, root, warnings::add);

        assertThat(warnings).singleElement().asString().contains("no dynamic configuration");
        assertThat(data.config()).isNull();
        assertThat(data.hbaFile()).isEqualTo("rules");
        assertThat(data.parameters()).containsEntry("archive_command", ManagedArchiveCommand.NONE);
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
