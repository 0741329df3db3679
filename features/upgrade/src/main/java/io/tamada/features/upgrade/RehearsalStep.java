package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.MemberName;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;

/// Lets the member that is the target of the step try the other version with its own configuration.
///
/// An agent of an earlier release does not know this action, and would never take the step. Another
/// agent therefore asks the target first, and leaves the step to it only if it can run it.
final class RehearsalStep {

    static final String ACTION = "rehearse";

    /// The prefix of the note which says that the target can run the step.
    private static final String ABLE = "rehearses_";

    /// Runs the rehearsal on this member, and returns the result of the step.
    interface RehearsalWork {
        StepCheck run(DurableOperation operation)
                throws IOException, SqlFailure, InterruptedException;
    }

    private RehearsalStep() {}

    static OperationStep planned(String member, int major) {
        return OperationStep.of(
                ACTION,
                member,
                "Try PostgreSQL %d with the configuration of %s".formatted(major, member),
                Duration.ofMinutes(10));
    }

    /// @param ifDown gives the result for a target that is down, from its message.
    static StepAction action(
            UpgradeEffects site, RehearsalWork work, Function<String, StepCheck> ifDown) {
        String self = site.name().value();
        return StepDefinition.of(
                        (operation, step) -> {
                            if (!self.equals(step.target())) {
                                return checkElsewhere(site, step.target(), ifDown);
                            }
                            StepCheck result = site.results().remove(operation.id() + ACTION);
                            return result == null
                                    ? StepCheck.execute("Starting a temporary server.")
                                    : result;
                        },
                        operation ->
                                site.results().put(operation.id() + ACTION, work.run(operation)))
                .runsIf((operation, step) ->
                        self.equals(step.target())
                                || !operation.notes().containsKey(ABLE + step.target())
                                || site.cluster().wasAbsent(step.target()));
    }

    private static StepCheck checkElsewhere(
            UpgradeEffects site, String target, Function<String, StepCheck> ifDown)
            throws IOException {
        ClusterView view = site.cluster().view();
        MemberUpgradeReport report = site.reportOf(view, new MemberName(target));
        if (view.member(target) == null) {
            return ifDown.apply(
                    "%s is down, so its configuration was not tried.".formatted(target));
        } else if (report == null) {
            return StepCheck.waiting("%s is not responding.".formatted(target));
        }
        return report.rehearses()
                ? StepCheck.waiting("Waiting for %s.".formatted(target))
                        .noting(Map.of(ABLE + target, "true"))
                : StepCheck.skip(
                        "%s runs an earlier release of Tamada, which cannot try its configuration."
                                .formatted(target));
    }
}
