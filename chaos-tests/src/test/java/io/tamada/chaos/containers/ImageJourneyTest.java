package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.JourneySteps;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.KeptLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Runs the image through Testcontainers, and does to it what a container platform does. The
/// containers have the files of a Helm release, so they also do the work of pods.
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
    void containersAreKilledAddedAndRemovedWithoutALostCommit(@TempDir Path directory)
            throws Exception {
        Fleet fleet = new Fleet();
        started = fleet;
        var release = new MountedRelease(directory);
        // No container is surplus, because their numbers end at 4.
        release.install(fleet, 5, "first");
        steps.run(
                "start three containers",
                () -> {
                    IntStream.rangeClosed(1, 3).forEach(fleet::start);
                    fleet.awaitHealthy(3, 3, TIMEOUT);
                });
        steps.run("use what databases of the official image need", () -> useImage(fleet.node(1)));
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
                                                        .findValuesAsString("role")
                                                        .contains("sync_standby"),
                                        fleet::tails);
                        int former = fleet.leader();
                        fleet.node(former).kill();
                        writer.awaitWrite(TIMEOUT, fleet::tails);
                        assertThat(fleet.leader()).isNotEqualTo(former);
                        fleet.node(former).startAgain();
                        fleet.awaitHealthy(3, 3, TIMEOUT);
                    });
            steps.run("change the values of the release", () -> changeValues(fleet, release));
            steps.run(
                    "drain the leader",
                    () -> {
                        awaitReadiness(fleet);
                        int former = fleet.leader();
                        var drained = fleet.node(former).run("tamada", "node", "drain");
                        assertThat(drained.getStdout())
                                .as(drained.getStderr())
                                .contains("has become the leader");
                        fleet.awaitHealthy(3, 3, TIMEOUT);
                        assertThat(fleet.leader()).isNotEqualTo(former);
                        writer.awaitWrite(TIMEOUT, fleet::tails);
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

    private static void useImage(NodeContainer node) {
        String query =
                "SELECT 'a' < 'B' COLLATE \"en_US.utf8\", timestamptz '2020-01-01 12:00Z' AT TIME ZONE 'US/Eastern'";
        var result = node.run("psql", "-XAt", "-U", "postgres", "-c", query);
        assertThat(result.getStdout()).as(result.getStderr()).contains("t|2020-01-01 07:00:00");
        String edit = "tamada config edit --yes -s 'postgresql.pg_hba=[local all all reject]' 2>&1";
        assertThat(node.run("sh", "-c", edit).getStdout()).contains("pg_hba has no effect");
        String files = "$PGDATA/*.conf /usr/share/postgresql/*/postgresql.conf.sample";
        assertThat(node.run("sh", "-c", "grep -l 'only for initdb' " + files).getStdout().lines())
                .singleElement()
                .asString()
                .endsWith(".sample");
        assertThat(node.run("sh", "-c", "echo text | xz | xz -dc | zstd | zstd -dc").getStdout())
                .isEqualTo("text\n");
    }

    private static void awaitReadiness(Fleet fleet) {
        for (int number = 1; number <= 3; number++) {
            NodeContainer pod = fleet.node(number);
            var _ =
                    Await.until(
                            pod.name() + " to be ready",
                            TIMEOUT,
                            () -> pod.query("/v1/pod/readiness").status() == 200,
                            () -> pod.query("/v1/pod").body() + fleet.tails());
        }
    }

    private static void changeValues(Fleet fleet, MountedRelease release) throws IOException {
        NodeContainer pod = fleet.node(1);
        assertThat(workMem(pod, "first")).isNotEmpty().isNotEqualTo("7MB");

        release.replace(
                "config.json", "{\"postgresql\": {\"parameters\": {\"work_mem\": \"7MB\"}}}");
        release.replace("password", "second");

        var _ =
                Await.until(
                        "the new password and the new setting",
                        TIMEOUT,
                        () -> workMem(pod, "second").equals("7MB"),
                        fleet::tails);
        assertThat(workMem(pod, "first")).isEmpty();
    }

    /// Returns an empty text if the application's role cannot log in with this password.
    private static String workMem(NodeContainer pod, String password) {
        String login =
                "host=%s user=%s password=%s dbname=postgres"
                        .formatted(pod.address(), MountedRelease.OWNER, password);
        return pod.run("psql", "-XAt", "-d", login, "-c", "SHOW work_mem").getStdout().strip();
    }
}
