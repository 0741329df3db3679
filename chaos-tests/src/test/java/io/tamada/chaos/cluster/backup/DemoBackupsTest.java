package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.TestSignal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Without a terminal, `tamada demo --backups` drops and restores its table once by itself.
@Thorough
@Tag("slow")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class DemoBackupsTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(6);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

    /// `./tamada demo` would first install packages and build the program.
    private static final String RUN_BUILT =
            """
            root=$(dirname "$0")
            for part in common java run; do . "$root/scripts/lib/$part.sh"; done
            run_built "$@"
            """;

    @TempDir Path root;

    @Test
    void theDemoGetsADroppedTableBack() {
        Path elsewhere = root.resolve("elsewhere");
        Launched demo =
                Launched.start(
                        Launched.As.CALLER,
                        root,
                        root.resolve("demo.log"),
                        Map.of("TAMADA_BACKUP_REPOSITORY", elsewhere.toString()),
                        List.of(
                                "sh",
                                "-c",
                                RUN_BUILT,
                                AgentProgram.launcher().toString(),
                                "demo",
                                "--backups",
                                "--nodes=1",
                                "--for=5s"));
        try {
            Await.until("the end of the demo", TIMEOUT, () -> !demo.isAlive(), demo::output);
        } finally {
            if (demo.isAlive()) {
                demo.signal(TestSignal.TERM);
            }
            assertThat(demo.exitWithin(STOP_TIMEOUT)).as(demo.output()).isZero();
        }

        assertThat(demo.output())
                .containsSubsequence(
                        "DROP TABLE orders",
                        "restore --to-dir",
                        "$ pg_dump",
                        "$ psql",
                        "all 1000 rows are back",
                        "--remove",
                        "backups: 1   restorable:",
                        "Everything is stopped and removed.");
        assertThat(elsewhere).as("the demo ignores the user's variables").doesNotExist();
    }
}
