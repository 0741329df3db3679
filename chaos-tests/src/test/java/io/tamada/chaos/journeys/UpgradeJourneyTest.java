package io.tamada.chaos.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Journey;
import io.tamada.chaos.cluster.TestBinaries;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Two nodes are upgraded in place from PostgreSQL 15 to 17, after a first attempt is rolled back.
@Order(2)
class UpgradeJourneyTest {

    @RegisterExtension final LabJourney journey = new LabJourney("upgrade");

    @Journey
    void anUpgradeIsRolledBackAndRepeated() throws IOException {

        var _ = TestBinaries.ofVersion(17);
        journey.createMachines(2, TestBinaries.ofVersion(15));
        journey.step(
                "create two nodes",
                () -> {
                    journey.createCluster(2, "--synchronous on --pooling");
                    journey.awaitStandbys(1);
                });
        Set<String> rowsBeforeUpgrade = journey.application().acknowledgedRows();
        journey.plannedStep(
                "upgrade",
                () -> {
                    assertThat(journey.tamada("upgrade run --to 17"))
                            .contains("n2 keeps the data of PostgreSQL 15");
                    assertVersion(17);
                    assertThat(journey.refusal("shrink --to 0 --dry-run"))
                            .contains("n2 cannot be removed while the upgrade");
                });
        journey.step(
                "roll back",
                () -> {
                    journey.application().sql("CREATE TABLE later ()");
                    journey.application().stopAndKeepOnly(rowsBeforeUpgrade);
                    journey.tamada("upgrade rollback --confirm main");
                    journey.connectApplication();
                    assertVersion(15);
                    assertThat(journey.application().sql("SELECT to_regclass('later') IS NULL"))
                            .isEqualTo("t");
                    journey.tamada("upgrade confirm --confirm main");
                    journey.awaitStandbys(1);
                });
        journey.plannedStep(
                "upgrade again, and confirm",
                () -> {
                    journey.tamada("upgrade run --to 17");
                    journey.tamada("upgrade confirm --confirm main");
                    journey.awaitStandbys(1);
                });
        journey.plannedStep(
                "switch over to the upgraded standby",
                () -> {
                    int former = journey.primary();
                    journey.tamada("switchover --yes");
                    assertThat(journey.primary()).isNotEqualTo(former);
                    assertVersion(17);
                });
    }

    private void assertVersion(int major) {
        assertThat(journey.application().sql("SHOW server_version")).startsWith(major + ".");
    }
}
