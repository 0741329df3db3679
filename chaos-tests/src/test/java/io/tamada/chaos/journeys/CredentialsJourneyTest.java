package io.tamada.chaos.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Journey;
import io.tamada.chaos.cluster.MachineLab;
import io.tamada.command.ShellWord;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Every credential of a cluster is replaced, and the cluster then still fails over.
@Order(1)
class CredentialsJourneyTest {

    @RegisterExtension final LabJourney journey = new LabJourney("credentials");

    @Journey
    void everyCredentialIsReplacedWithoutAFailedTransaction() throws IOException {

        journey.createMachines(3);
        journey.step(
                "create three nodes",
                () -> {
                    journey.createCluster(3, "--synchronous on --pooling");
                    journey.awaitStandbys(2);
                    journey.awaitThreeVoters();
                });
        journey.plannedStep("work with tokens from another machine", this::useTokens);
        journey.plannedStep(
                "rotate the passwords of the cluster",
                () -> {
                    for (String account : List.of("replication", "superuser", "api")) {
                        String before = journey.tamada("rotate show " + account);
                        journey.tamada("rotate %s --yes".formatted(account));
                        assertThat(journey.lab().tamada(3, "rotate show " + account))
                                .isNotEqualTo(before);
                    }
                });
        journey.plannedStep(
                "rotate the cluster secret",
                () -> {
                    String before = journey.tamada("rotate show secret");
                    journey.tamada("rotate secret --yes");
                    for (int node : MachineLab.NODES) {
                        journey.lab().tamada(node, "access ca-certificate --publish");
                    }
                    journey.tamada("rotate secret --finish --yes");
                    assertThat(journey.lab().tamada(3, "rotate show secret")).isNotEqualTo(before);
                });
        journey.step(
                "rotate the application's password",
                () -> {
                    String former = journey.tamada("db url shop");
                    journey.tamada("db rotate shop");
                    journey.connectApplication();
                    journey.tamada("db rotate shop --finish");
                    journey.lab()
                            .run(
                                    MachineLab.APPLICATION,
                                    "if psql -Xc 'SELECT 1' %s; then false; fi"
                                            .formatted(ShellWord.of(former)));
                });
        journey.step(
                "lose the primary's machine, and start it again",
                () -> {
                    journey.awaitStandbys(2);
                    journey.boot(journey.losePrimary());
                    journey.awaitStandbys(2);
                });
    }

    private void useTokens() {
        journey.tamada("access create vera --role viewer >vera.token");
        journey.tamada("access create otto --role operator >otto.token");
        assertThat(as("vera", "list")).contains("n3", "streaming");
        assertThat(as("vera", "switchover --yes")).contains("requires the role operator");
        assertThat(journey.primary()).isOne();
        as("otto", "switchover --yes");
        assertThat(journey.primary()).isGreaterThan(1);
        assertThat(journey.tamada("access audit --actor otto")).contains("switchover");
        journey.awaitStandbys(2);
    }

    /// Runs a command with a token, and returns its output whatever its exit code is.
    private String as(String name, String arguments) {
        return journey.lab()
                .run(
                        MachineLab.APPLICATION,
                        "TAMADA_URL=192.0.2.11 TAMADA_CA_FILE=n1/main-ca.pem TAMADA_TOKEN=$(cat %s.token) tamada %s || true"
                                .formatted(name, arguments));
    }
}
