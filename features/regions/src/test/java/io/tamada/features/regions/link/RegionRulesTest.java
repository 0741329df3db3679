package io.tamada.features.regions.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.region.RegionFacts;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.api.link.RegionRole;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.UnavailableException;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegionRulesTest {

    private final RegionsModel model = new RegionsModel();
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
        assertThat(west.config().json().path("ttl").asInt(0)).isEqualTo(5);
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

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void theLaterOfTwoPromotionsInTheSameTermPrevails(boolean isEastLater, boolean eastAsks)
            throws UnavailableException {
        RegionsModel.ModelRegion later = isEastLater ? east : west;
        RegionsModel.ModelRegion earlier = isEastLater ? west : east;
        change(earlier, it -> RegionRules.force(it, 1, Instant.EPOCH));
        change(later, it -> RegionRules.force(it, 1, Instant.EPOCH.plusSeconds(1)));
        var _ = (eastAsks ? east : west).region.exchange();
        assertThat(later.config().role()).isEqualTo(RegionRole.PRIMARY);
        assertThat(earlier.config().role()).isEqualTo(RegionRole.SUPERSEDED);
    }

    @Test
    void aRegionYieldsToAPromotionInTheSameTermThatHasNoTime() throws UnavailableException {
        change(east, it -> RegionRules.force(it, 1, Instant.EPOCH));
        change(west, it -> RegionRules.force(it, 1, Instant.EPOCH));
        change(west, it -> it.setLink(it.requireLink().withPromotedAt(null)));
        var _ = west.region.exchange();
        assertThat(east.config().role()).isEqualTo(RegionRole.SUPERSEDED);
        assertThat(west.config().role()).isEqualTo(RegionRole.PRIMARY);
    }

    private void promoteWest() {
        model.isForced = true;
        change(west, it -> RegionRules.force(it, 1, Instant.EPOCH));
    }

    /// Opens the question as the HA loop does after a start, and runs one pass of the keeper.
    private RegionFacts boot(RegionsModel.ModelRegion region) {
        region.cluster.isInRecovery = true;
        region.inquiry.etcdWasRead(
                model.now(), ClusterConfig.DEFAULTS.timing(ClusterConfig.MemberKinds.TAMADA_ONLY));
        var _ = region.keeper.pass();
        return region.inquiry.facts();
    }

    private static String diagnosis(RegionsModel.ModelRegion region) {
        var _ = region.keeper.pass();
        var diagnosis = new Diagnosis();
        region.keeper
                .status(Objects.requireNonNull(region.cluster.stored().config()))
                .diagnose(diagnosis);
        return diagnosis.text();
    }

    @Test
    void aBootingRegionContinuesAfterTheOtherHasAnswered() {
        assertThat(boot(east)).isEqualTo(new RegionFacts.Settled());
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, false",
        "true, false, false",
        "true, true, false",
        "false, true, false",
        "true, false, true"
    })
    void aReturningRegionIsSupersededWhoeverHasRemovedTheLink(
            boolean westRemoves, boolean eastRemoves, boolean westAddsAnother) {
        promoteWest();
        if (westRemoves) {
            change(west, RegionRules::remove);
        }
        if (eastRemoves) {
            change(east, RegionRules::remove);
        }
        if (westAddsAnother) {
            change(west, it -> RegionRules.link(it, "second", "west", "north"));
        }

        assertThat(boot(east)).isInstanceOf(RegionFacts.NotAsked.class);
        assertThat(east.config().role()).isEqualTo(RegionRole.SUPERSEDED);
        assertThat(west.config().isReadOnly()).isFalse();
        assertThat(diagnosis(east))
                .contains(westRemoves ? "add it again in west" : "tamada cluster region follow");
    }

    @Test
    void aRegionThatHasRemovedTheLinkStillTellsTheOtherOfItsPromotion() {
        promoteWest();
        change(west, RegionRules::remove);
        change(east, it -> it.json().put("pause", true));
        var _ = west.keeper.pass();

        assertThat(east.config().role()).isEqualTo(RegionRole.SUPERSEDED);
        assertThat(east.config().json().has("pause"))
                .as("a pause would keep its primary running")
                .isFalse();
        assertThatThrownBy(() -> east.region.follow("ann"))
                .hasMessageContaining("removed the link");
    }

    @ParameterizedTest
    @CsvSource({"1, true", "26, false"})
    void theHistoryDecidesIfAnEarlierReleaseHasErasedTheLink(int timelines, boolean continues) {
        change(west, RegionConfig::removeLink);
        west.history =
                IntStream.rangeClosed(1, timelines)
                        .mapToObj(it -> List.<Object>of(it, 100, ""))
                        .toList();

        assertThat(boot(east) instanceof RegionFacts.Settled).isEqualTo(continues);
        assertThat(east.config().role())
                .isEqualTo(continues ? RegionRole.PRIMARY : RegionRole.SUPERSEDED);
    }

    @Test
    void aPromotedRegionWithoutEtcdStillSupersedesTheOther() {
        promoteWest();
        west.cluster.etcd.isDown = true;
        var _ = boot(east);
        assertThat(east.config().role()).isEqualTo(RegionRole.SUPERSEDED);
    }

    @Test
    void aStandbyRegionWithoutEtcdDelaysABootOnlyLikeAnUnreachableOne() {
        west.cluster.etcd.isDown = true;
        assertThat(boot(east)).isInstanceOf(RegionFacts.Unreachable.class);
    }

    @Test
    void aRegionThatRespondsWithoutItsStateIsNotTreatedAsLost() {
        east.agents.handler = (_, _) -> new WebRequests.WebResult.Responded(503, "{}");
        assertThat(boot(east)).isInstanceOf(RegionFacts.Undecided.class);
        assertThat(diagnosis(east)).contains("tamada doctor in west").doesNotContain("lost");
    }

    @Test
    void aReplacedRegionWithoutEtcdStopsItsPrimaryAndStoresThePromotionLater() {
        promoteWest();
        east.cluster.etcd.isDown = true;
        var _ = west.keeper.pass();
        assertThat(east.inquiry.facts()).isEqualTo(new RegionFacts.Replaced());

        east.cluster.etcd.isDown = false;
        west.isReachable = false;
        var _ = east.keeper.pass();
        var _ = east.keeper.pass();
        assertThat(east.config().role()).isEqualTo(RegionRole.SUPERSEDED);
        assertThat(east.inquiry.facts()).isNotEqualTo(new RegionFacts.Replaced());
    }

    @Test
    void theStandbyOfARegionThatHasRemovedTheLinkIsNotAdvisedToPromote() {
        change(east, RegionRules::remove);
        assertThat(diagnosis(west))
                .contains("tamada cluster region remove")
                .doesNotContain("promote");
    }

    @Test
    void aRegionThatHasHandedOverKeepsItsDataAfterAForcedPromotion() throws UnavailableException {
        var _ =
                east.region.answer(
                        new HandoverRequest(
                                HandoverRequest.HandoverAction.BEGIN, "link", 1, "op", "ann"));
        change(west, it -> RegionRules.force(it, 1, Instant.EPOCH));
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
        assertThat(east.config().link()).isNull();
        assertThat(east.config().json().toString()).doesNotContain(RemoteSource.REGION_SLOT);
        var _ = east.keeper.pass();
        assertThat(Objects.requireNonNull(east.cluster.stored().config()).hasOtherRegion())
                .as("both regions have removed the link, so neither can replace the other")
                .isFalse();
        assertThat(east.keeper.pass()).isNull();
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
                        {"slots": {"unused": {}}, "permanent_slots": {"kept": {"type": "physical"}}}\
                        """);
        config.setLink(east.config().requireLink());

        assertThat(ClusterConfigCodec.decode(Bytes.utf8(config.json().toString()), _ -> {}))
                .satisfies(it ->
                        assertThat(it.slots().permanent())
                                .containsOnlyKeys("kept", RemoteSource.REGION_SLOT));
        assertThat(config.forStandby(List.of(), "db1", 5432).json().toString())
                .doesNotContain("kept");
    }

    /// The REST API refuses a request that lacks a field, unless that field is nullable.
    @Test
    void anExchangeRequiresOnlyTheFieldsThatTheFirstReleaseSends() {
        assertThat(
                        Stream.of(RegionState.class, RegionLink.class)
                                .flatMap(it -> Stream.of(it.getRecordComponents()))
                                .filter(it ->
                                        !it.getAnnotatedType().isAnnotationPresent(Nullable.class))
                                .map(RecordComponent::getName))
                .containsOnly(
                        "link",
                        "readOnly",
                        "addresses",
                        "secrets",
                        "id",
                        "name",
                        "other",
                        "term",
                        "primary",
                        "handover",
                        "superseded");
    }
}
