package io.tamada.features.clusters.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.clusters.host.HostReport;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.ClusterInventoryTest;
import io.tamada.features.clusters.lifecycle.ClusterRequest.Placement;
import io.tamada.features.clusters.shared.DedicatedSettings;
import io.tamada.features.clusters.shared.ResourcePlan;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterRequestTest {

    private static final ResourcePlan SMALL = ResourcePlan.BUILT_IN.getFirst();

    private static HostReport machine(long memoryMb, Integer... versions) {
        return new HostReport(
                null,
                15,
                List.of(versions),
                memoryMb,
                1L << 40,
                true,
                20_000,
                List.of(),
                Map.of(),
                ClusterInventory.FORMAT);
    }

    private static final Map<String, HostReport> REPORTS =
            Map.of(
                    "a",
                    machine(8000, 15),
                    "b",
                    machine(8000, 15, 17),
                    "c",
                    machine(8000, 15),
                    "tiny",
                    machine(900, 15));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a b c tiny |    |   | [a, b, c]",
                "tiny c b a |    |   | [c, b, a]",
                "a          |    |   | [a]",
                "a b c      | 17 | 1 | [b]",
                "a b c      | 17 |   | On a, c, PostgreSQL 17 is not installed",
                "a b down   |    |   | On down, the agent is down",
                "a b down   |    | 2 | [a, b]",
                "a tiny     |    |   | less memory than in the plan small",
                "a b        |    | 3 | needs 3 of the host's machines, but only 2"
            })
    void machinesAreChosenInOrderAndNeverFewerThanExpected(
            String machines, @Nullable Integer version, @Nullable Integer nodes, String expected) {
        Placement placement =
                new ClusterRequest("shop", version, null, nodes, null)
                        .place(ClusterInventoryTest.words(machines), REPORTS, SMALL, 15);

        assertThat(
                        switch (placement) {
                            case Placement.PlacedOn(_, var chosen) -> chosen.toString();
                            case Placement.Unplaceable(var reason) -> reason;
                        })
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "Shop,   ,     ,  ,      , name: found 'Shop'",
        "a/b,    ,     ,  ,      , name: found 'a/b'",
        "shop, 12,     ,  ,      , version: found 12",
        "shop,   , huge,  ,      , plan: found 'huge'",
        "shop,   ,     , 0,       , nodes: found 0",
        "shop,   ,     ,  , maybe, synchronous: found 'maybe'"
    })
    void badInputNamesItsField(
            String name,
            @Nullable Integer version,
            @Nullable String plan,
            @Nullable Integer nodes,
            @Nullable String synchronous,
            String message) {
        assertThat(
                        new ClusterRequest(name, version, plan, nodes, synchronous)
                                .problem(DedicatedSettings.of(null)))
                .startsWith(message);
    }

    @Test
    void aUserDefinesAPlanWithUnits() {
        assertThat(
                        ResourcePlan.parse(
                                "{\"name\": \"batch\", \"memory\": \"2GB\", \"cpu_weight\": 10}"))
                .isEqualTo(new ResourcePlan("batch", 2048, 10));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"batch\"",
                "{\"name\": \"batch\"}",
                "{\"name\": \"batch\", \"memory\": \"100MB\"}",
                "{\"name\": \"batch\", \"memory\": \"1GB\", \"cpu_weight\": \"high\"}",
                "{\"name\": \"batch\", \"memory\": \"1GB\", \"cpus\": 2}"
            })
    void otherPlansAreInvalid(String item) {
        assertThat(ResourcePlan.parse(item)).isNull();
    }
}
