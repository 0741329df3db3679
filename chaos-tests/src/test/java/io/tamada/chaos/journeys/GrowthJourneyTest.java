package io.tamada.chaos.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Journey;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.MachineLab;
import io.tamada.chaos.cluster.TestSignal;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A single server grows into a highly available cluster, and shrinks again.
@Order(1)
class GrowthJourneyTest {

    private static final Duration BEYOND_TTL = Duration.ofSeconds(12);

    @RegisterExtension final LabJourney journey = new LabJourney("growth");

    @Journey
    void aServerGrowsToThreeNodesAndShrinks() throws IOException {

        journey.createMachines(3);
        journey.step("create one node", () -> journey.createCluster(1, ""));
        journey.plannedStep(
                "add a pooler",
                () -> {
                    journey.tamada("expand pooling --yes");
                    awaitStage(1);
                });
        journey.step("connect through the pooler", journey::connectApplication);
        journey.plannedStep("stall the only machine", this::stallMachine);
        journey.plannedStep("lose the agent and etcd of the only node", this::loseAgentAndEtcd);
        journey.plannedStep(
                "add a read replica",
                () -> {
                    expand("replicas 1", 2);
                    awaitStage(2);
                    // The read-only pooler uses the primary until it has learned of the standby.
                    journey.awaitOutput(
                            "db psql shop --read-only -- -Xxc 'SELECT pg_is_in_recovery() AS standby'",
                            "standby | t");
                });
        journey.plannedStep(
                "enable high availability",
                () -> {
                    expand("ha --synchronous quorum", 3);
                    awaitStage(3);
                    journey.awaitStandbys(2);
                    journey.awaitThreeVoters();
                });
        journey.step("connect to all nodes", journey::connectApplication);
        journey.step("lose the first machine", () -> assertThat(journey.losePrimary()).isOne());
        journey.step(
                "return the primary to the first machine",
                () -> {
                    journey.boot(1);
                    journey.awaitStandbys(2);
                    journey.awaitThreeVoters();
                    journey.tamada("switchover --candidate n1 --yes");
                    journey.awaitStandbys(2);
                });
        journey.step(
                "shrink to one node",
                () -> {
                    journey.tamada("shrink --to 1 --yes --grace 0s");
                    awaitStage(1);
                    assertThat(journey.peek(1, "SELECT count(*) FROM pg_replication_slots"))
                            .isEqualTo("0");
                    journey.connectApplication();
                });
        journey.plannedStep("stall the remaining machine", this::stallMachine);
        journey.step("replace the damaged etcd of the only node", this::replaceDamagedEtcd);
    }

    private void replaceDamagedEtcd() {
        String data = "n1/main.tamada/node/etcd/data";
        journey.powerOff(1);
        journey.lab()
                .run(
                        1,
                        "for f in %s/member/wal/*.wal; do printf damaged! | dd of=$f bs=1 seek=3000 conv=notrunc; done"
                                .formatted(data));
        journey.boot(1);
        journey.lab()
                .await(
                        "doctor to name the way out",
                        () ->
                                journey.lab()
                                        .run(1, "tamada -c n1/main.yml doctor || true")
                                        .contains("[D685]"));
        journey.application().awaitCommit();
        journey.lab().run(1, "mv %s %1$s.damaged".formatted(data));
        assertThat(journey.lab().tamada(1, "node recover-etcd --yes"))
                .contains("An empty etcd was created");
        journey.application().awaitCommit();
    }

    private void stallMachine() {
        assertServerSurvives(() -> {
            List<Long> all = journey.lab().processes(1, "");
            all.forEach(TestSignal.STOP::to);
            Await.pause(BEYOND_TTL);
            all.forEach(TestSignal.CONT::to);
        });
    }

    /// The new agent finds an etcd that does not respond.
    private void loseAgentAndEtcd() {
        assertServerSurvives(() -> {
            List<Long> etcd = journey.lab().processes(1, "etcd --name");
            assertThat(etcd).hasSize(1);
            etcd.forEach(TestSignal.STOP::to);
            journey.lab().processes(1, LabJourney.AGENT).forEach(TestSignal.KILL::to);
            journey.lab().startAgent(1);
            Await.pause(BEYOND_TTL);
            journey.lab().await("/primary", () -> journey.lab().responds(1, "primary"));
            journey.application().awaitCommit();
            assertThat(journey.refusal("config show"))
                    .contains("etcd has no member on another node")
                    .doesNotContain("recover-etcd", "missing nodes");
            etcd.forEach(TestSignal.CONT::to);
        });
    }

    private void assertServerSurvives(Runnable fault) {
        MachineLab lab = journey.lab();
        lab.await(
                "a pinned leader lock",
                () ->
                        lab.get(1, "metrics")
                                .lines()
                                .anyMatch(it ->
                                        it.matches(
                                                "tamada_lease_remaining_seconds.* [0-9]{10}.*")));
        String startedAt = journey.peek(1, "SELECT pg_postmaster_start_time()");
        fault.run();
        awaitStage(1);
        assertThat(journey.peek(1, "SELECT pg_postmaster_start_time()"))
                .isNotEmpty()
                .isEqualTo(startedAt);
    }

    /// Starts an expansion, and gives it the node that it asks for.
    private void expand(String arguments, int node) {
        Launched expansion =
                journey.lab()
                        .start(
                                1,
                                "tamada -c n1/main.yml expand %s --names n%d --yes"
                                        .formatted(arguments, node));
        var _ =
                Await.until(
                        "the join command",
                        MachineLab.TIMEOUT,
                        () -> expansion.output().contains("TAMADA_JOIN_TOKEN"),
                        expansion::output);
        assertThat(journey.tamada("expand %s --dry-run 2>&1 || true".formatted(arguments)))
                .contains("is still active and conflicts with this request");
        journey.setUpAsPrinted(node, journey.tamada("expand join-command"), "");
        assertThat(expansion.exitWithin(MachineLab.TIMEOUT)).as(expansion::output).isZero();
    }

    private void awaitStage(int stage) {
        journey.lab()
                .await(
                        "the stage " + stage,
                        () ->
                                ApiJson.parse(journey.lab().get(1, "v1/topology"))
                                                .path("stage")
                                                .asInt(-1)
                                        == stage);
    }
}
