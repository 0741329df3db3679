package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;

/// Updates a cluster of an earlier release one node at a time. `-Dtamada.checkout=DIR` names a
/// checkout in which that release has been built.
@Tag("slow")
@Isolated("HAProxy has fixed ports")
@EnabledIfSystemProperty(named = "tamada.checkout", matches = ".+")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ReleaseUpdateTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final SetupNodes nodes = new SetupNodes(TestBinaries.ofVersion(15));

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    /// Replaces the program of one node with that of a checkout.
    private void install(int node, Path checkout) {
        nodes.run(
                "mkdir -p program%d/target && cp -r --remove-destination '%s/tamada' '%2$s/scripts' program%1$d && cp -rL '%2$s/target/dist' program%1$d/target/dist-$$ && ln -sfn dist-$$ program%1$d/target/dist"
                        .formatted(node, checkout));
    }

    /// Runs a command with the program that is installed on the node.
    private String tamada(int node, String arguments) {
        return nodes.run("program%d/tamada -c db%1$d.yml %s".formatted(node, arguments)).output();
    }

    private void update(int node) {
        install(node, AgentProgram.launcher().resolveSibling("."));
        tamada(node, "node restart-agent");
        assertThat(Processes.title(nodes.agentPid(node)))
                .contains(nodes.run("readlink program%d/target/dist".formatted(node)).lastLine());
    }

    @Test
    void backupsDatabasesPoolingAndAnUnfinishedExpansionContinue() throws IOException {
        Path earlier = Path.of(System.getProperty("tamada.checkout"));
        install(1, earlier);
        install(2, earlier);
        String join =
                nodes.run(
                                "program1/tamada setup --synchronous on --port %d --api-port %d --etcd-port %d --pooler-port %d"
                                                .formatted(
                                                        nodes.postgres,
                                                        nodes.api,
                                                        FreePorts.pair(),
                                                        nodes.pooler)
                                        + nodes.own(1))
                        .lastLine();
        nodes.run(join.replace("program1/", "program2/") + nodes.own(2));
        Path repository = Files.createDirectory(nodes.place.resolve("repository"));
        Launched.giveToPostgres(repository);
        tamada(1, "backup setup --to " + repository);
        tamada(1, "pooling on");
        tamada(1, "db create shop");
        var application = new PooledApplication(nodes);
        try {
            application.awaitWrites();
            String variables = tamada(1, "db env web");
            String firstBackup = tamada(1, "backup list | grep -o '[0-9-]*F' | head -1").strip();
            Launched expansion = nodes.start("program1/tamada -c db1.yml expand replicas 2 --yes");
            Await.until(
                    "the join command",
                    TIMEOUT,
                    () -> expansion.output().contains("TAMADA_JOIN_TOKEN"),
                    expansion::output);
            String token = tamada(1, "expand join-command").strip();

            update(2);
            application.assertRuns(15);
            assertThat(tamada(2, "backup create")).contains("is complete");
            update(1);

            nodes.run(token + nodes.own(3));
            assertThat(expansion.exitWithin(TIMEOUT)).as(expansion.output()).isZero();
            assertThat(nodes.members()).hasSize(3);
            assertThat(tamada(1, "backup list")).contains(firstBackup);
            tamada(1, "backup verify");
            assertThat(tamada(1, "db env web").lines().filter(line -> line.contains("PASSWORD")))
                    .isNotEmpty()
                    .allMatch(variables::contains);
            assertThat(application.output()).as("before the switchover").doesNotContain("failed");
            String switchover = tamada(1, "switchover --yes");
            application.assertRuns(15);
            assertThat(application.output()).as("%s", switchover).doesNotContain("failed");
        } finally {
            application.stop();
        }
    }
}
