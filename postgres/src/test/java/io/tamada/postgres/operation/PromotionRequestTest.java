package io.tamada.postgres.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.fencing.Disarming;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.wal.Timeline;
import io.tamada.platform.os.PosixKill;
import io.tamada.postgres.TestInstance;
import io.tamada.postgres.Unprivileged;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nothing takes the request for a promotion back while the server runs.
@Unprivileged
@Tag("slow")
class PromotionRequestTest {

    @TempDir Path root;

    @Test
    void aServerThatWasAskedMayBecomeAPrimaryAlsoUnderTheNextAgent() throws Exception {
        try (TestInstance primary = new TestInstance(root, "node-a");
                TestInstance node = new TestInstance(root, "node-b")) {
            primary.bootstrap();
            node.join(primary);
            assertThat(node.control.observe().mayBePrimary()).isFalse();
            long startup =
                    Long.parseLong(
                            node.query(
                                    "SELECT pid FROM pg_stat_activity"
                                            + " WHERE backend_type = 'startup'"));
            PosixKill.SignalResult _ = PosixKill.signal(startup, PosixKill.SIGSTOP);
            node.begin(new PostgresCommand.Promote(new Timeline(2)));
            node.await(p ->
                    p.task() instanceof ServerTask.Running running
                            && running.progress()
                                    .equals("waiting for the server to leave recovery"));

            try (TestInstance next = node.successor(UnaryOperator.identity())) {
                LocalPostgres seen = next.await(p -> p.status() != null);
                assertThat(seen.task()).isEqualTo(new ServerTask.None());
                assertThat(seen.isStandby()).isTrue();
                assertThat(seen.mayBePrimary()).isTrue();
                assertThat(Disarming.isSafe(seen)).isFalse();

                PosixKill.SignalResult _ = PosixKill.signal(startup, PosixKill.SIGCONT);
                next.awaitStatus(status -> !status.inRecovery());

                next.succeed(new PostgresCommand.Stop(StopMode.FAST));
                next.succeed(new PostgresCommand.StartAsStandby(primary.upstream()));
                next.awaitStatus(ServerStatus::inRecovery);
                assertThat(next.control.observe().mayBePrimary()).isFalse();
            }
        }
    }
}
