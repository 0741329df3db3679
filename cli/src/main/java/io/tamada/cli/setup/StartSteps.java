package io.tamada.cli.setup;

import io.tamada.command.ProgressList;
import io.tamada.core.decision.RuleId;
import io.tamada.core.decision.Severity;
import io.tamada.core.member.MemberState;
import io.tamada.core.membership.MembershipRule;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Derives the steps of a node's first start from the node's `/cluster` documents.
///
/// The steps have a fixed order. A step that begins and ends between two polls is still listed,
/// because the node cannot have reached a later step without it.
final class StartSteps {

    /// While a step takes longer, the agent's own report is printed at this interval.
    static final Duration DETAIL_INTERVAL = Duration.ofSeconds(15);

    private enum StartStage {
        AGENT,
        ETCD,
        DATA,
        SERVER,
        ROLE
    }

    private final String member;
    private final NodePlan plan;
    private final ProgressList progress;
    private final Set<String> printed = new HashSet<>();
    private final Set<String> reports = new HashSet<>();
    private StartStage stage = StartStage.AGENT;
    private @Nullable String cloneSource;
    private @Nullable String lastReport;
    private Duration printedAt = Duration.ZERO;

    /// @param progress a list whose current step is the start of the agent.
    StartSteps(String member, NodePlan plan, ProgressList progress) {
        this.member = member;
        this.plan = plan;
        this.progress = progress;
    }

    /// @param cluster null if the node does not respond yet.
    /// @param elapsed the time since the node was started.
    /// @return whether the node has reported something new, which counts as progress.
    boolean observe(@Nullable JsonNode cluster, Duration elapsed) {
        if (cluster == null) {
            return false;
        }
        if (cluster.has("members")) {
            cloneSource = cloneSource(cluster);
        }
        advanceTo(stageOf(cluster), elapsed);
        JsonNode rule = cluster.path(cluster.has("tamada") ? "tamada" : "membership").path("rule");
        String because = rule.path("because").asString("");
        String message = rule.path("sentence").asString("");
        if (message.isEmpty()) {
            return false;
        }
        String code = rule.path("code").asString("");
        String report = message + (because.isEmpty() ? "" : ": " + because) + " [" + code + "]";
        lastReport = report;
        boolean isOperation =
                code.equals(RuleId.OPERATION_RUNNING.code())
                        || code.equals(RuleId.OPERATION_RUNNING_AS_LEADER.code());
        if (isProblem(code) || elapsed.minus(printedAt).compareTo(DETAIL_INTERVAL) >= 0) {
            String detail = isOperation ? because : report;
            if (!detail.isEmpty() && printed.add(detail)) {
                progress.message(detail);
                printedAt = elapsed;
            }
        }
        return reports.add(report);
    }

    /// Completes the list when the node is ready.
    void finish() {
        advanceTo(StartStage.ROLE, printedAt);
        progress.done();
    }

    /// Returns the agent's latest decision, or null if it has not reported one.
    @Nullable String lastReport() {
        return lastReport;
    }

    private void advanceTo(StartStage reached, Duration elapsed) {
        for (StartStage next : StartStage.values()) {
            if (next.compareTo(stage) > 0 && next.compareTo(reached) <= 0) {
                stage = next;
                printedAt = elapsed;
                String label = label(next);
                if (label != null) {
                    progress.begin(label);
                }
            }
        }
    }

    /// Returns null for a step that this node does not perform. A server that is taken over has its
    /// data already, and keeps running. A restored one also has its data.
    private @Nullable String label(StartStage next) {
        if (plan.options().witness && next != StartStage.ETCD) {
            return null;
        }
        return switch (next) {
            case AGENT -> null;
            case ETCD ->
                    plan.isFirst() && plan.etcd().isEmpty()
                            ? "Starting etcd"
                            : "Connecting to etcd";
            case DATA -> {
                if (plan.options().isStandbyRegion()) {
                    yield "Cloning the primary region";
                } else if (plan.isFirst()) {
                    yield plan.takesOver() || plan.options().restores()
                            ? null
                            : "Initializing PostgreSQL";
                }
                yield "Cloning " + (cloneSource == null ? "the cluster" : cloneSource);
            }
            case SERVER -> plan.takesOver() ? null : "Starting PostgreSQL";
            case ROLE ->
                    "Waiting until %s is %s"
                            .formatted(member, plan.isFirst() ? "the leader" : "streaming");
        };
    }

    /// The member is listed as soon as the agent has registered it in etcd.
    private StartStage stageOf(JsonNode cluster) {
        for (JsonNode one : cluster.path("members")) {
            if (one.path("name").asString("").equals(member)) {
                if (plan.takesOver()) {
                    return StartStage.ROLE;
                }
                // A running standby reports its replication state, which is not a MemberState.
                return switch (MemberState.of(one.path("state").asString(""))) {
                    case STARTING, START_FAILED -> StartStage.SERVER;
                    case RUNNING -> StartStage.ROLE;
                    case null -> StartStage.ROLE;
                    default -> StartStage.DATA;
                };
            }
        }
        return StartStage.ETCD;
    }

    /// Returns the leader. Returns null if there is none, or if the agent may choose a standby with
    /// the tag `clonefrom` or in its own site instead.
    private @Nullable String cloneSource(JsonNode cluster) {
        String leader = null;
        for (JsonNode one : cluster.path("members")) {
            String name = one.path("name").asString("");
            if (one.path("role").asString("").endsWith("leader")) {
                leader = name;
            } else if (!name.equals(member)
                    && (one.at("/tags/clonefrom").asBoolean(false)
                            || one.path("site").asString("").equals(plan.options().site))) {
                return null;
            }
        }
        return leader;
    }

    private static boolean isProblem(String code) {
        return Arrays.stream(RuleId.values())
                        .anyMatch(rule ->
                                rule.code().equals(code) && Severity.of(rule) == Severity.WARNING)
                || Arrays.stream(MembershipRule.values())
                        .anyMatch(rule -> rule.code().equals(code) && rule.isWarning());
    }
}
