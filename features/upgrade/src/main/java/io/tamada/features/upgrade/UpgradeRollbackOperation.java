package io.tamada.features.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Lsn;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The operation `upgrade-rollback`, which makes the kept data of the old version the data of the
/// cluster again. Every change since the upgrade is lost to the cluster.
final class UpgradeRollbackOperation implements OperationKind {

    static final String KIND = "upgrade-rollback";

    private static final String VERIFY = "verify-kept-data";
    private static final String SWITCH = "switch-version";

    private final UpgradeSite site;
    private final Map<String, StepAction> actions;

    UpgradeRollbackOperation(UpgradeSite site) {
        this.site = site;
        actions = new HashMap<>(new FollowUpSteps(site).actions());
        actions.put(
                VERIFY,
                UpgradeStep.anywhere(
                        (_, _) ->
                                verify(
                                        site.view(),
                                        StepCheck.done("The old version is available.")),
                        _ -> {}));
        actions.put(StopServersStep.ACTION, new StopServersStep(site).action());
        actions.put(SWITCH, UpgradeStep.anywhere(this::checkSwitched, this::switchVersion));
    }

    static PlanResult plan(ClusterView view) {
        VersionChange change = view.versionChange();
        MemberName keeper = change == null || change.isRollback() ? null : change.keeper();
        String obstacle = UpgradeRules.obstacle(view);
        if (change == null || keeper == null) {
            return new PlanResult.NotPossible(
                    "The cluster has no unconfirmed upgrade to roll back.");
        } else if (obstacle != null) {
            return new PlanResult.NotPossible(obstacle);
        }
        Member primary = view.runningPrimary();
        List<OperationStep> steps = new ArrayList<>();
        steps.add(
                OperationStep.of(
                        VERIFY,
                        keeper.value(),
                        "Check the kept data on " + keeper,
                        UpgradeStep.SHORT_TIMEOUT));
        steps.add(StopServersStep.planned(primary == null ? "" : primary.name().value()));
        // The target keeps the data of the new version.
        String latest = primary == null ? change.source().value() : primary.name().value();
        steps.add(
                OperationStep.of(
                                SWITCH,
                                latest,
                                "Switch the cluster to PostgreSQL " + change.formerMajor(),
                                UpgradeStep.SHORT_TIMEOUT)
                        .withIrreversible(true));
        steps.addAll(FollowUpSteps.planned(keeper.value(), /* isUpgrade= */ false));
        String loss =
                "Every change since %s is lost. %s keeps the data of PostgreSQL %d until you run tamada upgrade confirm."
                        .formatted(
                                Instant.ofEpochMilli(change.epochMillis())
                                        .truncatedTo(ChronoUnit.SECONDS),
                                latest,
                                change.major());
        return new PlanResult.Planned(steps, InPlaceUpgradeOperation.LOCKS, List.of(loss));
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return parameters.isEmpty()
                ? plan(cluster)
                : new PlanResult.InvalidParameters("parameters: found a field, expected none");
    }

    @Override
    public Map<String, StepAction> actions() {
        return actions;
    }

    @Override
    public String summary(DurableOperation operation) {
        return "The upgrade is rolled back." + FollowUpSteps.leftOver(operation);
    }

    private StepCheck verify(ClusterView view, StepCheck success) {
        VersionChange change = view.versionChange();
        MemberName keeper = change == null || change.isRollback() ? null : change.keeper();
        if (change == null || keeper == null) {
            return StepCheck.fail("The upgrade has been confirmed or rolled back.");
        }
        MemberUpgradeReport report = site.reportOf(view, keeper);
        String former = change.formerSystem().value();
        if (report == null) {
            return StepCheck.fail(
                    "%s, which keeps the old version, is not responding.".formatted(keeper));
        } else if (!report.installed().contains(change.formerMajor())) {
            return StepCheck.fail(
                    "PostgreSQL %d is no longer installed on %s."
                            .formatted(change.formerMajor(), keeper));
        }
        return report.keptSystems().contains(former) || former.equals(report.system())
                ? success
                : StepCheck.fail(
                        "%s no longer has the data of PostgreSQL %d."
                                .formatted(keeper, change.formerMajor()));
    }

    private StepCheck checkSwitched(DurableOperation operation, OperationStep step)
            throws IOException {
        ClusterView view = site.view();
        VersionChange change = view.versionChange();
        if (change != null && change.isRollback()) {
            return StepCheck.done("Only the kept data can become the primary.");
        }
        String disturbed = StopServersStep.whyDisturbed(operation, view);
        StepCheck execute = StepCheck.execute("Passing the point of no return.");
        if (disturbed != null) {
            return StepCheck.fail(disturbed);
        }
        return step.executed() ? execute : verify(view, execute);
    }

    private void switchVersion(DurableOperation operation) throws IOException {
        ClusterView view = site.view();
        VersionChange upgrade = view.versionChange();
        MemberName keeper = upgrade == null ? null : upgrade.keeper();
        if (upgrade == null
                || keeper == null
                || StopServersStep.whyDisturbed(operation, view) != null) {
            return;
        }
        var rollback =
                new VersionChange(
                        upgrade.formerSystem(),
                        upgrade.formerMajor(),
                        keeper,
                        upgrade.system(),
                        upgrade.major(),
                        Lsn.ZERO,
                        new MemberName(Objects.requireNonNull(operation.currentStep()).target()),
                        Instant.now().toEpochMilli());
        UpgradeSite.require(site.barrier().switchVersion(view, rollback, upgrade.formerEnd()));
    }
}
