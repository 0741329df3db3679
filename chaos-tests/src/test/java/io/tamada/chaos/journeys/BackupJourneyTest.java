package io.tamada.chaos.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Journey;
import io.tamada.command.ShellWord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A dropped table and then the whole cluster are recovered from backups.
@Order(2)
class BackupJourneyTest {

    @RegisterExtension final LabJourney journey = new LabJourney("backup");

    private Set<String> rowsBeforeDrop = Set.of();
    private String timeBeforeDrop = "";

    @Journey
    void backupsReturnADroppedTableAndALostCluster() throws IOException {

        journey.createMachines(3);
        Path first = journey.newRepository("first");
        Path second = journey.newRepository("second");
        journey.step(
                "create two nodes with backups",
                () -> {
                    journey.createCluster(2, "--synchronous on --pooling");
                    journey.tamada("config edit --yes -s tamada.backup.proof_interval=0");
                    journey.tamada("backup setup --to " + first);
                    journey.awaitStandbys(1);
                });
        journey.plannedStep(
                "add a second repository",
                () -> journey.tamada("backup setup --second --to " + second));
        journey.plannedStep(
                "switch over, and verify the backup",
                () -> {
                    journey.tamada("switchover --yes");
                    assertThat(journey.tamada("backup verify"))
                            .contains("has succeeded", "timeline 2");
                    journey.awaitStandbys(1);
                });
        journey.plannedStep("drop a table", this::dropTable);
        journey.plannedStep("read the table in a restored copy", this::restoreToDirectory);
        journey.step(
                "restore in place",
                () -> {
                    journey.application().stopAndKeepOnly(rowsBeforeDrop);
                    journey.tamada(
                            "restore --in-place --confirm main --at '%s'"
                                    .formatted(timeBeforeDrop));
                    journey.connectApplication();
                    assertThat(journey.application().sql("TABLE invoice")).isEqualTo("7");
                    journey.awaitStandbys(1);
                });
        journey.step(
                "lose all machines, and rebuild from the second repository",
                () -> {
                    journey.application().stop();
                    journey.tamada("backup create --second");
                    journey.powerOff(1);
                    journey.powerOff(2);
                    journey.setUp(3, LabJourney.TTL + "--backup-to none --restore-from " + second);
                    journey.connectApplication();
                    assertThat(journey.application().sql("TABLE invoice")).isEqualTo("7");
                });
    }

    private void dropTable() {
        journey.application().sql("CREATE TABLE invoice AS SELECT 7");
        rowsBeforeDrop = journey.application().acknowledgedRows();
        timeBeforeDrop = journey.application().sql("SELECT clock_timestamp()");
        journey.application().sql("DROP TABLE invoice");
    }

    private void restoreToDirectory() {
        String output =
                journey.tamada("restore --to-dir $PWD/rescue --at '%s'".formatted(timeBeforeDrop));
        String url = output.replaceFirst("(?s).*\\nURL: (\\S+).*", "$1");
        assertThat(
                        journey.lab()
                                .run(
                                        1,
                                        "setpriv --reuid=postgres psql -XAtq %s -c '\\c shop' -c 'TABLE invoice'"
                                                .formatted(ShellWord.of(url))))
                .isEqualTo("7");
        journey.tamada("restore --to-dir $PWD/rescue --remove");
    }
}
