package io.tamada.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerStatus.ReplayWait;
import io.tamada.core.postgres.StopMode;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real standby reports each way in which its replay can wait on purpose.
@Unprivileged
@Tag("slow")
class ReplayWaitTest {

    @TempDir Path root;

    @Test
    void aPauseAConflictAndAnApplyDelayAreRecognized() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b =
                        new TestInstance(
                                root,
                                "node-b",
                                TestInstance.parameters(
                                        Map.of("max_standby_streaming_delay", "-1")))) {
            a.bootstrap();
            a.query("CREATE TABLE t AS SELECT 1 AS n");
            b.join(a);

            b.query("SELECT pg_wal_replay_pause()");
            b.control.configure(
                    TestInstance.config(new TreeMap<>(Map.of("max_connections", "200"))));
            ServerStatus paused = b.awaitStatus(s -> s.replayPaused() && s.pendingRestart());
            assertThat(paused.replayWait()).isEqualTo(ReplayWait.PAUSE);
            assertThat(paused.whyReplayWaits()).as("a reason to restart").isNull();
            b.query("SELECT pg_wal_replay_resume()");

            try (Connection reader = b.connect();
                    Statement statement = reader.createStatement()) {
                statement.execute("BEGIN; SELECT * FROM t");
                a.query("ALTER TABLE t ADD COLUMN m int");
                b.awaitStatus(s -> s.replayWait() == ReplayWait.RECOVERY_CONFLICT);
            }
            b.awaitStatus(s -> !s.replayWaitsOnPurpose());

            b.query("ALTER SYSTEM SET recovery_min_apply_delay = '1h'");
            b.query("SELECT pg_reload_conf()");
            b.await(p -> p.recoveryProgress().applyDelay().equals(Duration.ofHours(1)));
            a.query("DELETE FROM t");
            b.awaitStatus(s -> s.replayWait() == ReplayWait.APPLY_DELAY);

            // A change of upstream rewrites the files of this freshly cloned standby.
            b.begin(new PostgresCommand.Follow(null));
            b.awaitStatus(s -> s.upstream() == null);
            assertThat(b.file("postgresql.auto.conf")).contains("recovery_min_apply_delay");

            b.succeed(new PostgresCommand.Stop(StopMode.FAST));
            b.succeed(new PostgresCommand.StartAsStandby(a.upstream()));
            assertThat(b.awaitStatus(s -> s.replayWait() == ReplayWait.APPLY_DELAY).replaysOwn())
                    .isTrue();
            assertThat(b.query("SELECT count(*) FROM t")).isEqualTo("1");
        }
    }
}
