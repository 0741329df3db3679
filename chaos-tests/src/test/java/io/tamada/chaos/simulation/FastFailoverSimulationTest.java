package io.tamada.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.MemberName;
import io.tamada.dcs.codec.TakeoverCodec;
import io.tamada.dcs.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("slow")
@Isolated("it uses all processors")
final class FastFailoverSimulationTest {

    private static final long SEEDS = 100;
    private static final long SECOND = 1_000_000_000;

    @Test
    void noFaultBreaksAnInvariant() throws InterruptedException {
        Sweep sweep = Sweep.run(1, SEEDS, Simulation.Manner.USUAL.withFastFailover());

        for (Simulation.Result failure : sweep.failures()) {
            assertThat(failure.violation()).as(() -> SimMain.describe(failure)).isNull();
        }
        assertThat(sweep.total().takeovers).isGreaterThan(SEEDS / 4);
        assertThat(sweep.total().neverReached())
                .noneMatch(rule -> rule.toString().startsWith("TAKEOVER_"));
    }

    /// In this run, etcd is wiped while a release is delayed, and the new leader key has the
    /// revision of the released one.
    @Test
    void aLateReleaseDoesNotDeleteTheKeyOfAWipedEtcd() {
        Simulation.Result result = Simulation.run(1737, Simulation.Manner.USUAL.withFastFailover());

        assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
    }

    @Test
    void anArmedClusterHasAnotherLeaderOneSecondAfterACrash() {
        List<Boolean> replaced = new ArrayList<>();
        for (long seed = 1; seed <= 20; seed++) {
            Simulation.Result result =
                    Simulation.runScripted(
                            seed,
                            options -> options.quiet().withFastFailover(),
                            world ->
                                    world.scheduler()
                                            .after(
                                                    300 * SECOND,
                                                    () -> crashIfArmed(world, replaced)));
            assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
        }
        assertThat(replaced).hasSizeGreaterThan(5).containsOnly(true);
    }

    private static void crashIfArmed(SimWorld world, List<Boolean> replaced) {
        assertThat(world.report().takeovers).as("takeovers without a fault").isZero();
        if (value(world, TakeoverCodec.STATE_KEY).startsWith("ARMED")) {
            String leader = value(world, "leader");
            world.report().fault(FaultKind.NODE_CRASH);
            world.node(new MemberName(leader)).crash();
            world.scheduler()
                    .after(
                            SECOND,
                            () ->
                                    replaced.add(
                                            !List.of("", leader).contains(value(world, "leader"))));
        }
    }

    private static String value(SimWorld world, String key) {
        var found =
                world.etcd()
                        .peek(Bytes.utf8(SimWorld.NAMESPACE + "/" + SimWorld.SCOPE + "/" + key));
        return found == null ? "" : found.value().text();
    }
}
