package io.tamada.features.topology.command;

import io.tamada.command.ReadableUnits;
import io.tamada.features.operations.command.OperationDocument;
import io.tamada.features.topology.api.TopologyDocument;
import io.tamada.features.topology.api.TopologyService;
import io.tamada.features.topology.change.JoinTokens;
import io.tamada.features.topology.plan.MonthlyCost;
import io.tamada.features.topology.plan.StageNames;
import io.tamada.features.topology.plan.TopologyPlan;
import io.tamada.features.topology.plan.TopologyRequest;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;

/// Formats plans and the topology for people.
final class TopologyText {

    private TopologyText() {}

    static String plan(TopologyPlan plan) {
        StringBuilder text = new StringBuilder(plan.title()).append(stages(plan)).append("\n\n");
        rows(text, "Adds", plan.adds());
        rows(text, "Removes", plan.removes());
        rows(text, "Settings", plan.settings());
        row(text, "Memory", amount(plan.memoryBytes()));
        row(text, "Disk", amount(plan.diskBytes()));
        row(text, "Writes", plan.writeInterruption());
        row(
                text,
                "Duration",
                "about " + ReadableUnits.duration(Duration.ofSeconds(plan.estimatedSeconds())));
        MonthlyCost cost = plan.cost();
        if (cost != null) {
            List<String> lines = new ArrayList<>();
            lines.add("%s %s a month%s".formatted(cost.total(), cost.currency(), difference(plan)));
            cost.items()
                    .forEach(it ->
                            lines.add(
                                    "  %d x %s: %s"
                                            .formatted(it.quantity(), it.name(), it.amount())));
            rows(text, "Cost", lines);
        }
        rows(
                text,
                "Steps",
                IntStream.range(0, plan.steps().size())
                        .mapToObj(i -> (i + 1) + ". " + plan.steps().get(i))
                        .toList());
        if (!plan.warnings().isEmpty()) {
            text.append('\n');
        }
        plan.warnings().forEach(warning -> text.append("Warning: ").append(warning).append('\n'));
        return text.toString();
    }

    static String expansions(TopologyService.PossibleChanges changes) {
        StringBuilder text = new StringBuilder();
        for (TopologyPlan plan : changes.plans()) {
            TopologyRequest request = plan.request();
            if (!Set.of(TopologyRequest.SHRINK, TopologyRequest.REMOVE_POOLING)
                    .contains(request.change())) {
                String command =
                        "tamada expand "
                                + request.change()
                                + (request.count() == null ? "" : " " + request.count())
                                + (Boolean.TRUE.equals(request.witness()) ? " --witness" : "");
                text.append(
                        "%-28s%s%s%s\n"
                                .formatted(command, plan.title(), stages(plan), difference(plan)));
            }
        }
        return text.isEmpty()
                ? "No expansion is possible now. tamada expand ha --dry-run gives the reason.\n"
                : text + "\nAdd --dry-run to a command to see what it needs.\n";
    }

    static String topology(TopologyDocument topology) {
        StringBuilder text = new StringBuilder();
        row(text, "Stage", topology.stage() + ", " + StageNames.of(topology.stage()));
        TopologyDocument.ConsensusLayer ha = topology.ha();
        row(
                text,
                "Primary",
                topology.endpoint() == null
                        ? "none"
                        : "%s (%s)".formatted(topology.endpoint(), ha.currentLeader()));
        TopologyDocument.PoolingLayer pooling = topology.pooling();
        if (pooling.endpoint() != null) {
            row(
                    text,
                    "Pooler",
                    pooling.endpoint()
                            + (topology.replicas().count() > 0
                                    ? ", and the same port on every node"
                                    : "")
                            + (pooling.removeAt() == null ? "" : ", until " + pooling.removeAt()));
        }
        TopologyDocument.RoutingLayer routing = topology.routing();
        if (routing.rwEndpoint() != null) {
            List<String> lines = new ArrayList<>();
            lines.add(String.join(",", routing.rwEndpoints()) + " (read-write)");
            lines.add(String.join(",", routing.roEndpoints()) + " (read-only)");
            List<String> pooled = routing.pooledEndpoints();
            if (pooled != null && !pooled.isEmpty()) {
                lines.add(String.join(",", pooled) + " (pooled; the next port is read-only)");
            }
            rows(text, "HAProxy", lines);
        } else if (routing.enabled()) {
            row(text, "HAProxy", "not running; see tamada doctor");
        }
        row(text, "Replicas", Integer.toString(topology.replicas().count()));
        List<String> witnesses = ha.witnesses();
        if (witnesses != null) {
            row(text, "Witness", String.join(", ", witnesses));
        }
        if (topology.replicas().count() > 0) {
            row(
                    text,
                    "Failover",
                    (ha.automaticFailover() ? "automatic" : "manual")
                            + (ha.preferredNode() == null
                                    ? ""
                                    : ", with failback to " + ha.preferredNode()));
        }
        OperationDocument operation = topology.operation();
        if (operation != null && operation.currentStep() != null) {
            row(
                    text,
                    "Changing",
                    topology.awaitedNode() == null
                            ? "see tamada operation wait " + operation.id()
                            : "waiting for you to start %s; see tamada expand join-command"
                                    .formatted(topology.awaitedNode()));
        }
        TopologyDocument.CheckpointDocument checkpoint = topology.checkpoint();
        if (checkpoint != null) {
            row(
                    text,
                    "Rollback",
                    "tamada expand rollback returns to %s, until %s"
                            .formatted(
                                    StageNames.withNumber(checkpoint.stage()),
                                    checkpoint.rollbackAvailableUntil()));
        }
        return text.toString();
    }

    static String invitation(JoinTokens.JoinInvitation invitation) {
        return "Install Tamada and the same packages as here on a new machine. Then run this command there as root. It works once, until %s:\n\n  %s\n"
                .formatted(invitation.expiresAt(), invitation.command());
    }

    private static String stages(TopologyPlan plan) {
        return plan.fromStage() == plan.toStage()
                ? ""
                : " (stage %d to %d)".formatted(plan.fromStage(), plan.toStage());
    }

    private static String difference(TopologyPlan plan) {
        BigDecimal difference = plan.costDifference();
        MonthlyCost cost = plan.cost();
        return difference != null && cost != null
                ? String.format(Locale.ROOT, " (%+.2f %s)", difference, cost.currency())
                : "";
    }

    private static String amount(long bytes) {
        return bytes == 0
                ? "no change"
                : "about " + ReadableUnits.bytes(Math.abs(bytes)) + (bytes > 0 ? " more" : " less");
    }

    private static void rows(StringBuilder text, String label, List<String> values) {
        for (int i = 0; i < values.size(); i++) {
            row(text, i == 0 ? label : "", values.get(i));
        }
    }

    private static void row(StringBuilder text, String label, String value) {
        text.append("%-10s%s\n".formatted(label.isEmpty() ? "" : label + ":", value));
    }
}
