package io.tamada.chaos.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Journey;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.MachineLab;
import io.tamada.chaos.cluster.TestBinaries;
import io.tamada.chaos.cluster.TestSignal;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/// An operator watches, tunes and repairs a cluster that has no failure.
@Order(3)
class MaintenanceJourneyTest {

    private final Path programs = Files.createTempDirectory("tamada-programs");

    @RegisterExtension final LabJourney journey = new LabJourney("maintenance");

    MaintenanceJourneyTest() throws IOException {}

    @AfterEach
    void deletePrograms() throws IOException {
        DurableFiles.deleteTree(programs);
    }

    @Journey
    void aClusterIsObservedTunedAndRepaired() throws IOException {

        Files.setPosixFilePermissions(programs, PosixFilePermissions.fromString("rwxr-xr-x"));
        TestBinaries.linkInto(programs);
        journey.createMachines(2, programs);
        journey.step(
                "create two nodes",
                () -> {
                    journey.createCluster(2, "--synchronous on --pooling");
                    journey.awaitStandbys(1);
                });
        journey.plannedStep("read the metrics and the running queries", this::observe);
        journey.plannedStep("repair what doctor finds", this::repairSequence);
        journey.plannedStep(
                "turn tuning off and on",
                () -> {
                    String tuned = journey.peek(journey.primary(), "SHOW shared_buffers");
                    journey.tamada("config tune --off --yes");
                    assertThat(journey.peek(journey.primary(), "SHOW shared_buffers"))
                            .isEqualTo("128MB")
                            .isNotEqualTo(tuned);
                    journey.tamada("config tune --yes");
                    assertThat(journey.peek(journey.primary(), "SHOW shared_buffers"))
                            .isEqualTo(tuned);
                    journey.awaitStandbys(1);
                });
        journey.plannedStep(
                "update PostgreSQL, and let the maintenance window restart it",
                this::restartInWindow);
        journey.plannedStep("kill a restart of the leader's agent", this::killAgentRestart);
        journey.plannedStep(
                "pause and resume",
                () -> {
                    journey.tamada("cluster pause --wait --reason 'kernel upgrade'");
                    assertThat(journey.tamada("list")).contains("kernel upgrade");
                    journey.tamada("cluster resume --wait");
                    assertThat(journey.tamada("list")).doesNotContain("kernel upgrade");
                });
    }

    private void killAgentRestart() {
        int node = journey.primary();
        String usual = journey.tamada("config show");
        List<Long> agent = journey.lab().processes(node, LabJourney.AGENT);
        var _ =
                journey.lab()
                        .start(
                                node,
                                "tamada -c n%d/main.yml node restart-agent --supervised"
                                        .formatted(node));
        journey.lab()
                .await(
                        "the agent to exit",
                        () -> !journey.lab().processes(node, LabJourney.AGENT).containsAll(agent));
        journey.lab().processes(node, "restart-agent").forEach(TestSignal.KILL::to);
        journey.lab().startAgent(node);
        journey.awaitOutput("doctor", "OK    n%d sequences".formatted(node));
        String report = journey.tamada("doctor || true");
        assertThat(report)
                .contains("WARN  lease: tamada node restart-agent has raised ttl to 70 s");
        String advice =
                report.split("is still running, run: tamada ", 2)[1]
                        .lines()
                        .findFirst()
                        .orElseThrow();
        journey.tamada(advice + " --yes");
        assertThat(journey.tamada("config show")).isEqualTo(usual);
        assertThat(journey.tamada("doctor || true")).doesNotContain("restart-agent");
    }

    private void observe() {
        assertThat(journey.lab().get(1, "metrics")).containsPattern("\npatroni_primary\\{.*} 1");
        assertThat(journey.lab().get(2, "metrics")).containsPattern("\npatroni_primary\\{.*} 0");
        String password = journey.tamada("rotate show api");
        Launched query =
                journey.lab()
                        .start(
                                1,
                                "exec setpriv --reuid=postgres psql -X -h $PWD/n1 -d shop -c 'SELECT pg_sleep(600)'");
        journey.lab()
                .await(
                        "the query, as the standby shows it",
                        () ->
                                journey.lab()
                                        .run(
                                                MachineLab.APPLICATION,
                                                "curl -sk --noproxy '*' -u tamada:%s https://192.0.2.12:8008/v1/queries/running"
                                                        .formatted(password))
                                        .contains("pg_sleep"));
        journey.peek(
                1,
                "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE query = 'SELECT pg_sleep(600)'");
        assertThat(query.exitWithin(MachineLab.TIMEOUT)).isOne();
    }

    private void repairSequence() {
        journey.application()
                .sql("CREATE TABLE ticket (id serial); SELECT setval('ticket_id_seq', 2100000000)");
        String report = journey.tamada("doctor || true");
        assertThat(report)
                .contains("FAIL  n1 sequences: a sequence has used 9", "public.ticket_id_seq");
        journey.application()
                .sql(
                        "ALTER TABLE ticket ALTER id TYPE bigint; ALTER SEQUENCE ticket_id_seq AS bigint");
        journey.awaitOutput("doctor", "OK    n1 sequences");
    }

    private void restartInWindow() throws IOException {
        TestBinaries.replaceServerIn(programs);
        String installed = journey.application().sql("SELECT now()");
        for (int node : List.of(1, 2)) {
            journey.lab()
                    .await(
                            "n%d to notice the update".formatted(node),
                            () ->
                                    journey.lab()
                                            .get(node, "metrics")
                                            .matches(
                                                    "(?s).*\ntamada_postgres_binaries_replaced\\{[^}]*} 1.*"));
        }
        ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
        journey.tamada(
                "config edit --yes -s tamada.maintenance.day=%s -s tamada.maintenance.time=%tR -s tamada.maintenance.time_zone=UTC"
                        .formatted(now.getDayOfWeek(), now));
        journey.lab()
                .await(
                        "the end of the restart",
                        () -> journey.lab().get(1, "v1/maintenance").contains("\"succeeded\""));
        assertThat(List.of(1, 2))
                .allSatisfy(node ->
                        assertThat(
                                        journey.peek(
                                                node,
                                                "SELECT pg_postmaster_start_time() > '%s'"
                                                        .formatted(installed)))
                                .isEqualTo("t"));
        journey.awaitOutput("events --shared", "maintenance_completed");
    }
}
