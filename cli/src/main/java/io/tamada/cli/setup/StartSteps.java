package io.tamada.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.core.decision.RuleId;
import io.tamada.core.decision.Severity;
import io.tamada.core.member.MemberState;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Describes the first start of a node in a few plain steps, from the node's `/cluster` documents.
final class StartSteps {

    /// A step that takes longer is followed by the agent's own report, at this interval.
    static final Duration DETAIL_INTERVAL = Duration.ofSeconds(15);

    private final String member;
    private final Consumer<String> out;
    private final Set<String> printed = new HashSet<>();
    private final Set<String> reports = new HashSet<>();
    private Duration printedAt = Duration.ZERO;

    StartSteps(String member, Consumer<String> out) {
        this.member = member;
        this.out = out;
    }

    /// @param cluster null if the node does not answer yet.
    /// @param elapsed since the node was started.
    /// @return whether the node has reported something new, which counts as progress.
    boolean observe(@Nullable JsonNode cluster, Duration elapsed) {
        if (cluster == null) {
            return false;
        }
        JsonNode rule = cluster.path(cluster.has("tamada") ? "tamada" : "membership").path("rule");
        String because = rule.path("because").asText();
        String message = rule.path("sentence").asText();
        if (message.isEmpty()) {
            return false;
        }
        String code = rule.path("code").asText();
        String report = message + (because.isEmpty() ? "" : ": " + because) + " [" + code + "]";
        print(step(cluster), elapsed);
        boolean isOperation =
                code.equals(RuleId.OPERATION_RUNNING.code())
                        || code.equals(RuleId.OPERATION_RUNNING_AS_LEADER.code());
        if (isProblem(code) || elapsed.minus(printedAt).compareTo(DETAIL_INTERVAL) >= 0) {
            print(
                    isOperation ? (because.isEmpty() ? null : "  " + because) : "  " + report,
                    elapsed);
        }
        return reports.add(report);
    }

    private void print(@Nullable String line, Duration elapsed) {
        if (line != null && printed.add(line)) {
            out.accept("  " + line);
            printedAt = elapsed;
        }
    }

    private static boolean isProblem(String code) {
        return Arrays.stream(RuleId.values())
                .anyMatch(
                        rule -> rule.code().equals(code) && Severity.of(rule) == Severity.WARNING);
    }

    private @Nullable String step(JsonNode cluster) {
        if (!cluster.has("tamada")) {
            return "Connecting to etcd.";
        }
        for (JsonNode one : cluster.path("members")) {
            if (one.path("name").asText().equals(member)) {
                return switch (MemberState.of(one.path("state").asText())) {
                    case INITIALIZING -> "Creating the database cluster with initdb.";
                    case CREATING_REPLICA -> "Copying the data from the cluster.";
                    case STARTING -> "Starting PostgreSQL.";
                    case null, default -> null;
                };
            }
        }
        return null;
    }
}
