package io.tamada.features.regions.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.cluster.RemoteSource;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.regions.change.SwitchOperation;
import io.tamada.features.regions.shared.RegionRole;
import io.tamada.rest.api.UnavailableException;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RegionRulesTest {

    private final RegionsModel model = new RegionsModel(SwitchOperation::new);
    private final RegionsModel.ModelRegion east = model.east;
    private final RegionsModel.ModelRegion west = model.west;

    private static void change(RegionsModel.ModelRegion region, Consumer<RegionConfig> rule) {
        RegionConfig config = region.config();
        rule.accept(config);
        region.store(config);
    }

    @Test
    void theStandbyRegionCopiesTheSharedSettingsAndKeepsItsOwn() throws UnavailableException {
        assertThat(west.config().json().at("/tamada/virtual_ip").isMissingNode()).isTrue();
        change(
                east,
                it -> {
                    it.json()
                            .put("ttl", 9)
                            .withObject("/postgresql/parameters")
                            .put("max_connections", 500);
                    it.json()
                            .withObject("/tamada/backup/second")
                            .put("credentials", "second-backup-1");
                });
        var _ = west.region.exchange();
        assertThat(west.config().shared()).isEqualTo(east.config().shared());
        assertThat(west.config().json().path("ttl").asInt()).isEqualTo(5);
        assertThat(model.imported).containsOnlyKeys("second-backup-1");

        change(west, it -> it.json().remove("postgresql"));
        var _ = east.region.exchange();
        assertThat(east.config().json().has("postgresql")).isTrue();
    }

    @Test
    void anExchangeWithoutNewsWritesNothing() throws UnavailableException {
        long revisions = east.cluster.etcd.revision() + west.cluster.etcd.revision();
        var _ = west.region.exchange();
        var _ = east.region.exchange();
        assertThat(east.cluster.etcd.revision() + west.cluster.etcd.revision())
                .isEqualTo(revisions);
    }

    @Test
    void aStandbyRegionThatIsPromotedByHandIsDemotedAgain() {
        change(west, RegionConfig::acceptWrites);
        change(west, RegionRules::enforce);
        assertThat(west.config().isReadOnly()).isTrue();
        assertThat(west.config().role()).isEqualTo(RegionRole.SUPERSEDED);
    }

    @Test
    void oneOfTwoRegionsThatWereForcedInTheSameTermYields() throws UnavailableException {
        change(east, it -> RegionRules.promote(it, 1, ""));
        change(west, it -> RegionRules.promote(it, 1, ""));
        var _ = east.region.exchange();
        var _ = west.region.exchange();
        assertThat(east.config().role()).isEqualTo(RegionRole.PRIMARY);
        assertThat(west.config().role()).isEqualTo(RegionRole.SUPERSEDED);
    }

    @Test
    void aRegionThatHasHandedOverKeepsItsDataAfterAForcedPromotion() throws UnavailableException {
        var _ =
                east.region.answer(
                        new HandoverRequest(
                                HandoverRequest.HandoverAction.BEGIN, "link", 1, "op", "ann"));
        change(west, it -> RegionRules.promote(it, 1, ""));
        var _ = west.region.exchange();
        assertThat(east.config().role()).isEqualTo(RegionRole.SUPERSEDED);
    }

    @Test
    void aClusterOfAnotherLinkOrACopyChangesNothing() throws UnavailableException {
        RegionConfig before = east.config();
        RegionState copy = east.region.state();
        assertThatThrownBy(() -> east.region.answer(copy)).hasMessageContaining("copy");
        change(
                west,
                it ->
                        it.setLink(
                                it.requireLink()
                                        .with()
                                        .id("other")
                                        .term(9)
                                        .primary("west")
                                        .build()));
        assertThatThrownBy(west.region::exchange).hasMessageContaining("not linked");
        assertThat(east.config()).isEqualTo(before);
    }

    @Test
    void theRepositoryIsUsedOnlyWhileStreamingFails() {
        RegionConfig before = west.config();
        change(west, it -> RegionRules.chooseSource(it, false));
        assertThat(west.config().usesRepository()).isTrue();
        assertThat(west.config().hasUpstream()).isTrue();
        change(west, it -> RegionRules.chooseSource(it, true));
        assertThat(west.config()).isEqualTo(before);
    }

    @Test
    void removingTheLinkLeavesTheRolesAndDropsTheSlot() throws UnavailableException {
        east.region.remove("ann");
        west.region.remove("ann");
        assertThat(east.config().json().toString()).doesNotContain("region");
        assertThat(east.config().isReadOnly()).isFalse();
        assertThat(west.config().isReadOnly()).isTrue();
    }

    @Test
    void thePrimaryRegionCannotBeMadeToFollow() {
        assertThatThrownBy(() -> east.region.follow("ann")).hasMessageContaining("region switch");
    }

    @Test
    void theWarningBeforeAForcedPromotionStatesTheLoss() {
        Instant commit = Instant.parse("2027-01-31T14:30:00Z");
        var status =
                new RegionStatus(
                        "standby", "west", "east", "primary", false, "timeout", 80L, false,
                        3L << 20, commit);
        assertThat(RegionText.possibleLoss(status, commit.plusSeconds(90)))
                .contains("2027-01-31T14:30:00Z", "3.0 MB", "accepts writes until");
    }

    @Test
    void theSlotIsAddedUnderTheKeyThatTakesEffect() {
        RegionConfig config =
                RegionConfig.parse(
                        """
            {"slots": {"unused": {}}, "permanent_slots": {"kept": {"type": "physical"}}}""");
        config.setLink(east.config().requireLink());

        assertThat(ClusterConfigCodec.decode(Bytes.utf8(config.json().toString()), _ -> {}))
                .satisfies(
                        it ->
                                assertThat(it.slots().permanent())
                                        .containsOnlyKeys("kept", RemoteSource.REGION_SLOT));
        assertThat(config.forStandby(List.of(), "db1", 5432).json().toString())
                .doesNotContain("kept");
    }
}
