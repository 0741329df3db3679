package io.tamada.features.clusters.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.NewCluster;
import io.tamada.features.clusters.shared.ResourcePlan;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

public class ClusterInventoryTest {

    private static final Instant NOW = Instant.parse("2027-01-31T00:00:00Z");

    static DedicatedCluster cluster(String name, String id, int port, String nodes) {
        List<String> names = words(nodes);
        return new DedicatedCluster(
                name,
                id,
                true,
                17,
                ResourcePlan.BUILT_IN.getFirst(),
                port,
                NewCluster.SyncPreset.ON,
                names.size(),
                names,
                List.of(),
                "",
                null,
                null);
    }

    public static List<String> words(@Nullable String text) {
        return text == null ? List.of() : List.of(text.split(" ", -1));
    }

    @Test
    void aNameAPortBlockAndTheIdOfADestroyedClusterAreNotGivenOutAgain() {
        DedicatedCluster shop = cluster("shop", "1", 20_000, "a");
        ClusterInventory one = ClusterInventory.EMPTY.with(shop);
        ClusterInventory none = one.destroying("1", NOW, Duration.ofDays(30));

        assertThat(one.with(cluster("shop", "2", 20_010, "a"))).isEqualTo(one);
        assertThat(one.with(cluster("other", "2", 20_009, "a"))).isEqualTo(one);
        assertThat(one.with(cluster("other", "2", 20_010, "a")).clusters()).hasSize(2);
        assertThat(none.with(shop).clusters()).as("the copy of a machine that was down").isEmpty();
        assertThat(none.with(cluster("shop", "2", 20_000, "a")).isDestroyed("2")).isFalse();
    }

    @Test
    void backupsThatAreKeptAreNeverForgotten() {
        ClusterInventory inventory =
                ClusterInventory.EMPTY
                        .with(cluster("shop", "kept", 20_000, "a").withBackupLocation("/mnt/x"))
                        .destroying("kept", NOW, Duration.ofDays(30));
        for (int i = 0; i < 600; i++) {
            inventory =
                    inventory
                            .with(cluster("shop", "id" + i, 20_000, "a"))
                            .destroying("id" + i, NOW, Duration.ZERO);
        }

        assertThat(inventory.destroyed()).hasSize(501);
        assertThat(inventory.destroyed().getFirst().backupsUntil())
                .isEqualTo("2027-03-02T00:00:00Z");
        assertThat(
                        ApiJson.MAPPER.convertValue(
                                ApiJson.parse(ApiJson.text(inventory)), ClusterInventory.class))
                .isEqualTo(inventory);
    }

    @Test
    void keptBackupsAreRestoredAfterTheLossOfEtcdUnlessTheyHaveExpired() {
        ClusterInventory before =
                ClusterInventory.EMPTY
                        .with(cluster("shop", "1", 20_000, "a").withBackupLocation("/mnt/x"))
                        .destroying("1", NOW, Duration.ofDays(30));
        ClusterInventory expired = before.withoutBackupsOf("1");

        assertThat(ClusterInventory.EMPTY.remembering(before.withKeptBackups())).isEqualTo(before);
        assertThat(expired.remembering(before.withKeptBackups())).isEqualTo(expired);
    }

    @Test
    void primariesAreSpreadOverTheMachines() {
        ClusterInventory inventory =
                ClusterInventory.EMPTY.with(cluster("shop", "1", 20_000, "a b c"));

        assertThat(inventory.leastLoadedFirst(words("a b c d")))
                .containsExactly("d", "b", "c", "a");
    }

    @ParameterizedTest
    @CsvSource({
        // nodes, machines of the host, running machines, nodes afterwards, departed
        "a b c, a b c d, a b d, a b c,",
        "a b c, a b,     a b,   a b,   c",
        "a b c, a b d,   a b d, a b d, c",
        "a b c, a b d,   a b,   a b,   c",
        "a,     b c,     b c,   a,"
    })
    void onlyAMachineThatHasLeftTheHostIsReplaced(
            String nodes,
            String machines,
            String running,
            String expected,
            @Nullable String departed) {
        DedicatedCluster placed =
                cluster("shop", "1", 20_000, nodes).placedOn(words(machines), words(running));

        assertThat(placed.nodes()).isEqualTo(words(expected));
        assertThat(placed.departed()).isEqualTo(words(departed));
    }

    @Test
    void aMachineThatReturnsIsNoLongerRemoved() {
        DedicatedCluster shrunk =
                cluster("shop", "1", 20_000, "a b c").placedOn(words("a b"), words("a b"));

        DedicatedCluster again = shrunk.placedOn(words("a b c"), words("a b c"));

        assertThat(again.nodes()).containsExactly("a", "b", "c");
        assertThat(again.departed()).isEmpty();
    }

    @Test
    void theFirstFormatIsReadAndIsWrittenUntilAClusterHasAnOrigin() {
        ClusterInventory first = ClusterInventory.EMPTY.with(cluster("shop", "1", 20_000, "a"));
        ObjectNode stored = ApiJson.MAPPER.valueToTree(first);
        assertThat(stored.path("format").asInt(0)).isEqualTo(1);
        stored.remove("released_slots");
        assertThat(ApiJson.MAPPER.convertValue(stored, ClusterInventory.class)).isEqualTo(first);

        stored.withObject("/clusters/0")
                .putObject("origin")
                .put("kind", "FORK")
                .put("source", "main");
        assertThat(ApiJson.MAPPER.convertValue(stored, ClusterInventory.class).format())
                .isEqualTo(2);
    }
}
