package io.tamada.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.decision.RuleId;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Clusters whose members are in several sites.
@Isolated("it uses all processors")
final class SiteSimulationTest {

    private static final long SEEDS = 100;
    private static final long SCRIPTED_SEEDS = 30;
    private static final long SECOND = 1_000_000_000;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void noFaultBreaksAnInvariant(boolean fastFailover) throws InterruptedException {
        Simulation.Manner manner = Simulation.Manner.USUAL.withSites();
        Sweep sweep =
                Sweep.run(
                        fastFailover ? SEEDS + 1 : 1,
                        SEEDS / 2,
                        fastFailover ? manner.withFastFailover() : manner);

        for (Simulation.Result failure : sweep.failures()) {
            assertThat(failure.violation()).as(() -> SimMain.describe(failure)).isNull();
        }
        assertThat(sweep.total().lostSites).isGreaterThan(SEEDS);
        assertThat(sweep.total().commitsInTwoSites).isGreaterThan(100 * SEEDS);
    }

    /// In seed 226, an empty member is alone after the `initialize` key has been deleted. In seed
    /// 1273, the leader and its first standby in another site fail just after the `sync` key.
    @ParameterizedTest
    @ValueSource(longs = {226, 1273})
    @Tag("slow")
    void aSeedThatFailedOncePasses(long seed) {
        Simulation.Result result = Simulation.run(seed, Simulation.Manner.USUAL.withSites());
        assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
    }

    /// The standbys have the same position after a switchover, so the sites decide.
    @Test
    @Tag("slow")
    void aSwitchoverEndsInTheBestSite() {
        List<Simulation.Result> results = switchovers(Mutation.NONE).toList();

        for (Simulation.Result result : results) {
            assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
        }
        assertThat(results).anyMatch(it -> it.report().rules.containsKey(RuleId.RACE_PREFERS_SITE));
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUESTED_SITE_UNREAD", "PREFERRED_SITES_UNREAD", "LAST_SITE_FORGOTTEN"})
    @Tag("slow")
    void aMistakeInThePreferenceIsFound(Mutation mutation) {
        assertThat(
                        switchovers(mutation)
                                .map(Simulation.Result::violation)
                                .filter(Objects::nonNull)
                                .findFirst())
                .get()
                .extracting(Violation::kind)
                .isEqualTo(Violation.Kind.LEADER_IN_WORSE_SITE);
    }

    private static Stream<Simulation.Result> switchovers(Mutation mutation) {
        return LongStream.rangeClosed(1, SCRIPTED_SEEDS)
                .mapToObj(seed ->
                        Simulation.runScripted(
                                seed,
                                options -> options.withSites().quiet(),
                                mutation,
                                world -> {
                                    if (world.options().cluster().tagging() == Tagging.NONE) {
                                        world.scheduler()
                                                .after(200 * SECOND, () -> switchOver(world, true));
                                        world.scheduler()
                                                .after(
                                                        400 * SECOND,
                                                        () -> switchOver(world, false));
                                    }
                                }));
    }

    /// Requests a switchover, and checks later that the site of the new primary is the best one.
    private static void switchOver(SimWorld world, boolean namesSite) {
        SimSites sites = world.sites();
        Node primary = primary(world);
        List<Node> eligible =
                world.nodes().stream()
                        .filter(it ->
                                it != primary
                                        && (!world.settings().synchronous().isOn()
                                                || primary.instance()
                                                        .synchronous()
                                                        .waitsFor(it.instance())))
                        .toList();
        String requested =
                namesSite
                        ? eligible.stream()
                                .map(sites::of)
                                .filter(Objects::nonNull)
                                .reduce((_, last) -> last)
                                .orElse(null)
                        : null;
        List<Predicate<Node>> preferences =
                List.of(
                        it -> requested != null && requested.equals(sites.of(it)),
                        sites::isPreferred,
                        it -> sites.of(it) != null && sites.around(primary).contains(it));
        List<Node> best =
                preferences.stream()
                        .map(it -> eligible.stream().filter(it).toList())
                        .filter(it -> !it.isEmpty())
                        .findFirst()
                        .orElse(List.of());
        if (best.isEmpty()) {
            return;
        }
        world.report().fault(FaultKind.ANOTHER_LEADER_ASKED);
        world.request(
                "{\"leader\":\"%s\",%s\"tamada\":{\"abort_transactions\":true}}"
                        .formatted(
                                primary.name(),
                                requested == null ? "" : "\"site\":\"%s\",".formatted(requested)));
        world.scheduler()
                .after(
                        120 * SECOND,
                        () -> {
                            if (!best.contains(primary(world))) {
                                world.violation(
                                        Violation.Kind.LEADER_IN_WORSE_SITE,
                                        "%s leads instead of one of %s"
                                                .formatted(
                                                        primary(world).name(),
                                                        best.stream().map(Node::name).toList()));
                            }
                        });
    }

    private static Node primary(SimWorld world) {
        return world.nodes().stream()
                .filter(it -> it.instance().acceptsWrites())
                .findFirst()
                .orElseThrow();
    }
}
