package io.tamada.features.operations;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.core.member.Member;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.operations.command.OperationDocument;
import io.tamada.features.operations.command.OperationDocument.OperationList;
import io.tamada.features.operations.command.OperationDocument.StepDocument;
import io.tamada.features.operations.model.OperationState;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The findings of `tamada doctor` about durable operations.
final class OperationChecks {

    /// A takeover needs one lease TTL. The rest allows for clocks that differ.
    private static final Duration TAKEOVER_TIMEOUT = Duration.ofMinutes(1);

    /// A failure is reported for this long, unless a later operation of its kind has started.
    private static final Duration FAILURE_RETENTION = Duration.ofDays(1);

    /// A creation that has failed has been undone, and leaves nothing that needs attention.
    private static final Pattern CREATION = Pattern.compile("(create|follow|fork)-.*");

    private OperationChecks() {}

    /// Asks the first member that serves operations. If there is none, other checks say why.
    static void check(DoctorContext cluster, Diagnosis diagnosis) {
        ApiClient client = new ApiClient(cluster.members());
        for (Member member : cluster.view().members()) {
            if (member.isTamada()
                    && client.get(member, OperationDocument.PATH, OperationList.class)
                            instanceof ApiResult.Succeeded<OperationList>(OperationList list)) {
                check(list.operations(), Instant.now(), diagnosis);
                return;
            }
        }
    }

    /// @param operations the oldest first.
    static void check(List<OperationDocument> operations, Instant now, Diagnosis diagnosis) {
        Set<String> kindsSeen = new HashSet<>();
        for (OperationDocument operation : operations.reversed()) {
            boolean isLatestOfKind = kindsSeen.add(operation.kind());
            Duration age = Duration.between(operation.updatedAt(), now);
            String subject = "operation %s (%s)".formatted(operation.id(), operation.kind());
            String hint = "run tamada operation show " + operation.id();
            Integer number = operation.currentStep();
            if (number != null) {
                StepDocument step = operation.steps().get(number - 1);
                String position =
                        "step %d of %d (%s)"
                                .formatted(number, operation.steps().size(), step.description());
                String obstacle = obstacle(operation, step, age);
                if (obstacle == null) {
                    diagnosis.ok(subject, operation.state() + ", at " + position);
                } else {
                    diagnosis.fail(
                            subject, "it is stuck at %s: %s".formatted(position, obstacle), hint);
                }
            } else if (operation.state().equals(OperationState.FAILED.label())
                    && isLatestOfKind
                    && !CREATION.matcher(operation.kind()).matches()
                    && age.compareTo(FAILURE_RETENTION) < 0) {
                diagnosis.warn(subject, "it has failed: " + clause(operation.result()), hint);
            }
        }
    }

    /// Describes why an active operation makes no progress; null if it does.
    private static @Nullable String obstacle(
            OperationDocument operation, StepDocument step, Duration age) {
        if (operation.problem() != null) {
            return clause(operation.problem());
        }
        if (operation.runner() == null && age.compareTo(TAKEOVER_TIMEOUT) > 0) {
            return step.node() == null
                    ? "no agent is running it"
                    : "only the agent of %s may run this step, and it has not taken over"
                            .formatted(step.node());
        }
        return age.compareTo(TAKEOVER_TIMEOUT.plusSeconds(step.timeoutSeconds())) > 0
                ? "the agent of %s has not stopped the step at its timeout"
                        .formatted(operation.runner())
                : null;
    }

    private static String clause(@Nullable String message) {
        return message == null ? "no reason was recorded" : message.replaceFirst("\\.$", "");
    }
}
