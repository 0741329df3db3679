package io.tamada.chaos.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Journey;
import io.tamada.chaos.cluster.MachineLab;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Two regions, each with poolers and a virtual IP address, share one backup repository.
@Order(2)
class RegionJourneyTest {

    private static final int WEST = 3;
    private static final String EAST_ADDRESS = MachineLab.VIRTUAL_IP;
    private static final String WEST_ADDRESS = "192.0.2.20";

    @RegisterExtension final LabJourney journey = new LabJourney("regions");

    @Journey
    void thePrimaryMovesBetweenRegionsWithPoolersAddressesAndBackups() throws IOException {

        journey.createMachines(3);
        journey.step(
                "create the region east",
                () -> {
                    journey.createCluster(
                            2, "--synchronous on --virtual-ip %s/24".formatted(EAST_ADDRESS));
                    journey.tamada("config edit --yes -s tamada.backup.proof_interval=0");
                    journey.tamada("backup setup --to " + journey.newRepository("repository"));
                    journey.awaitStandbys(1);
                });
        journey.plannedStep(
                "add the region west",
                () -> {
                    journey.setUpAsPrinted(
                            WEST,
                            journey.tamada("cluster region add west --local-name east"),
                            "--virtual-ip %s/24".formatted(WEST_ADDRESS));
                    awaitStreaming(WEST);
                });
        journey.step("connect to both regions", this::connectToBothRegions);
        journey.plannedStep(
                "switch over within east",
                () -> {
                    journey.tamada("switchover --yes");
                    journey.awaitStandbys(1);
                });
        journey.step("move the primary to west", () -> switchTo(WEST));
        journey.plannedStep(
                "take a backup in west",
                () -> {
                    assertThat(journey.lab().tamada(WEST, "backup create"))
                            .contains("has succeeded");
                    assertThat(journey.lab().tamada(WEST, "backup status"))
                            .contains("Gaps:        none");
                });
        journey.step(
                "move the primary back",
                () -> {
                    String pooler = writersPooler(WEST);
                    switchTo(1);
                    journey.lab()
                            .await(
                                    "west to disconnect its writers",
                                    () -> !writersPooler(WEST).equals(pooler));
                });
        journey.step("lose east, and promote west", this::loseEast);
        journey.step(
                "let east follow west",
                () -> {
                    journey.boot(1);
                    journey.boot(2);
                    journey.lab()
                            .await(
                                    "east to be superseded",
                                    () ->
                                            journey.lab().get(1, "v1/region").contains("superseded")
                                                    && (journey.lab().responds(1, "standby-leader")
                                                            || journey.lab()
                                                                    .responds(
                                                                            2, "standby-leader")));
                    journey.tamada("cluster region follow --yes");
                    awaitStreaming(1);
                    assertThat(journey.primary()).isEqualTo(WEST);
                });
    }

    /// The manual tells the operator to add the hosts of the other region to the printed URL.
    private void connectToBothRegions() throws IOException {
        String east = journey.tamada("db url shop --for psycopg");
        String both =
                east.replace(
                        EAST_ADDRESS + ":6432", EAST_ADDRESS + ":6432," + WEST_ADDRESS + ":6432");
        assertThat(both).startsWith("postgresql:").isNotEqualTo(east);
        journey.application().connect(both, both);
    }

    /// Returns the IDs of the processes that listen on the read-write port.
    private String writersPooler(int node) {
        return journey.lab()
                .run(node, "ss -Hltnp sport :6432 | grep -o 'pid=[0-9]*' | sort -u || true");
    }

    private void awaitStreaming(int node) {
        journey.lab()
                .await(
                        "the standby region to stream",
                        () -> journey.lab().get(node, "v1/region").contains("\"streaming\":true"));
    }

    private void switchTo(int node) {
        awaitStreaming(node);
        assertThat(journey.lab().tamada(node, "cluster region switch --yes"))
                .contains("no commit was lost");
        assertThat(journey.primary() == WEST).isEqualTo(node == WEST);
    }

    /// The replication is asynchronous, so only the commits that have reached west must survive.
    private void loseEast() throws IOException {
        awaitStreaming(WEST);
        Set<String> replicated = journey.application().acknowledgedRows();
        String position = journey.peek(journey.primary(), "SELECT pg_current_wal_lsn()");
        journey.lab()
                .await(
                        "the rows in west",
                        () ->
                                journey.peek(
                                                WEST,
                                                "SELECT pg_last_wal_replay_lsn() >= '%s'"
                                                        .formatted(position))
                                        .equals("t"));
        journey.powerOff(1);
        journey.powerOff(2);
        journey.application().stopAndKeepOnly(replicated);
        journey.awaitOutput("cluster region", "not responding");
        assertThat(journey.tamada("cluster region promote --yes"))
                .contains("Acknowledged commits may be lost", "has succeeded");
        journey.connectApplication();
    }
}
