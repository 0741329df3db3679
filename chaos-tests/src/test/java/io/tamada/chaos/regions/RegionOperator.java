package io.tamada.chaos.regions;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationTransitions;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.regions.change.PromoteOperation;
import io.tamada.features.regions.change.SwitchOperation;
import io.tamada.features.regions.link.RegionStatus;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the commands of `tamada cluster region` at random moments, and follows the advice that
/// Tamada prints. While there are faults, the operator believes every condition in that advice,
/// such as that an unreachable region is lost.
final class RegionOperator {

    private static final Pattern ADVICE =
            Pattern.compile("(if [^;]*)?run tamada cluster region (\\w+)");
    private static final List<String> COMMANDS =
            List.of("switch", "switch", "switch", "cancel", "promote", "follow");

    private final RegionWorld world;
    private final RegionFaults faults;

    /// Nothing can be tested with a removed link any more, so most operators keep it.
    private final boolean mayRemove;

    private boolean isCareful;
    private int operations;

    RegionOperator(RegionWorld world, RegionFaults faults) {
        this.world = world;
        this.faults = faults;
        this.mayRemove = world.random.nextInt(3) == 0;
    }

    void work(RegionThread thread) {
        while (true) {
            thread.pass(world.upTo(8000));
            RegionCluster cluster = world.anyCluster();
            ClusterView view = cluster.view();
            if (view == null || view.members().isEmpty()) {
                continue;
            }
            Member member =
                    Objects.requireNonNullElse(view.leaderMember(), view.members().getFirst());
            RegionFeatures features = world.node(member.name().value()).features();
            if (features != null) {
                String command =
                        isCareful || world.random.nextInt(3) > 0
                                ? advice(features.status())
                                : anyCommand();
                if (command.equals("switch")
                        && world.attacksSwitches
                        && cluster.config().isReadOnly()) {
                    faults.stallOthers(world.other(cluster), world.other(cluster).primary());
                    thread.pass(world.upTo(15_000));
                    faults.killPrimarySoon(world.other(cluster));
                }
                if (features.equals(world.node(member.name().value()).features())
                        && cluster.hasEtcd) {
                    run(command, cluster, Objects.requireNonNull(cluster.view()), features);
                }
                if (world.splitsSwitches) {
                    splitSwitch(thread, cluster);
                }
            }
        }
    }

    /// Separates the regions at the moment at which neither of them accepts writes.
    private void splitSwitch(RegionThread thread, RegionCluster cluster) {
        for (int i = 0;
                i < 200 && cluster.active(SwitchOperation.KIND) != null && !world.isPartitioned;
                i++) {
            if (cluster.config().isReadOnly() && world.other(cluster).config().isReadOnly()) {
                faults.partition();
            }
            thread.pass(Duration.ofMillis(20));
        }
    }

    /// From now on, the operator only follows advice that has no condition.
    void beCareful() {
        isCareful = true;
    }

    private String anyCommand() {
        return world.random.nextInt(15) == 0
                ? "remove"
                : COMMANDS.get(world.random.nextInt(COMMANDS.size()));
    }

    private String advice(RegionStatus status) {
        var diagnosis = new Diagnosis();
        status.diagnose(diagnosis);
        Matcher advice = ADVICE.matcher(diagnosis.text());
        if (!advice.find() || (isCareful && advice.group(1) != null)) {
            return "";
        }
        world.trace.line("admin", "reads", diagnosis.text().strip());
        return advice.group(2);
    }

    private void run(
            String command, RegionCluster cluster, ClusterView view, RegionFeatures features) {
        try {
            switch (command) {
                case "switch" -> {
                    if (features.status().problem() == null) {
                        start(cluster, SwitchOperation.KIND, SwitchOperation.plan(view));
                    }
                }
                case "promote" ->
                        start(
                                cluster,
                                PromoteOperation.KIND,
                                PromoteOperation.plan(view, features.status(), world.wallClock()));
                case "cancel" ->
                        cancel(
                                cluster,
                                world.random.nextBoolean()
                                        ? SwitchOperation.KIND
                                        : PromoteOperation.KIND);
                case "follow" -> {
                    features.region.follow("admin");
                    done(cluster, command);
                }
                case "remove" -> {
                    if (mayRemove) {
                        features.region.remove("admin");
                        done(cluster, command);
                    }
                }
                case "" -> {}
                default -> throw new IllegalStateException("unknown advice: " + command);
            }
        } catch (UnavailableException | ProblemException refusal) {
            world.trace.line("admin", command, "refused: " + refusal.getMessage());
        }
    }

    private void start(RegionCluster cluster, String kind, PlanResult plan) {
        if (!(plan instanceof PlanResult.Planned planned) || cluster.active(kind) != null) {
            return;
        }
        if (kind.equals(PromoteOperation.KIND)) {
            cluster.commandHasWarned =
                    planned.warnings().stream()
                            .anyMatch(it -> it.contains("Acknowledged commits may be lost"));
        } else if (world.random.nextInt(4) == 0) {
            world.after(world.upTo(2000), () -> cancel(cluster, kind));
        }
        cluster.start(
                DurableOperation.planned(
                        "op" + ++operations,
                        kind,
                        "admin",
                        ApiJson.MAPPER.createObjectNode(),
                        planned.steps(),
                        world.wallClock()));
        world.trace.line("admin", kind, "in " + cluster.name);
        if (world.random.nextBoolean()) {
            world.after(world.upTo(3000), faults::injectOne);
        }
    }

    private void cancel(RegionCluster cluster, String kind) {
        DurableOperation operation = cluster.active(kind);
        if (operation != null) {
            var _ = cluster.replace(operation, OperationTransitions.cancel(operation, "admin"));
        }
    }

    private void done(RegionCluster cluster, String command) {
        world.trace.line("admin", command, "in " + cluster.name);
        world.count("region-" + command);
    }
}
