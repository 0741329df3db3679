package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/// Cancels the creation and the removal of a dedicated database in each step, and kills the agent
/// in each step. For forks and followers, the model tests do that.
@Tag("slow")
@Thorough
@Isolated("it starts several clusters")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ClusterInterruptionsTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final SetupNodes nodes = new SetupNodes(TestBinaries.ofVersion(15));
    private String apiPassword = "";

    @BeforeEach
    void createHost() throws IOException {
        nodes.first("");
        nodes.allowClusters(1);
        apiPassword = nodes.tamada(1, "rotate show api");
    }

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    /// These operations include the steps of `create-cluster` and `destroy-cluster`.
    @Test
    void aDedicatedDatabaseIsCreatedAndDroppedCompletelyOrNotAtAll() throws IOException {
        String create = "db create shop --dedicated";
        for (int step = 1; step <= 3; step++) {
            cancel(create, step);
            assertThat(nodes.clusters(1)).isEmptyDirectory();
        }
        killAgent(create, 1, 2, 3);
        nodes.tamada(1, "db psql shop -- -c 'CREATE TABLE kept AS SELECT 42'");

        Path repository = Files.createDirectory(nodes.place.resolve("repository"));
        Launched.giveToPostgres(repository);
        nodes.tamada(1, "backup setup --to " + repository);
        nodes.await("tamada -c db1.yml cluster info shop | grep 'Backups: *1 in'", TIMEOUT);
        String drop = "db drop shop --now --confirm shop";
        for (int step = 1; step <= 2; step++) {
            cancel(drop, step);
            nodes.tamada(1, "db undrop shop");
            assertThat(nodes.tamada(1, "db psql shop -- -XAtc 'TABLE kept'")).isEqualTo("42");
            nodes.await(
                    "tamada -c '%s/shop.yml' operation list >operations && ! grep running operations"
                            .formatted(nodes.clusters(1)),
                    TIMEOUT);
        }
        assertThat(killAgent(drop, 1, 2, 3)).contains("Its backups are kept in");
        assertThat(nodes.clusters(1)).isEmptyDirectory();
    }

    /// The request is sent with curl, because a short step would end before `tamada` has started.
    private void cancel(String command, int step) {
        int offset = nodes.agentLog(1).length();
        Launched running = nodes.start("tamada -c db1.yml " + command);
        String id = awaitStep(running, offset, step);
        nodes.run(
                "curl -fsS --noproxy '*' --cacert db1-ca.pem -u tamada:%s -X POST https://127.0.0.1:%d/v1/operations/%s/cancel"
                        .formatted(apiPassword, nodes.api, id));
        assertThat(running.exitWithin(TIMEOUT)).as(running.output()).isEqualTo(1);
        assertThat(running.output()).contains("Cancelled by");
    }

    /// Returns the output of the command, which must succeed.
    private String killAgent(String command, int... steps) {
        int offset = nodes.agentLog(1).length();
        Launched running = nodes.start("tamada -c db1.yml " + command);
        for (int step : steps) {
            Await.until("the agent to run", TIMEOUT, () -> nodes.hasAgent(1), running::output);
            long agent = nodes.agentPid(1);
            awaitStep(running, offset, step);
            TestSignal.KILL.to(agent);
            Await.until(
                    "the agent to exit",
                    TIMEOUT,
                    () -> ProcessHandle.of(agent).isEmpty(),
                    running::output);
        }
        assertThat(running.exitWithin(TIMEOUT)).as(running.output()).isZero();
        nodes.await("tamada -c db1.yml db list");
        return running.output();
    }

    /// Waits until the agent has begun a step, and returns the ID of the operation.
    private String awaitStep(Launched command, int offset, int step) {
        Pattern begun = Pattern.compile("Operation (\\w+), step %d of ".formatted(step));
        return Await.value(
                "step " + step,
                TIMEOUT,
                () -> {
                    boolean isAlive = command.isAlive();
                    Matcher line = begun.matcher(nodes.agentLog(1).substring(offset));
                    if (line.find()) {
                        return new Await.Seen.Yes<>(line.group(1));
                    }
                    assertThat(isAlive).as(command::output).isTrue();
                    return new Await.Seen.NotYet<>(command.output());
                });
    }
}
