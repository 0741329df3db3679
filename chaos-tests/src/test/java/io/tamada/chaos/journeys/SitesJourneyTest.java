package io.tamada.chaos.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Journey;
import java.io.IOException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Two nodes and a witness in three sites, with fast failover, lose one site after another.
@Order(3)
class SitesJourneyTest {

    @RegisterExtension final LabJourney journey = new LabJourney("sites");

    private int lost;

    @Journey
    void everySiteMayFailAndALostNodeIsReplaced() throws IOException {

        journey.createMachines(4);
        journey.step(
                "create two nodes and a witness",
                () -> {
                    journey.setUp(1, LabJourney.TTL + "--fast-failover --site a");
                    journey.setUp(2, LabJourney.JOIN + "--site b");
                    journey.setUp(3, LabJourney.JOIN + "--site c --witness");
                    journey.createShop();
                    awaitSafeSites();
                    assertThat(journey.tamada("list")).contains("Witness: n3");
                });
        journey.step(
                "lose the witness, and start it again",
                () -> {
                    journey.powerOff(3);
                    journey.application().awaitCommit();
                    journey.boot(3);
                    awaitSafeSites();
                });
        journey.step(
                "lose the primary's site",
                () -> {
                    lost = journey.losePrimary();
                });
        journey.step(
                "replace the lost node",
                () -> {
                    String site = lost == 1 ? "a" : "b";
                    // The command refuses until the lease of the lost node has expired.
                    journey.awaitOutput(
                            "node remove n%d && echo succeeded".formatted(lost), "succeeded");
                    journey.setUp(
                            4, "--join 192.0.2.1%d --site %s".formatted(journey.primary(), site));
                    awaitSafeSites();
                    journey.tamada("switchover --yes --site " + site);
                    assertThat(journey.primary()).isEqualTo(4);
                    journey.connectApplication();
                });
    }

    /// Waits until the cluster itself predicts that it survives the failure of each site.
    private void awaitSafeSites() {
        journey.awaitStandbys(1);
        journey.awaitThreeVoters();
        journey.lab().awaitSafeSites(journey.primary(), 3);
    }
}
