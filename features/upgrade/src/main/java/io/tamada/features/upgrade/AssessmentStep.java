package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.MemberState;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Checks whether the cluster can be upgraded in place: first on the primary, and then on each
/// standby. The primary keeps an empty cluster of the new version, which the upgrade then fills.
///
/// @param mustBePossible whether a step fails if the upgrade is not possible.
record AssessmentStep(UpgradeEffects site, boolean mustBePossible) {

    private static final String ACTION = "assess";

    static List<OperationStep> planned(ClusterView view, String primary, int major) {
        List<OperationStep> steps = new ArrayList<>();
        steps.add(
                OperationStep.of(
                        ACTION, primary, "Check the members and the data", Duration.ofHours(1)));
        for (String standby : view.memberNames(member -> member.state() != MemberState.STOPPED)) {
            if (!standby.equals(primary)) {
                steps.add(RehearsalStep.planned(standby, major));
            }
        }
        return steps;
    }

    Map<String, StepAction> actions() {
        return Map.of(
                ACTION,
                StepDefinition.of(
                                (operation, _) -> check(operation),
                                operation ->
                                        site.assess(
                                                operation.id(), UpgradeRequest.of(operation).to()))
                        .onTarget(site.cluster())
                        .undoneBy(removal()),
                RehearsalStep.ACTION,
                RehearsalStep.action(site, this::rehearseStandby, StepCheck::skip));
    }

    /// Returns the action that removes the files of an operation, and moves the data back.
    StepAction removal() {
        return StepDefinition.of(
                        (operation, _) ->
                                site.hasFilesOf(operation.id())
                                        ? StepCheck.execute(
                                                "Removing the files of the new version.")
                                        : StepCheck.done(
                                                "The data directory has the data of the present version."),
                        operation -> site.removeFilesOf(operation.id()))
                .onTarget(
                        site.cluster(),
                        (_, step) -> StepCheck.skip(step.target() + " does this when it returns."));
    }

    private StepCheck check(DurableOperation operation) throws IOException {
        UpgradeAssessment assessment = site.assessment(operation.id());
        if (assessment != null) {
            return conclude(
                    assessment,
                    "The cluster can be upgraded in place."
                            + Diagnosis.warningSubjects(
                                    "tamada upgrade check", assessment.findings()));
        }
        return site.isPrimaryLeader()
                ? StepCheck.execute("Running pg_upgrade --check.")
                : site.unconfirmedPrimary(site.cluster().view());
    }

    private StepCheck rehearseStandby(DurableOperation operation)
            throws IOException, SqlFailure, InterruptedException {
        UpgradeAssessment before = UpgradeAssessment.of(operation.notes());
        if (!before.inPlacePossible()) {
            return StepCheck.skip("The upgrade is not possible for other reasons.");
        }
        Diagnosis own = site.rehearseStandby(before.from(), before.to());
        return conclude(
                new UpgradeAssessment(
                        before.from(),
                        before.to(),
                        own.count(Diagnosis.Grade.FAIL) == 0,
                        before.keepers(),
                        Stream.concat(before.findings().stream(), own.findings().stream())
                                .toList()),
                "PostgreSQL %d starts on %s.".formatted(before.to(), site.name()));
    }

    private StepCheck conclude(UpgradeAssessment assessment, String success) {
        StepCheck result;
        if (assessment.inPlacePossible()) {
            result = StepCheck.done(success);
        } else if (mustBePossible) {
            result =
                    StepCheck.fail(
                            "The cluster cannot be upgraded in place. See tamada upgrade check.\n"
                                    + assessment.text(Diagnosis.Grade.FAIL).strip());
        } else {
            result = StepCheck.done("The cluster cannot be upgraded in place.");
        }
        return result.noting(Map.of(UpgradeAssessment.NOTE, ApiJson.text(assessment)));
    }
}
