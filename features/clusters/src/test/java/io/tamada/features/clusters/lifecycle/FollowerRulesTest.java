package io.tamada.features.clusters.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.NewCluster;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.clusters.host.CopiedConfig;
import io.tamada.features.clusters.host.SourceSlot;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.ClusterOrigin;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.shared.FollowerSlots;
import io.tamada.features.clusters.shared.ResourcePlan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The rules for the records, the slots and the settings of followers and forks.
class FollowerRulesTest {

    private static final String SLOT = "tamada_follower_my_reports_2";

    private static DedicatedCluster copy(ClusterOrigin.OriginKind kind) {
        return new DedicatedCluster(
                "my-reports",
                "2",
                true,
                17,
                ResourcePlan.BUILT_IN.getFirst(),
                20_010,
                NewCluster.SyncPreset.ON,
                1,
                List.of("a"),
                List.of(),
                "",
                null,
                new ClusterOrigin(kind, "shop", null, /* awaitsData= */ false));
    }

    private static ClusterConfig config(String json) {
        return Objects.requireNonNull(
                ClusterConfigCodec.decode(Bytes.utf8(json.replace('\'', '"')), _ -> {}));
    }

    @Test
    void theSlotIsReleasedOnceWhenAFollowerUnfollowsOrIsDestroyed() {
        ClusterInventory following =
                ClusterInventory.EMPTY.with(copy(ClusterOrigin.OriginKind.FOLLOWER));
        var slot = new ClusterInventory.ReleasedSlot("shop", SLOT);
        ClusterInventory unfollowed = following.unfollowing("2");

        assertThat(following.dependentsOf("shop")).containsExactly("my-reports");
        assertThat(unfollowed.dependentsOf("shop")).isEmpty();
        assertThat(following.destroying("2", Instant.EPOCH, Duration.ZERO).releasedSlots())
                .containsExactly(slot);
        assertThat(
                        unfollowed
                                .unfollowing("2")
                                .destroying("2", Instant.EPOCH, Duration.ZERO)
                                .releasedSlots())
                .containsExactly(slot);
        assertThat(unfollowed.without(slot).releasedSlots()).isEmpty();
        assertThat(
                        ClusterInventory.EMPTY
                                .with(copy(ClusterOrigin.OriginKind.FORK))
                                .dependentsOf("shop"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "{'ttl': 30} | 50%",
                "{'postgresql': {'parameters': {'max_slot_wal_keep_size': -1}}} | 50%",
                "{'tamada': {'slot_wal_time': '2d'}} | 50%",
                "{'postgresql': {'parameters': {'max_slot_wal_keep_size': '10GB'}}} |",
                "{'tamada': {'slot_wal_budget': '10GB'}} |"
            })
    void aSourceWithoutALimitForItsWalGetsOne(String source, @Nullable String budget) {
        ObjectNode patch = SourceSlot.addition(config(source), SLOT);

        assertThat(patch.at("/tamada/slot_wal_budget").stringValue(null)).isEqualTo(budget);
        assertThat(FollowerSlots.whyTied(config(source))).isNull();
        assertThat(FollowerSlots.whyTied(config(patch.toString()))).contains("has followers");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "{'permanent_slots': {}} | slots",
                "{'permanent_slots': {'a': {}}, 'slots': {'b': {}}} | permanent_slots",
                "{'permanent_replication_slots': {'a': {}}} | permanent_replication_slots"
            })
    void theSlotIsAddedUnderTheKeyThatTakesEffect(String source, String key) {
        assertThat(SourceSlot.addition(config(source), SLOT).path(key).has(SLOT)).isTrue();
    }

    @Test
    void aCopyTakesNothingThatRefersToTheArchiveTheSlotsOrTheAddressesOfItsSource() {
        ClusterConfig source =
                config(
                        """
                        {'pause': true, 'slots': {'feed': {'type': 'physical'}},
                         'postgresql': {'pg_hba_primary': ['hostssl app app all md5'], 'parameters_primary': {'archive_command': 'push', 'jit': 'off'},
                           'pg_hba': ['hostssl all all all scram-sha-256'], 'parameters': {'max_connections': 300,
                           'shared_buffers': '64GB', 'Archive_Library': 'x', 'archive_command': 'push %p', 'restore_command': 'get %f'}},
                         'tamada': {'pooling': {'enabled': true}, 'client_address': 'db.example.com', 'backup': {'repository': '/mnt/x'}}}
                        """);

        ObjectNode fork = CopiedConfig.of(source, copy(ClusterOrigin.OriginKind.FORK));

        assertThat(fork.toString())
                .doesNotContain(
                        "pause",
                        "feed",
                        "Archive_Library",
                        "push",
                        "restore_command",
                        "example.com",
                        "/mnt/x");
        assertThat(config(fork.toString()).postgres().parameters())
                .containsEntry("max_connections", "300")
                .doesNotContainKey("shared_buffers")
                .containsEntry("archive_command", "true");
        assertThat(fork.at("/postgresql/pg_hba").valueStream().map(JsonNode::asString))
                .containsExactly(
                        "hostssl all postgres,tamada_replicator all scram-sha-256",
                        "hostssl all all all scram-sha-256");
        var primary = config(fork.toString()).postgres().in(ConfiguredRole.PRIMARY);
        assertThat(primary.parameters()).containsEntry("jit", "off");
        assertThat(primary.hba())
                .containsExactly(
                        "hostssl all postgres,tamada_replicator all scram-sha-256",
                        "hostssl app app all md5");
        assertThat(config(fork.toString()).postgres().tuning())
                .isEqualTo(new ClusterConfig.TuningSettings(true, 1024, ""));
        assertThat(config(fork.toString()).pooling().enabled()).isTrue();
    }

    @Test
    void thePrimaryIsTheFirstHostAndTheHostOfAnAbsentMemberIsKept() {
        var standby = new ClusterInfo.ClusterMemberInfo("db1", "a", "replica", "streaming", 0L);
        var primary = new ClusterInfo.ClusterMemberInfo("db2", "b", "leader", "running", null);
        var absent = new ClusterInfo.ClusterMemberInfo("db3", null, null, "absent", null);

        assertThat(CopiedConfig.hosts(List.of(standby, primary), "a,b,c")).isEqualTo("b,a");
        assertThat(CopiedConfig.hosts(List.of(standby, primary, absent), "a,b,c"))
                .isEqualTo("b,a,c");
        assertThat(CopiedConfig.hosts(List.of(primary, absent), "")).isEqualTo("b");
    }
}
