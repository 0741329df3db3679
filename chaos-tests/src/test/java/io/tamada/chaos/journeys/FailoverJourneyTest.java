package io.tamada.chaos.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Journey;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.MachineLab;
import io.tamada.chaos.cluster.TestSignal;
import io.tamada.platform.os.PosixPriority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Three nodes with quorum commit and poolers go through planned changes and failures.
@Order(3)
class FailoverJourneyTest {

    @RegisterExtension final LabJourney journey = new LabJourney("failover");

    @Journey
    void noCommitIsLostThroughMaintenanceAndFailures() throws IOException {

        journey.createMachines(3);
        journey.step(
                "create three nodes",
                () -> {
                    journey.createCluster(3, "--synchronous quorum --pooling");
                    journey.awaitStandbys(2);
                    journey.awaitThreeVoters();
                });
        journey.plannedStep(
                "switch over",
                () -> {
                    journey.tamada("switchover --candidate n2 --yes");
                    assertThat(journey.primary()).isEqualTo(2);
                    journey.awaitStandbys(2);
                });
        journey.plannedStep(
                "change a parameter with a rolling restart", this::restartWithParameter);
        journey.plannedStep("compare the priorities", this::comparePriorities);
        journey.step("kill the postmaster", this::killPostmaster);
        journey.step(
                "lose the primary's machine, and start it again",
                () -> {
                    int former = journey.losePrimary();
                    journey.application().awaitCommit();
                    journey.awaitOutput("events --shared", "took over from n" + former);
                    journey.boot(former);
                    journey.awaitStandbys(2);
                    journey.awaitThreeVoters();
                });
        journey.step("suspend the primary's agent", this::suspendAgent);
        journey.plannedStep("re-clone a standby", this::recloneStandby);
        journey.step(
                "lose the power of all machines",
                () -> {
                    MachineLab.NODES.forEach(journey::powerOff);
                    MachineLab.NODES.forEach(journey::boot);
                    journey.awaitStandbys(2);
                });
    }

    private void restartWithParameter() {
        journey.tamada("config edit --yes --pg max_connections=123");
        journey.awaitCluster(
                "three pending restarts",
                cluster -> cluster.findValues("pending_restart").size() == 3);
        journey.tamada("restart --rolling --pending --yes");
        for (int node : MachineLab.NODES) {
            assertThat(journey.peek(node, "SHOW max_connections")).isEqualTo("123");
        }
        journey.awaitStandbys(2);
    }

    /// Busy queries must not delay what renews the lease, in a control group or outside one.
    private void comparePriorities() throws IOException {
        int primary = journey.primary();
        long server = journey.lab().processes(primary, "checkpointer").getFirst();
        int ordinary = PosixPriority.nice(server);
        boolean isRaised = ordinary == PosixPriority.nice(ProcessHandle.current().pid());
        for (String program : List.of(LabJourney.AGENT, "--listen-peer-urls", "tamada-guard")) {
            long pid = journey.lab().processes(primary, program).getFirst();
            assertThat(PosixPriority.nice(pid)).as(program).isEqualTo(ordinary - 10);
            Path session = Path.of("/proc/%d/autogroup".formatted(pid));
            if (isRaised && Files.exists(session)) {
                assertThat(session).as(program).content().contains("nice " + (ordinary - 10));
            }
        }
    }

    private void killPostmaster() {
        int primary = journey.primary();
        String startTime = "SELECT pg_postmaster_start_time()";
        String before = journey.peek(primary, startTime);
        journey.lab()
                .run(primary, "kill -KILL $(head -n 1 n%d/main/postmaster.pid)".formatted(primary));
        journey.lab()
                .await(
                        "a new postmaster",
                        () -> !List.of("", before).contains(journey.peek(primary, startTime)));
        journey.awaitStandbys(2);
    }

    /// Only the guard can stop the server of an agent that does not run.
    private void suspendAgent() {
        int former = journey.primary();
        List<Long> agents = journey.lab().processes(former, LabJourney.AGENT);
        agents.forEach(TestSignal.STOP::to);
        journey.lab()
                .await(
                        "a successor",
                        () ->
                                MachineLab.NODES.stream()
                                        .anyMatch(node ->
                                                node != former
                                                        && journey.lab()
                                                                .responds(node, "primary")));
        assertThat(journey.peek(former, "SELECT pg_is_in_recovery()"))
                .as("the former primary")
                .isNotEqualTo("f");
        agents.forEach(TestSignal.CONT::to);
        journey.awaitStandbys(2);
    }

    private void recloneStandby() throws IOException {
        int standby = journey.primary() % 3 + 1;
        Path marker =
                Files.createFile(
                        journey.lab().place().resolve("n%d/main/marker".formatted(standby)));
        Launched.giveToPostgres(marker);
        journey.tamada("node reinit --member n%d --wait --yes".formatted(standby));
        journey.awaitStandbys(2);
        assertThat(marker).doesNotExist();
    }
}
