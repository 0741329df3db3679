package io.tamada.postgres.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.StopMode;
import io.tamada.postgres.TestInstance;
import io.tamada.postgres.Unprivileged;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Unprivileged
@Tag("slow")
class ArchiveBacklogTest {

    @TempDir Path root;

    @Test
    void archiveCommandDoesNotReplaceArchiveLibrary() throws Exception {
        try (TestInstance node =
                new TestInstance(
                        root, "node-a", TestInstance.parameters(Map.of("archive_mode", "on")))) {
            node.bootstrap();
            assumeTrue(node.awaitStatus(_ -> true).serverVersion() >= 150_000);
            String segment = node.query("SELECT pg_walfile_name(pg_switch_wal())");
            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            Path data = node.settings.dataDirectory();
            Path settings = data.resolve("postgresql.auto.conf");
            Path ready = data.resolve("pg_wal/archive_status/" + segment + ".ready");

            Files.writeString(
                    settings,
                    "archive_command = 'cp %%p %s/%%f'\narchive_library = 'basic_archive'\n"
                            .formatted(root));
            node.control.archiveBeforeExit();
            assertThat(ready).exists();
            assertThat(root.resolve(segment)).doesNotExist();

            Files.writeString(settings, "archive_library = ''\n", StandardOpenOption.APPEND);
            node.control.archiveBeforeExit();
            assertThat(ready).doesNotExist();
            assertThat(root.resolve(segment)).exists();
        }
    }
}
