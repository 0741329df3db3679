package io.tamada.features.clusters.changeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.NewCluster;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.clusters.host.HostReport;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.lifecycle.ClusterRequest;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.clusters.shared.FollowerSlots;
import io.tamada.features.clusters.shared.ResourcePlan;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class ChangeoverRulesTest {

    private static final long GIGABYTE = 1L << 30;
    private static final ResourcePlan SMALL = ResourcePlan.BUILT_IN.getFirst();

    private static ClusterConfig config(String json) {
        return Objects.requireNonNull(ClusterConfigCodec.decode(Bytes.utf8(json), _ -> {}));
    }

    private static HostReport machine(long memoryMb, long freeBytes, Integer... versions) {
        return new HostReport(
                null,
                15,
                List.of(versions),
                memoryMb,
                freeBytes,
                true,
                20_000,
                List.of(),
                Map.of(),
                ClusterInventory.FORMAT);
    }

    private static String findings(int major, int databases, HostReport machine, String extension) {
        var diagnosis = new Diagnosis();
        new ChangeoverFindings(
                        new ClusterRequest("main-17", 17, "small", 1, "off"),
                        new ChangeoverFindings.OldClusterFacts(
                                major,
                                databases,
                                2 * GIGABYTE,
                                Set.of(extension),
                                false,
                                true,
                                List.of()),
                        new TreeMap<>(
                                Map.of(
                                        "db1",
                                        new ChangeoverFindings.MachineFacts(
                                                machine, Set.of("plpgsql"), null))))
                .addTo(diagnosis, SMALL);
        return diagnosis.text();
    }

    @ParameterizedTest
    @CsvSource({
        "main, main-17",
        "shop-15, shop-17",
        "Prod.EU, prod-eu-17",
        "a23456789012345678901234567890, a23456789012345678901234567-17"
    })
    void theNewClusterIsNamedAfterTheOldOneAndTheVersion(String old, String expected) {
        var request = new Changeover.ChangeoverRequest(old, 17, null, null, null, null);
        assertThat(request.newName()).isEqualTo(expected);
        assertThat(request.problem()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        ", 17, , cluster: found",
        "main, 14, , to: found 14",
        "main, 17, Big, name: found no valid",
        "shop-17, 17, , name: found the name of the old"
    })
    void aBadRequestNamesItsField(String old, int major, String name, String problem) {
        assertThat(new Changeover.ChangeoverRequest(old, major, name, null, null, null).problem())
                .startsWith(problem);
    }

    @Test
    void aChangeoverNeedsTheVersionTheExtensionsAndSpaceOnTheMachines() {
        HostReport ready = machine(8000, 3 * GIGABYTE, 15, 17);
        assertThat(findings(15, 2, ready, "plpgsql"))
                .doesNotContain("FAIL")
                .contains("main-17 gets one node");
        assertThat(findings(17, 2, ready, "plpgsql"))
                .startsWith("FAIL  version: the cluster already runs");
        assertThat(findings(13, 2, ready, "plpgsql"))
                .startsWith("FAIL  version: a changeover needs PostgreSQL 14");
        assertThat(findings(15, 101, ready, "plpgsql")).startsWith("FAIL  databases");
        assertThat(findings(15, 2, ready, "postgis"))
                .contains("FAIL  db1: these extensions are missing for PostgreSQL 17: postgis");
        assertThat(findings(15, 2, machine(8000, 2 * GIGABYTE, 15, 17), "plpgsql"))
                .contains("FAIL  db1", "too little for a second copy");
        assertThat(findings(15, 2, machine(8000, 3 * GIGABYTE, 15), "plpgsql"))
                .contains("FAIL  new cluster", "PostgreSQL 17 is not installed");
    }

    @Test
    void theSuccessorOfTheHostGetsTheLargestPlanThatEveryMachineCanRun() {
        assertThat(
                        ChangeoverFindings.largestPlan(
                                        ResourcePlan.BUILT_IN,
                                        List.of(machine(64_000, 0), machine(15_600, 0)))
                                .name())
                .isEqualTo("medium");
        assertThat(ChangeoverFindings.largestPlan(ResourcePlan.BUILT_IN, List.of(machine(900, 0))))
                .isEqualTo(SMALL);
    }

    @Test
    void theReservationRaisesOnlyWhatIsTooLowAndItsReleaseKeepsTheSlotsOfTheUser() {
        ClusterConfig old =
                config(
                        "{\"ignore_slots\": [{\"name\": \"mine\"}], \"postgresql\": {\"parameters\": {\"max_wal_senders\": 50}}}");
        assertThat(
                        new ChangeoverParameters(old, 3, 2)
                                .reservation("new")
                                .at("/postgresql/parameters"))
                .hasToString("{\"wal_level\":\"logical\"}");
        ObjectNode patch = new ChangeoverParameters(old, 3, 20).reservation("new");
        assertThat(patch.at("/postgresql/parameters"))
                .hasToString("{\"wal_level\":\"logical\",\"max_replication_slots\":27}");
        assertThat(patch.path("ignore_slots")).hasSize(2);
        assertThat(
                        ChangeoverParameters.release(
                                config(
                                        "{\"ignore_slots\": %s}"
                                                .formatted(patch.path("ignore_slots")))))
                .hasToString(
                        "{\"tamada\":{\"changeover\":null},\"ignore_slots\":[{\"name\":\"mine\"}]}");
    }

    @Test
    void theNewClusterKeepsItsArchiveAndGetsTheMemorySettingsOnlyWithTheSamePlan() {
        var parameters =
                new ChangeoverParameters(
                        config(
                                "{\"postgresql\": {\"parameters\": {\"work_mem\": \"77MB\", \"jit\": \"off\", \"archive_command\": \"cp %p /old\"}}}"),
                        3,
                        2);
        var cluster =
                new DedicatedCluster(
                        "new",
                        "id",
                        true,
                        17,
                        SMALL,
                        20_000,
                        NewCluster.SyncPreset.ON,
                        1,
                        List.of("db1"),
                        List.of(),
                        "",
                        null,
                        null);
        JsonNode same =
                parameters
                        .forNewCluster("old", cluster, true, Map.of())
                        .at("/postgresql/parameters");
        assertThat(same.path("work_mem").asString("")).isEqualTo("77MB");
        assertThat(same.path("jit").asString("")).isEqualTo("off");
        assertThat(same.has("archive_command")).isFalse();
        assertThat(
                        parameters
                                .forNewCluster("old", cluster, false, Map.of())
                                .at("/postgresql/parameters/work_mem")
                                .isMissingNode())
                .isTrue();
    }

    @Test
    void theCheckNamesEveryDynamicSettingThatTheNewClusterDoesNotGet() {
        ObjectNode config =
                ApiJson.MAPPER.valueToTree(
                        new NewCluster(20, NewCluster.SyncPreset.STRICT, /* pooling= */ true)
                                .bootstrap()
                                .get("dcs"));
        assertThat(SettingsLeftBehind.ofDynamic(ApiJson.parse(config.toString()))).isEmpty();

        config.put("synchronous_node_count", 2).put("failsafe_mode", false);
        config.withObject("/tamada/backup")
                .put("schedule", "0 3 * * *")
                .put("repository", "/backups");
        config.withObject("/postgresql/parameters")
                .put("jit", "off")
                .put("restore_command", "false");

        assertThat(SettingsLeftBehind.ofDynamic(ApiJson.parse(config.toString())))
                .containsExactlyInAnyOrder(
                        "synchronous_node_count",
                        "failsafe_mode",
                        "tamada.backup.schedule",
                        "postgresql.parameters.restore_command");
    }

    @Test
    void emptyAndOversizedAcceptancesAreRefused() {
        assertThat(
                        new Changeover.ChangeoverRequest("main", 17, null, null, null, List.of(" "))
                                .problem())
                .startsWith("accept: found an empty name");
        assertThat(
                        new Changeover.ChangeoverRequest(
                                        "main", 17, null, null, null, List.of("x".repeat(50_001)))
                                .problem())
                .contains("at most 50000 characters");
    }

    @Test
    void bothClustersOfAChangeoverKeepTheirPasswords() {
        for (String setting : List.of("source", "target")) {
            assertThat(
                            FollowerSlots.whyTied(
                                    config(
                                            "{\"tamada\": {\"changeover\": {\"%s\": \"other\"}}}"
                                                    .formatted(setting))))
                    .contains("takes part in a changeover");
        }
    }
}
