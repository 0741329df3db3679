package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rotates the cluster secret on nodes that `tamada setup` has created, while nodes join, stop and
/// die. `ApplicationDatabaseTest` rotates it under an application.
@Tag("slow")
@Thorough
class SecretRotationTest {

    private final SetupNodes nodes = new SetupNodes();

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    private void start(int node) {
        var _ = nodes.start("tamada agent " + nodes.file(node));
    }

    private void awaitThreeNodes() {
        nodes.await(
                "[ $(tamada list -c db1.yml | grep -c streaming) = 2 ] && [ $(tamada node list -c db1.yml | grep -c ' voter ') = 3 ]");
    }

    private String joinLine() {
        return nodes.tamada(1, "join-command")
                .lines()
                .filter(line -> line.contains("TAMADA_SECRET="))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aSingleNodeKeepsItsSessionsItsPasswordsAndItsBackups() throws IOException {
        Path repository = Files.createDirectory(nodes.place.resolve("repository"));
        Launched.giveToPostgres(repository);
        String oldJoinLine = nodes.first("").lastLine();
        String previous = nodes.tamada(1, "rotate show secret");
        nodes.tamada(1, "db create shop");
        String url = nodes.tamada(1, "db url shop");
        nodes.tamada(1, "db psql shop -- -c 'CREATE TABLE orders AS SELECT 7'");
        nodes.tamada(1, "backup setup --to " + repository);
        nodes.run("cp db1-ca.pem old-ca.pem");
        String started =
                nodes.tamada(1, "db psql shop -- -XAtc 'SELECT pg_postmaster_start_time()'");

        nodes.assertRefused(1, "rotate secret --finish", 1, "No rotation is in progress");
        nodes.await("tamada -c db1.yml rotate secret");
        nodes.tamada(1, "rotate secret --cancel");
        assertThat(nodes.tamada(1, "rotate show secret")).isEqualTo(previous);
        assertThat(nodes.tamada(1, "ca-certificate")).containsOnlyOnce("BEGIN CERTIFICATE");

        nodes.tamada(1, "rotate secret");
        assertThat(nodes.attempt("tamada -c db1.yml doctor").output())
                .contains("has not been finished");
        nodes.assertRefused(1, "rotate secret --finish", 1, "lacks the new CA on db1");
        nodes.tamada(1, "ca-certificate --publish");
        String printed = nodes.tamada(1, "rotate secret --finish");

        String next = nodes.tamada(1, "rotate show secret");
        assertThat(next).isNotEqualTo(previous);
        assertThat(printed + nodes.tamada(1, "events --cluster"))
                .contains("secret_rotated")
                .doesNotContain(next);
        assertThat(nodes.tamada(1, "db url shop")).isEqualTo(url);
        assertThat(nodes.tamada(1, "db psql shop -- -XAtc 'SELECT pg_postmaster_start_time()'"))
                .isEqualTo(started);
        assertThat(
                        nodes.attempt("psql -c '' '%s'".formatted(url.replace("db1-ca", "old-ca")))
                                .output())
                .contains("certificate verify failed");
        assertThat(nodes.attempt(oldJoinLine + nodes.own(2)).output()).contains("another secret");
        assertThat(
                        nodes.run(
                                        """
                                        set -e; scratch=$PWD/repository.scratch
                                        url=$(tamada -c db1.yml restore --to-dir $scratch | sed -n 's/^URL: //p')
                                        psql -XAt "${url:?}" -c '\\connect shop' -c 'TABLE orders'
                                        tamada -c db1.yml restore --to-dir $scratch --remove >/dev/null
                                        """)
                                .lastLine())
                .isEqualTo("7");
    }

    @Test
    void theRotationWaitsForEveryNodeAndSurvivesTheDeathOfTheLeadersAgent() throws IOException {
        nodes.first("");
        nodes.run(joinLine() + nodes.own(2));
        nodes.tamada(1, "rotate secret");
        nodes.run(joinLine() + nodes.own(3));
        awaitThreeNodes();
        for (int node = 1; node <= 3; node++) {
            nodes.tamada(node, "ca-certificate --publish");
        }
        nodes.stop(3);
        nodes.assertRefused(1, "rotate secret --finish", 1, "db3 is not responding");
        start(3);
        awaitThreeNodes();

        Launched finishing = nodes.start("tamada -c db2.yml rotate secret --finish");
        Await.until(
                "the switch",
                SetupNodes.TIMEOUT,
                () -> finishing.output().contains("Present certificates"),
                finishing::output);
        TestSignal.KILL.to(nodes.agentPid(1));
        assertThat(finishing.exitWithin(SetupNodes.TIMEOUT.multipliedBy(2)))
                .as(finishing.output())
                .isZero();

        String next = nodes.tamada(1, "rotate show secret");
        nodes.destroy(3);
        nodes.await("tamada -c db1.yml node remove db3");
        assertThat(joinLine()).contains(next);
        nodes.run(joinLine() + nodes.own(3));
        awaitThreeNodes();

        // One file gets the new secret, and one keeps the previous secret.
        nodes.edit(2, text -> text.replaceFirst("secret: .*", "secret: '" + next + "'"));
        List.of(3, 2, 1).forEach(nodes::stop);
        List.of(1, 2, 3).forEach(this::start);
        awaitThreeNodes();
        nodes.tamada(2, "switchover --force");
        nodes.tamada(3, "db create shop");
    }
}
