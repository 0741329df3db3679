package io.tamada.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.StopOptions;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.wal.Timeline;
import io.tamada.dcs.codec.RequestCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A failover to a member that the `failsafe` key does not name.
@Tag("slow")
@Isolated("it keeps the processors busy")
final class FailsafeOverrideSimulationTest {

    /// Long enough for leases and failsafe acknowledgements to expire, and for an election.
    private static final long STEP_NANOS = 120_000_000_000L;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void theLastLivingMemberIsPromotedOnlyAfterTheConfirmation(long seed) {
        List<Boolean> writable = new ArrayList<>();

        Simulation.Result result =
                run(
                        seed,
                        cluster ->
                                List.of(
                                        cluster::loseOneStandby,
                                        cluster::loseTheOthers,
                                        () -> cluster.missing().boot(),
                                        () -> cluster.failOver(null),
                                        () -> {
                                            writable.add(
                                                    cluster.missing().instance().acceptsWrites());
                                            cluster.failOver(Timeline.FIRST);
                                        },
                                        () ->
                                                writable.add(
                                                        cluster.missing()
                                                                .instance()
                                                                .acceptsWrites())));

        assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
        assertThat(writable).containsExactly(false, true);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void aConfirmationDoesNotApplyToALaterPrimary(long seed) {
        List<Long> writers = new ArrayList<>();

        Simulation.Result result =
                run(
                        seed,
                        cluster ->
                                List.of(
                                        cluster::loseOneStandby,
                                        cluster::loseTheOthers,
                                        () -> cluster.others().forEach(Node::boot),
                                        cluster::isolateTheOthers,
                                        () -> cluster.failOver(Timeline.FIRST),
                                        () ->
                                                writers.add(
                                                        cluster.others().stream()
                                                                .filter(node ->
                                                                        node.instance()
                                                                                .acceptsWrites())
                                                                .count())));

        assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
        assertThat(writers).containsExactly(1L);
    }

    /// Shows that the simulator detects the split brain that the refusal prevents.
    @Test
    void aFalseConfirmationCausesTwoPrimaries() {
        Simulation.Result result =
                run(
                        1,
                        cluster ->
                                List.of(
                                        cluster::loseOneStandby,
                                        cluster::isolateTheOthers,
                                        () -> cluster.failOver(Timeline.FIRST)));

        assertThat(result.violation())
                .isNotNull()
                .extracting(Violation::kind)
                .isEqualTo(Violation.Kind.WRITER_WITHOUT_LEASE);
    }

    private static Simulation.Result run(long seed, Function<Cluster, List<Runnable>> script) {
        return Simulation.runScripted(
                seed,
                FailsafeOverrideSimulationTest::threeAsynchronousMembers,
                world -> {
                    long at = 0;
                    for (Runnable step : script.apply(new Cluster(world))) {
                        at += STEP_NANOS;
                        world.scheduler().after(at, step);
                    }
                });
    }

    /// The candidate lacks commits, which the ledger of a synchronous cluster would report.
    private static Options threeAsynchronousMembers(Options drawn) {
        Options.Cluster own = drawn.cluster();
        Options.Cluster cluster =
                new Options.Cluster(
                        3,
                        own.timing(),
                        Tagging.NONE,
                        own.tagSeed(),
                        own.guard(),
                        own.driftPartsPerMillion(),
                        own.maximumLag(),
                        own.checkTimeline(),
                        true,
                        own.primaryStartTimeoutSeconds(),
                        SynchronousMode.OFF,
                        false,
                        1,
                        true,
                        own.archive(),
                        true,
                        /* lone= */ false);
        return new Options(
                        cluster, drawn.pace(), drawn.course(), drawn.weather(), false, false, false)
                .quiet();
    }

    private static final class Cluster {

        private final SimWorld world;
        private int missing;

        Cluster(SimWorld world) {
            this.world = world;
        }

        Node missing() {
            return world.nodes().get(missing);
        }

        List<Node> others() {
            return world.nodes().stream().filter(node -> node.index() != missing).toList();
        }

        /// The leader then removes it from the `failsafe` key.
        void loseOneStandby() {
            missing = world.nodes().getFirst().instance().acceptsWrites() ? 1 : 0;
            crash(missing());
        }

        void loseTheOthers() {
            others().forEach(this::crash);
        }

        private void crash(Node node) {
            world.report().fault(FaultKind.NODE_CRASH);
            node.crash();
        }

        /// Their primary continues in failsafe mode, and only the missing member reaches etcd.
        void isolateTheOthers() {
            world.report().fault(FaultKind.CUT_FROM_ETCD);
            for (Node node : others()) {
                for (int unreachable : List.of(world.network().etcd(), missing)) {
                    world.network().cut(node.index(), unreachable);
                    world.network().cut(unreachable, node.index());
                }
            }
            missing().boot();
        }

        void failOver(@Nullable Timeline formerPrimaryOff) {
            world.report().fault(FaultKind.ANOTHER_LEADER_ASKED);
            var options =
                    new FailoverRequest.FailoverOptions(
                            StopOptions.DEFAULT, false, formerPrimaryOff);
            world.request(RequestCodec.encode(null, missing().name(), null, options).text());
        }
    }
}
