package io.tamada.chaos.containers.soak;

import io.tamada.chaos.cluster.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Reboots machines and cuts their power. A machine returns with its disk unless it is destroyed.
final class SoakFaults {

    private final SoakLab lab;
    private final SoakApplication application;
    private int injected;

    SoakFaults(SoakLab lab, SoakApplication application) {
        this.lab = lab;
        this.application = application;
    }

    /// Fails a machine of a healthy cluster. Three nodes must keep accepting writes meanwhile.
    void betweenSteps(RandomGenerator random) {
        List<SoakMachine> down = stop(random, List.of());
        if (down.size() == 1 && lab.nodes.size() >= 3) {
            lab.log.announce(
                    "  the application commits after %d ms"
                            .formatted(application.awaitCommit().toMillis()));
        }
        restart(random, down);
    }

    /// @param desk the machine on which the command runs.
    void duringCommand(RandomGenerator random, SoakMachine desk) {
        restart(random, stop(random, List.of(desk)));
    }

    /// The machine never returns.
    void destroy(SoakMachine machine) {
        injected++;
        lab.log.announce("  %s is lost for good".formatted(machine));
        lab.discard(machine);
    }

    /// Returns the number of faults so far.
    int injected() {
        return injected;
    }

    private List<SoakMachine> stop(RandomGenerator random, List<SoakMachine> further) {
        injected++;
        int kind = random.nextInt(10);
        if (kind == 0) {
            lab.log.announce("  all nodes lose power");
            lab.nodes.parallelStream().forEach(SoakMachine::losePower);
            return List.copyOf(lab.nodes);
        }
        // The primary and the machine of the command are the most likely to fail.
        List<SoakMachine> candidates = new ArrayList<>(lab.nodes);
        candidates.addAll(further);
        List<SoakMachine> primary = lab.nodes.stream().filter(SoakMachine::isPrimary).toList();
        candidates.addAll(primary);
        candidates.addAll(primary);
        SoakMachine victim = candidates.get(random.nextInt(candidates.size()));
        String which = primary.contains(victim) ? "the primary " + victim : victim.name;
        if (kind < 4) {
            lab.log.announce("  %s reboots".formatted(which));
            victim.shutDown();
        } else {
            lab.log.announce("  %s loses power".formatted(which));
            victim.losePower();
        }
        return List.of(victim);
    }

    private void restart(RandomGenerator random, List<SoakMachine> down) {
        for (SoakMachine machine : down) {
            Await.pause(Duration.ofSeconds(random.nextInt(20)));
            lab.log.note(machine + " boots");
            machine.powerOn();
        }
    }
}
