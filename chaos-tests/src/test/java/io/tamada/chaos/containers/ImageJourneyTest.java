package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.JourneySteps;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.KeptLogs;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs the image through Testcontainers, and does to it what a container platform does.
@Shipped
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ImageJourneyTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final JourneySteps steps = new JourneySteps("image");
    private @Nullable Fleet started;

    @RegisterExtension
    final AfterTestExecutionCallback cleanup =
            context -> {
                try (Fleet fleet = started) {
                    if (fleet != null && context.getExecutionException().isPresent()) {
                        fleet.writeLogs(KeptLogs.directoryOf(context));
                    }
                }
            };

    @Test
    void containersAreKilledAddedAndRemovedWithoutALostCommit() throws Exception {
        Fleet fleet = new Fleet();
        started = fleet;
        steps.run(
                "start three containers",
                () -> {
                    IntStream.rangeClosed(1, 3).forEach(fleet::start);
                    fleet.awaitHealthy(3, 3, TIMEOUT);
                });
        try (SteadyWriter writer = SteadyWriter.begin(fleet::addresses, TIMEOUT)) {
            steps.run(
                    "kill the leader's container, and start it again",
                    () -> {
                        writer.awaitWrite(TIMEOUT, fleet::tails);
                        var _ =
                                Await.until(
                                        "a synchronous standby",
                                        TIMEOUT,
                                        () ->
                                                fleet.cluster()
                                                        .findValuesAsText("role")
                                                        .contains("sync_standby"),
                                        fleet::tails);
                        int former = fleet.leader();
                        fleet.node(former).kill();
                        writer.awaitWrite(TIMEOUT, fleet::tails);
                        assertThat(fleet.leader()).isNotEqualTo(former);
                        fleet.node(former).startAgain();
                        fleet.awaitHealthy(3, 3, TIMEOUT);
                    });
            steps.run(
                    "replace a standby's container",
                    () -> {
                        int standby = fleet.others(fleet.leader()).getFirst();
                        fleet.start(4);
                        fleet.awaitHealthy(4, 3, TIMEOUT);
                        var left = fleet.node(standby).run("tamada", "node", "remove");
                        assertThat(left.getExitCode())
                                .as(left.getStdout() + left.getStderr())
                                .isZero();
                        fleet.remove(standby);
                        fleet.awaitHealthy(3, 3, TIMEOUT);
                        writer.awaitWrite(TIMEOUT, fleet::tails);
                    });
            steps.run(
                    "compare the server with what the client was told",
                    () -> {
                        assertThat(writer.end())
                                .as("the acknowledged rows that are lost")
                                .isEmpty();
                        assertThat(writer.systems())
                                .as("the clusters that have acknowledged rows")
                                .hasSize(1);
                    });
        }
    }
}
