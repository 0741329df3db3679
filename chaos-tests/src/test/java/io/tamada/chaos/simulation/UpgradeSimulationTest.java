package io.tamada.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Upgrades clusters in place while agents, servers, machines and the network fail.
@Tag("slow")
final class UpgradeSimulationTest {

    private static final int SEEDS = Integer.getInteger("tamada.seeds", 30);
    private static final long START_NANOS = 30_000_000_000L;

    private static final List<FaultKind> FAULTS =
            List.of(
                    FaultKind.AGENT_CRASH,
                    FaultKind.AGENT_PAUSE,
                    FaultKind.SERVER_CRASH,
                    FaultKind.NODE_CRASH,
                    FaultKind.NODE_PAUSE,
                    FaultKind.CUT_FROM_ALL,
                    FaultKind.CUT_FROM_ETCD,
                    FaultKind.CUT_FROM_PEERS,
                    FaultKind.ANSWERS_OF_ETCD_LOST,
                    FaultKind.WATCH_LOST,
                    FaultKind.ETCD_LEADER_CHANGE,
                    FaultKind.ANOTHER_LEADER_ASKED);

    @Test
    void onlyOneVersionAcceptsWritesAndNoSynchronousCommitIsLost() {
        List<SimUpgrade> upgrades = new ArrayList<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            Simulation.Result result =
                    Simulation.runScripted(
                            seed,
                            options -> options.withFaults(FAULTS),
                            world -> {
                                upgrades.add(new SimUpgrade(world));
                                world.scheduler().after(START_NANOS, upgrades.getLast()::poll);
                            });
            assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
        }

        assertThat(upgrades)
                .as("upgrades that have completed after an attempt was undone")
                .anyMatch(upgrade -> upgrade.isComplete() && upgrade.attempts() > 1);
        assertThat(upgrades).filteredOn(SimUpgrade::isComplete).hasSizeGreaterThan(SEEDS * 9 / 10);
    }
}
