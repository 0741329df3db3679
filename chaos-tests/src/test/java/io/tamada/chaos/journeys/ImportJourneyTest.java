package io.tamada.chaos.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Journey;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.MachineLab;
import io.tamada.chaos.cluster.TestBinaries;
import io.tamada.command.ShellWord;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/// An application moves in from another server, while the operator keeps working on the cluster.
@Order(4)
class ImportJourneyTest {

    private static final String SOURCE =
            "postgresql://app:only-for-tests@192.0.2.254/shop?sslmode=disable";

    @RegisterExtension final LabJourney journey = new LabJourney("import");

    @Journey
    void anApplicationMovesInWithEveryRow() throws IOException {
        // An import needs PostgreSQL 14 or later.
        journey.createMachines(
                2, TestBinaries.isOldest() ? TestBinaries.ofVersion(15) : TestBinaries.POSTGRES);
        journey.step(
                "start the source and the cluster",
                () -> {
                    startSource();
                    journey.setUp(1, LabJourney.TTL + "--synchronous on");
                    journey.setUp(2, LabJourney.JOIN);
                    journey.tamada("config edit --yes -s tamada.backup.proof_interval=0");
                    journey.tamada("backup setup --to " + journey.newRepository("repository"));
                    journey.awaitStandbys(1);
                });
        journey.plannedStep(
                "begin the import",
                () -> {
                    assertThat(
                                    journey.lab()
                                            .run(
                                                    1,
                                                    "tamada -c n1/main.yml db import shop --from source.url"))
                            .contains("has the same rows");
                    assertThat(journey.refusal("db url shop")).contains("import");
                    assertThat(journey.refusal("db import check shop --from source.url"))
                            .contains("WARN  operations: ", "import-database");
                });
        journey.plannedStep(
                "a restore is refused",
                () -> {
                    String restore = "restore --in-place --confirm main --at " + firstBackup();
                    assertThat(journey.tamada(restore + " --dry-run"))
                            .contains("Plan:", "would be refused", "import-database");
                    assertThat(journey.refusal(restore))
                            .contains(
                                    "import-database", "db import finish shop", "operation cancel");
                });
        journey.plannedStep(
                "take a backup, and switch over",
                () -> {
                    journey.tamada("backup create");
                    journey.tamada("switchover --yes");
                    assertThat(journey.primary()).isEqualTo(2);
                    journey.awaitStandbys(1);
                });
        journey.step(
                "finish the import",
                () -> {
                    assertThat(journey.tamada("db import finish shop --yes"))
                            .contains("DATABASE_URL=");
                    assertThat(
                                    Files.readString(
                                            journey.lab()
                                                    .place()
                                                    .resolve("n2/main.tamada/node/patroni.log")))
                            .contains("Continuing with the copy")
                            .doesNotContain("Copying the database again");
                    journey.lab()
                            .await(
                                    "the source to refuse writes",
                                    () -> !journey.application().failures().isEmpty());
                    journey.connectApplication();
                });
        journey.step(
                "switch back",
                () -> {
                    journey.tamada("switchover --yes");
                    assertThat(journey.primary()).isOne();
                });
    }

    private String firstBackup() {
        return ApiJson.parse(journey.tamada("backup list --format json"))
                .at("/0/label")
                .asString("");
    }

    /// The source runs on the machine of the application.
    private void startSource() throws IOException {
        Launched.giveToPostgres(Files.createDirectory(journey.lab().place().resolve("source")));
        journey.lab()
                .run(
                        MachineLab.APPLICATION,
                        """
                        cd source
                        as_postgres() { setpriv --reuid=postgres --regid=postgres --init-groups "$@"; }
                        as_postgres initdb --no-sync --auth=trust --encoding=UTF8 --locale=C --pgdata=data
                        echo 'host all all 192.0.2.0/24 scram-sha-256' >>data/pg_hba.conf
                        as_postgres pg_ctl start --pgdata=data --log=server.log --options="-c listen_addresses=192.0.2.254 -c wal_level=logical -c password_encryption=scram-sha-256 -k $PWD"
                        as_postgres psql -Xq -h "$PWD" -c "CREATE ROLE app LOGIN REPLICATION PASSWORD 'only-for-tests'" -c 'CREATE DATABASE shop OWNER app'
                        """);
        Files.writeString(journey.lab().place().resolve("source.url"), SOURCE + "\n");
        journey.lab()
                .run(
                        MachineLab.APPLICATION,
                        "psql -Xq %s -c %s"
                                .formatted(
                                        ShellWord.of(SOURCE),
                                        ShellWord.of(JourneyApplication.TABLE)));
        journey.application().connect(SOURCE, SOURCE);
    }
}
