package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/// Takes `tamada demo --nodes 1` from stage 0 to stage 3 and back, while its writer runs.
@Thorough
@Tag("slow")
@Isolated("the demo uses the default ports")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class DemoTopologyTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    /// `./tamada demo` would first install packages and build the program.
    private static final String RUN_BUILT =
            "root=$(dirname \"$0\"); for part in common java run; do . \"$root/scripts/lib/$part.sh\"; done; run_built demo --nodes=1";

    private final SetupNodes shell = new SetupNodes();
    private final Launched demo =
            shell.start("exec sh -c '%s' '%s'".formatted(RUN_BUILT, AgentProgram.launcher()));

    @AfterEach
    void close() throws IOException {
        try {
            stopDemo();
        } finally {
            shell.close();
        }
    }

    private int stopDemo() {
        if (demo.isAlive()) {
            demo.signal(TestSignal.TERM);
        }
        return demo.exitWithin(TIMEOUT);
    }

    /// Waits for a line of the demo's output, and returns the first group of the pattern.
    private String printed(String pattern) {
        String whole = "(?s).*?" + pattern + ".*";
        Await.until(pattern, TIMEOUT, () -> demo.output().matches(whole), demo::output);
        return demo.output().replaceFirst(whole, "$1");
    }

    private Path file() {
        return Path.of(printed("tamada -c (\\S+) expand pooling"));
    }

    private void change(String arguments, int stage) {
        Launched command = shell.start("tamada -c %s %s --yes".formatted(file(), arguments));
        assertThat(command.exitWithin(TIMEOUT)).as(command.output() + demo.output()).isZero();
        assertThat(command.output())
                .contains("The cluster is at stage " + stage)
                .doesNotContain("Not every step");
    }

    private String request(String options, String path) {
        return shell.run(
                        "curl -s --noproxy '*' %s %s%s"
                                .formatted(options, printed("Dashboard: (\\S+)/ui"), path))
                .output();
    }

    private void resize(int nodes) {
        shell.run("echo %d >%s".formatted(nodes, file().resolveSibling("size")));
    }

    @Test
    void theDemoGrowsAndShrinks() {
        Path directory = Objects.requireNonNull(file().getParent());
        String login = "-u tamada:" + printed("with the password (\\w+)\n");
        assertThat(request(login + " -d '{\"change\": \"ha\"}'", "/v1/topology/plan"))
                .contains("\"to_stage\":3");

        change("expand pooling", 1);
        change("expand replicas 1", 2);
        change("expand rollback", 1);
        printed("(node2 has left the cluster and is stopped)");
        assertThat(directory.resolve("node2/data/PG_VERSION")).exists();

        change("expand replicas 1", 2);
        change("expand ha", 3);
        assertThat(request("", "/v1/topology"))
                .contains("\"nodes\":[\"node1\",\"node3\",\"node4\"]");

        // The first node leaves, and the commands that the demo has printed keep working.
        change("shrink --keep node4", 2);
        change("shrink", 1);
        change("shrink --grace 0s", 0);
        printed("(node1 was removed)");
        printed("(node3 was removed)");
        assertThat(directory.resolve("node1")).doesNotExist();
        assertThat(directory.resolve("node3")).doesNotExist();

        resize(2);
        printed("resizing from 1 node\\(s\\) to 2.*(node1 +replica +streaming)");

        var _ = stopDemo();
        assertThat(demo.output())
                .contains("all of them present", "Everything is stopped and removed.")
                .doesNotContain(" is down");
        assertThat(Processes.withArgument(directory + "/")).isEmpty();
    }
}
