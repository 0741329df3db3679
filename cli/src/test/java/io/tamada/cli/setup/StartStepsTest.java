package io.tamada.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.ProgressList;
import io.tamada.core.decision.RuleId;
import io.tamada.rest.control.JsonBody;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class StartStepsTest {

    private final StringBuilder printed = new StringBuilder();
    private final ProgressList progress = new ProgressList(printed::append);
    private boolean hasCloneSourceTag;

    private StartSteps steps(boolean hasServer, String... arguments) throws CommandException {
        SetupOptions options = CommandLine.populateCommand(new SetupOptions(), arguments);
        options.name = "db2";
        options.address = "192.0.2.12";
        NodePlan plan =
                new SetupPrompts(options, Map.of("TAMADA_SECRET", "s".repeat(32)), null)
                        .plan(Path.of("/old"), hasServer);
        progress.begin("Starting the agent");
        return new StartSteps("db2", plan, progress);
    }

    private boolean observe(
            StartSteps steps, int second, String state, RuleId rule, String because) {
        return steps.observe(
                JsonBody.parse(
                        """
                        {"members": [{"name": "db1", "role": "leader", "state": "running"},
                                     {"name": "db2", "role": "replica", "state": "%s"},
                                     {"name": "db3", "role": "replica", "tags": {"clonefrom": %b}}],
                         "tamada": {"rule": {"code": "%s", "sentence": "message", "because": "%s"}}}
                        """
                                .formatted(state, hasCloneSourceTag, rule.code(), because)),
                Duration.ofSeconds(second));
    }

    @Test
    void cloningIsOneStepWithOccasionalProgress() throws Exception {
        StartSteps steps = steps(false, "--join", "db1");
        for (int second = 0; second < 20; second++) {
            assertThat(
                            observe(
                                    steps,
                                    second,
                                    "creating replica",
                                    RuleId.OPERATION_RUNNING,
                                    second + " MB"))
                    .isTrue();
        }
        assertThat(observe(steps, 20, "creating replica", RuleId.OPERATION_RUNNING, "19 MB"))
                .as("a report that repeats is no progress")
                .isFalse();
        observe(steps, 21, "starting", RuleId.OPERATION_RUNNING, "recovery");
        observe(steps, 22, "streaming", RuleId.OPERATION_RUNNING, "recovery");
        steps.finish();

        assertThat(printed.toString())
                .isEqualTo(
                        """
                        Starting the agent ... done
                        Connecting to etcd ... done
                        Cloning db1 ...
                          15 MB
                        Cloning db1 ... done
                        Starting PostgreSQL ... done
                        Waiting until db2 is streaming ... done
                        """);
    }

    @Test
    void theSourceIsNotNamedIfItMayBeAStandby() throws Exception {
        hasCloneSourceTag = true;
        observe(steps(false, "--join", "db1"), 1, "creating replica", RuleId.OPERATION_RUNNING, "");

        assertThat(printed.toString()).endsWith("Cloning the cluster ...");
    }

    @Test
    void stepsBetweenTwoPollsAreListed() throws Exception {
        steps(false).finish();

        assertThat(printed.toString())
                .isEqualTo(
                        """
                        Starting the agent ... done
                        Starting etcd ... done
                        Initializing PostgreSQL ... done
                        Starting PostgreSQL ... done
                        Waiting until db2 is the leader ... done
                        """);
    }

    @Test
    void aServerThatIsTakenOverIsNeitherInitializedNorStarted() throws Exception {
        steps(true, "--etcd", "etcd1").finish();

        assertThat(printed.toString())
                .isEqualTo(
                        """
                        Starting the agent ... done
                        Connecting to etcd ... done
                        Waiting until db2 is the leader ... done
                        """);
    }

    @Test
    void aFailureIsPrintedAtOnceAndOnlyOnceAndItsStepIsNotDone() throws Exception {
        StartSteps steps = steps(false);
        observe(steps, 1, "initdb failed", RuleId.BOOTSTRAP_FAILED, "no space left");
        observe(steps, 2, "stopped", RuleId.BOOTSTRAP_FAILED, "no space left");
        progress.end("timed out");

        assertThat(printed.toString())
                .endsWith(
                        """
                        Initializing PostgreSQL ...
                          message: no space left [B430]
                        Initializing PostgreSQL ... timed out
                        """);
        assertThat(steps.lastReport()).isEqualTo("message: no space left [B430]");
    }
}
