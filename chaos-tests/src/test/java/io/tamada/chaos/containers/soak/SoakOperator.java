package io.tamada.chaos.containers.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.containers.soak.SoakMachine.ShellResult;
import io.tamada.platform.json.Json;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Runs commands. A command must succeed unless a machine has failed meanwhile. In that case, the
/// operator waits for the cluster, follows the advice of `tamada doctor`, and repeats the command.
final class SoakOperator {

    /// How long the cluster may try to solve a problem before the operator acts.
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final Duration OPERATION_TIMEOUT = Duration.ofMinutes(8);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(6);
    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(3);

    private final SoakLab lab;
    private final SoakFaults faults;
    private RandomGenerator random = new Random(0);
    private double faultRate;

    SoakOperator(SoakLab lab, SoakFaults faults) {
        this.lab = lab;
        this.faults = faults;
    }

    /// @param rate the probability that a machine fails during a command.
    void beginStep(RandomGenerator ofStep, double rate) {
        random = ofStep;
        faultRate = rate;
    }

    RandomGenerator random() {
        return random;
    }

    SoakMachine anyNode() {
        return lab.nodes.get(random.nextInt(lab.nodes.size()));
    }

    /// Runs a command that is harmless to repeat.
    void run(String command) {
        run(anyNode(), command, () -> false);
    }

    void run(String command, BooleanSupplier isDone) {
        run(anyNode(), command, isDone);
    }

    /// @param isDone tells whether an interrupted command has had its effect nevertheless.
    void run(SoakMachine desk, String command, BooleanSupplier isDone) {
        if (!interrupts(desk, command)) {
            return;
        }
        recover(false);
        if (!isDone.getAsBoolean()) {
            desk.run(command);
        }
    }

    /// Runs a command, perhaps with a failure, and returns whether it has failed because of that.
    boolean interrupts(SoakMachine desk, String command) {
        return interrupts(desk, command, () -> recover(false));
    }

    /// @param afterSuccess is run if the command has succeeded although a machine has failed.
    boolean interrupts(SoakMachine desk, String command, Runnable afterSuccess) {
        lab.log.announce("  %s$ %s".formatted(desk, command));
        if (random.nextDouble() >= faultRate) {
            desk.run(command);
            return false;
        }
        Deadline failure = Deadline.after(Duration.ofMillis(1L << random.nextInt(9, 16)));
        Launched process = desk.start(command);
        while (process.isAlive() && !failure.hasPassed()) {
            Await.pause(Duration.ofMillis(50));
        }
        boolean hasEnded = !process.isAlive();
        faults.duringCommand(random, desk);
        ShellResult result = desk.record(command, process);
        assertThat(result.output()).doesNotContain("\tat io.tamada");
        if (result.succeeded()) {
            afterSuccess.run();
        } else {
            assertThat(hasEnded).as("%s has failed by itself: %s", command, result).isFalse();
        }
        return !result.succeeded();
    }

    /// Waits until no operation is active and `tamada doctor` is satisfied on every node.
    ///
    /// @param heedsWarnings false in the middle of a procedure, of which `doctor` may warn.
    void recover(boolean heedsWarnings) {
        endOperations();
        Deadline deadline = Deadline.after(RECOVERY_TIMEOUT);
        Deadline patience = Deadline.after(PATIENCE);
        Set<String> followed = new HashSet<>();
        List<SoakMachine> unchecked = new ArrayList<>(lab.nodes);
        DoctorReport previous = new DoctorReport("", false);
        while (!unchecked.isEmpty()) {
            SoakMachine node = unchecked.getFirst();
            var report =
                    new DoctorReport(node.look("tamada doctor").output(), lab.nodes.size() == 1);
            if (!report.problems().equals(previous.problems())) {
                lab.log.note(
                        "doctor on %s:\n%s".formatted(node, String.join("\n", report.problems())));
            }
            previous = report;
            if (!report.hasFailure()
                    && (!heedsWarnings || report.problems().isEmpty())
                    && hasAllMembers(node)) {
                unchecked.removeFirst();
                continue;
            }
            assertThat(deadline.hasPassed())
                    .as(() ->
                            "the cluster has not recovered:\n%s\n%s"
                                    .formatted(
                                            report.output(),
                                            node.look("tamada list; tamada why").output()))
                    .isFalse();
            if (patience.hasPassed()) {
                for (String advice : report.advice()) {
                    if (followed.add(advice)) {
                        follow(node, advice);
                        patience = Deadline.after(PATIENCE.dividedBy(3));
                        break;
                    }
                }
            }
            Await.pause(LOOK_INTERVAL);
        }
    }

    private void follow(SoakMachine node, String advice) {
        lab.log.announce("  following the advice: " + advice);
        boolean asks = node.look(advice + " --help").output().contains("--yes");
        var _ = node.attempt(asks ? advice + " --yes" : advice);
    }

    private boolean hasAllMembers(SoakMachine node) {
        List<String> states = json(node, "tamada list").findValuesAsString("State");
        return states.stream().filter("streaming"::equals).count() >= lab.nodes.size() - 1
                && states.contains("running");
    }

    /// Every operation must finish, or else end when it is canceled.
    void endOperations() {
        Deadline deadline = Deadline.after(OPERATION_TIMEOUT);
        List<String> active = activeOperations();
        while (!active.isEmpty() && !deadline.hasPassed()) {
            Await.pause(LOOK_INTERVAL);
            active = activeOperations();
        }
        for (String id : active) {
            lab.log.announce("  canceling the operation " + id);
            anyNode().run("tamada operation show %1$s; tamada operation cancel %1$s".formatted(id));
        }
        Await.until(
                "the end of the canceled operations",
                OPERATION_TIMEOUT,
                () -> activeOperations().isEmpty(),
                () -> anyNode().look("tamada operation list").output());
    }

    private List<String> activeOperations() {
        return operations().stream()
                .filter(it -> it.path("state").asString("").matches("running|cancelling|undoing"))
                // An import waits for the operator, whose procedure checks its end.
                .filter(it -> !it.path("kind").asString("").equals("import-database"))
                .map(it -> it.path("id").asString(""))
                .toList();
    }

    /// Returns the operations, the oldest first. It waits for etcd if that is down.
    List<JsonNode> operations() {
        SoakMachine node = lab.nodes.getFirst();
        return Await.value(
                "the list of operations",
                RECOVERY_TIMEOUT,
                () -> {
                    JsonNode answer = json(node, "tamada operation list");
                    JsonNode list = answer.isArray() ? answer : answer.path("operations");
                    return list.isArray()
                            ? new Await.Seen.Yes<>(list.valueStream().toList())
                            : new Await.Seen.NotYet<>(node.look("tamada doctor").output());
                });
    }

    /// Returns the output of a command, or an empty object if it has failed.
    static JsonNode json(SoakMachine node, String command) {
        try {
            return Json.MAPPER.readTree(node.look(command + " --format json 2>/dev/null").output());
        } catch (JacksonException _) {
            return Json.MAPPER.createObjectNode();
        }
    }
}
