package io.tamada.chaos.containers.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.runtime.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;

/// Chooses the steps of a run from its seed, and checks the cluster after each of them.
final class SoakRun {

    enum SoakStep {
        SWITCHOVER,
        RESTART,
        REINITIALIZE,
        ADD_NODE,
        REMOVE_NODE,
        REPLACE_NODE,
        SHRINK,
        GROW,
        BACKUP,
        RESTORE_TO_DIRECTORY,
        RESTORE_IN_PLACE,
        ROTATE_PASSWORD,
        ROTATE_DATABASE_PASSWORD,
        ROTATE_SECRET,
        IMPORT,
        UPGRADE_AND_ROLL_BACK,
        UPGRADE
    }

    private static final double FAULTS_PER_COMMAND = 0.35;
    private static final double FAULTS_BETWEEN_STEPS = 0.35;

    private final SoakLab lab;
    private final SplittableRandom random;
    private final SoakApplication application;
    private final SoakFaults faults;
    private final SoakOperator operator;
    private final NodeProcedures nodes;
    private final DataProcedures data;
    private final LeakCheck leaks;
    private final Set<String> failedOperations = new HashSet<>();
    private final List<SoakStep> deck = new ArrayList<>();
    private final Map<SoakStep, Integer> done = new EnumMap<>(SoakStep.class);

    /// An odd seed has poolers.
    SoakRun(SoakLab lab, int seed) {
        this.lab = lab;
        this.random = new SplittableRandom(seed);
        this.application = new SoakApplication(lab.client);
        this.faults = new SoakFaults(lab, application);
        this.operator = new SoakOperator(lab, faults);
        this.nodes = new NodeProcedures(lab, operator, application, seed % 2 == 1);
        this.data = new DataProcedures(lab, operator, application);
        this.leaks = new LeakCheck(lab);
    }

    /// Creates a cluster with the lab's package, and updates it to another one.
    void begin(Path deb, boolean updates) {
        nodes.createCluster();
        if (updates) {
            perform("UPDATE", () -> nodes.update(deb));
        }
    }

    void runFor(Duration length) {
        Deadline end = Deadline.after(length);
        while (!end.hasPassed()) {
            run(next());
        }
        lab.log.announce(
                "%d commits, steps %s, highest figures %s"
                        .formatted(application.commits().size(), done, leaks.peaks()));
    }

    void run(SoakStep step) {
        perform(step.name(), procedureOf(step));
        done.merge(step, 1, Integer::sum);
    }

    private void perform(String name, Runnable procedure) {
        lab.log.announce("%s with %s".formatted(name, lab.nodes));
        int earlierFaults = faults.injected();
        RandomGenerator ofStep = random.split();
        operator.beginStep(ofStep, FAULTS_PER_COMMAND);
        procedure.run();
        operator.recover(true);
        if (ofStep.nextDouble() < FAULTS_BETWEEN_STEPS) {
            faults.betweenSteps(ofStep);
            operator.recover(true);
        }
        checkOperations(faults.injected() > earlierFaults);
        application.assertInvariants();
        leaks.assertNothingLeaks();
    }

    /// An operation may fail only in a step in which a machine has failed.
    private void checkOperations(boolean hadFault) {
        for (JsonNode operation : operator.operations()) {
            if (operation.path("state").asString("").equals("failed")
                    && failedOperations.add(operation.path("id").asString(""))) {
                lab.log.announce(
                        "  %s has failed: %s"
                                .formatted(operation.path("kind"), operation.path("result")));
                assertThat(hadFault).as("a fault that explains %s", operation).isTrue();
            }
        }
    }

    /// The steps are drawn like cards, so that a run has every kind before it repeats many.
    private SoakStep next() {
        while (true) {
            for (SoakStep step : deck) {
                if (isPossible(step)) {
                    deck.remove(step);
                    return step;
                }
            }
            List<SoakStep> more = new ArrayList<>(List.of(SoakStep.values()));
            more.removeAll(deck);
            Collections.shuffle(more, random);
            deck.addAll(more);
        }
    }

    private boolean isPossible(SoakStep step) {
        int size = lab.nodes.size();
        return switch (step) {
            case SWITCHOVER, REINITIALIZE, REPLACE_NODE, SHRINK -> size >= 3;
            case ADD_NODE -> size == 3;
            case REMOVE_NODE -> size == 4;
            case GROW -> size == 1;
            case UPGRADE_AND_ROLL_BACK -> !data.isUpgraded();
            case UPGRADE -> !data.isUpgraded() && done.containsKey(SoakStep.UPGRADE_AND_ROLL_BACK);
            default -> true;
        };
    }

    private Runnable procedureOf(SoakStep step) {
        return switch (step) {
            case SWITCHOVER -> nodes::switchOver;
            case RESTART -> nodes::restart;
            case REINITIALIZE -> nodes::reinitialize;
            case ADD_NODE -> nodes::addNode;
            case REMOVE_NODE -> nodes::removeNode;
            case REPLACE_NODE -> () -> nodes.replaceNode(faults);
            case SHRINK -> nodes::shrink;
            case GROW -> nodes::grow;
            case BACKUP -> data::backUp;
            case RESTORE_TO_DIRECTORY -> data::restoreToDirectory;
            case RESTORE_IN_PLACE -> data::restoreInPlace;
            case ROTATE_PASSWORD -> data::rotateClusterPassword;
            case ROTATE_DATABASE_PASSWORD -> data::rotateDatabasePassword;
            case ROTATE_SECRET -> data::rotateSecret;
            case IMPORT -> data::importDatabase;
            case UPGRADE_AND_ROLL_BACK -> () -> data.upgrade(true);
            case UPGRADE -> () -> data.upgrade(false);
        };
    }
}
