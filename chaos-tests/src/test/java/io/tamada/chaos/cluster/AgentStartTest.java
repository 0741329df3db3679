package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.LocalDateTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Starts the agent of the only node as a service manager does, without a process that restarts it.
@Tag("slow")
class AgentStartTest {

    @Test
    void theAgentSurvivesEarlyReloadsAndDoctorExplainsItsExit() throws IOException {
        try (var nodes = new SetupNodes()) {
            var _ = nodes.first("");
            nodes.stop(1);
            int earlier = nodes.agentLog(1).length();
            Launched agent = nodes.start("tamada agent '%s'".formatted(nodes.file(1)));
            Await.until(
                    "Java to start", Duration.ofMinutes(1), () -> nodes.hasAgent(1), agent::output);
            long pid = nodes.agentPid(1);

            nodes.run(
                    "until tail -c +%d '%s.tamada/node/patroni.log' | grep -q 'reload: '; do kill -HUP %d || exit 1; sleep 0.1; done"
                            .formatted(earlier + 1, nodes.data(1), pid));
            nodes.await("tamada -c db1.yml why | grep -q L610");

            String log = nodes.agentLog(1).substring(earlier);
            assertThat(Duration.between(timeOf("reload: ", log), timeOf("D610", log)))
                    .as("the start of etcd does not wait for a request to it")
                    .isLessThan(Duration.ofSeconds(5));

            TestSignal.KILL.to(pid);
            nodes.run(
                    """
                    set -e; data='%s'; owner=; [ $(id -u) != 0 ] || owner='runuser -u postgres --'
                    $owner pg_ctl -D "$data" stop; find "$data" -mindepth 1 -delete; $owner initdb -N "$data"
                    """
                            .formatted(nodes.data(1)));
            assertThat(nodes.attempt("tamada agent '%s'".formatted(nodes.file(1))).code())
                    .as("the exit code outside a systemd service")
                    .isOne();
            assertThat(nodes.attempt("tamada -c db1.yml doctor").output())
                    .containsPattern(
                            "FAIL +agent on this node: exited at \\S+ with code 1: the data directory belongs to another cluster");
        }
    }

    private static LocalDateTime timeOf(String text, String log) {
        String line = log.lines().filter(it -> it.contains(text)).findFirst().orElseThrow();
        return LocalDateTime.parse(line.substring(0, 23).replace(' ', 'T').replace(',', '.'));
    }
}
