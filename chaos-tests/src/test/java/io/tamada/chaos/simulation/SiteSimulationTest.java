package io.tamada.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.decision.RuleId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clusters whose members are in several sites.
@Isolated("it uses all processors")
final class SiteSimulationTest {

    private static final long SEEDS = 100;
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

    /// The standbys have the same position after a switchover, so the sites decide.
    @Test
    void aSwitchoverEndsInTheRequestedSite() {
        List<Boolean> arrived = new ArrayList<>();
        boolean hasDeferred = false;
        for (long seed = 1; seed <= 12; seed++) {
            Simulation.Result result =
                    Simulation.runScripted(
                            seed,
                            options -> options.withSites().quiet(),
                            world ->
                                    world.scheduler()
                                            .after(
                                                    300 * SECOND,
                                                    () -> switchSites(world, arrived)));
            assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
            hasDeferred |= result.report().rules.containsKey(RuleId.RACE_PREFERS_SITE);
        }
        assertThat(arrived).hasSizeGreaterThan(3).containsOnly(true);
        assertThat(hasDeferred).isTrue();
    }

    private static void switchSites(SimWorld world, List<Boolean> arrived) {
        Node primary = primary(world);
        List<Node> local = world.sites().around(primary);
        boolean isSynchronous = world.settings().synchronous().isOn();
        world.nodes().stream()
                .filter(
                        it ->
                                !local.contains(it)
                                        && world.sites().of(it) != null
                                        && world.options().cluster().tagging() == Tagging.NONE)
                .filter(
                        it ->
                                !isSynchronous
                                        || primary.instance().synchronous().waitsFor(it.instance()))
                .reduce((_, last) -> last)
                .ifPresent(
                        target -> {
                            world.report().fault(FaultKind.ANOTHER_LEADER_ASKED);
                            world.request(
                                    "{\"leader\":\"%s\",\"site\":\"%s\",\"tamada\":{\"abort_transactions\":true}}"
                                            .formatted(primary.name(), world.sites().of(target)));
                            world.scheduler()
                                    .after(
                                            120 * SECOND,
                                            () ->
                                                    arrived.add(
                                                            world.sites()
                                                                    .around(target)
                                                                    .contains(primary(world))));
                        });
    }

    private static Node primary(SimWorld world) {
        return world.nodes().stream()
                .filter(it -> it.instance().acceptsWrites())
                .findFirst()
                .orElseThrow();
    }
}
