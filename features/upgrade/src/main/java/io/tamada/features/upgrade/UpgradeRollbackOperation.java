package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.wal.Lsn;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// The operation `upgrade-rollback`, which makes the kept data of the old version the data of the
/// cluster again. Every change since the upgrade is lost to the cluster.
final class UpgradeRollbackOperation implements OperationKind {

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeRollbackOperation.class);

    static final String KIND = "upgrade-rollback";

    private static final String VERIFY = "verify-kept-data";
    private static final String SWITCH = "switch-version";

    /// The key of the operation's note with the warnings of the rehearsal.
    private static final String WARNINGS = "warnings";

    /// Limits the attempt to archive the last WAL of the new version, during which clients wait.
    private static final Duration ARCHIVE_TIMEOUT = Duration.ofSeconds(15);

    private final UpgradeEffects site;
    private final Map<String, StepAction> actions;

    UpgradeRollbackOperation(UpgradeEffects site) {
        this.site = site;
        actions = new HashMap<>(new FollowUpSteps(site).actions());
        actions.put(
                VERIFY,
                (_, _) ->
                        verify(
                                site.cluster().view(),
                                StepCheck.done("The old version is available.")));
        actions.put(
                RehearsalStep.ACTION, RehearsalStep.action(site, _ -> rehearse(), StepCheck::fail));
        actions.put(
                StopServersStep.ACTION,
                new StopServersStep(site, /* needsArchive= */ false).action());
        actions.put(SWITCH, StepDefinition.of(this::checkSwitched, this::switchVersion));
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
                        UpgradeRules.SHORT_TIMEOUT));
        steps.add(RehearsalStep.planned(keeper.value(), change.formerMajor()));
        steps.add(StopServersStep.planned(primary == null ? "" : primary.name().value()));
        // The target keeps the data of the new version.
        String latest = primary == null ? change.source().value() : primary.name().value();
        steps.add(
                OperationStep.of(
                                SWITCH,
                                latest,
                                "Switch the cluster to PostgreSQL " + change.formerMajor(),
                                UpgradeRules.SHORT_TIMEOUT)
                        .withIrreversible(true));
        steps.addAll(FollowUpSteps.planned(keeper.value(), /* isUpgrade= */ false));
        String loss =
                "Every change since %s is lost. %s keeps the data of PostgreSQL %d until you run tamada upgrade confirm."
                        .formatted(
                                Instant.ofEpochMilli(change.epochMillis())
                                        .truncatedTo(ChronoUnit.SECONDS),
                                latest,
                                change.major());
        return new PlanResult.Planned(steps, UpgradeRules.CLAIMS, List.of(loss));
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
        return "The upgrade is rolled back.%s\n%s"
                .formatted(
                        FollowUpSteps.leftOver(operation),
                        operation.notes().getOrDefault(WARNINGS, ""))
                .strip();
    }

    private StepCheck rehearse() throws IOException, SqlFailure, InterruptedException {
        VersionChange upgrade = site.cluster().view().versionChange();
        if (upgrade == null || upgrade.isRollback()) {
            return StepCheck.fail("The upgrade has been confirmed or rolled back.");
        }
        Diagnosis diagnosis = site.rehearseRollback(upgrade);
        return diagnosis.count(Diagnosis.Grade.FAIL) > 0
                ? StepCheck.fail(
                        "Nothing was stopped or changed.\n"
                                + Diagnosis.text(diagnosis.findings(), Diagnosis.Grade.FAIL))
                : StepCheck.done(
                                "PostgreSQL %d starts on %s."
                                        .formatted(upgrade.formerMajor(), site.name()))
                        .noting(
                                Map.of(
                                        WARNINGS,
                                        Diagnosis.text(
                                                diagnosis.findings(), Diagnosis.Grade.WARN)));
    }

    /// A failing archive must not prevent a rollback, because it may be the reason for it. The
    /// kept data of the new version still has the WAL.
    private void tryToArchiveLastWal(VersionChange upgrade) throws InterruptedException {
        ControlData control = site.stoppedControl();
        try {
            if (control != null
                    && control.wasPrimary()
                    && control.system().equals(upgrade.system())) {
                site.archiveLastWal(upgrade.major(), ARCHIVE_TIMEOUT);
            }
        } catch (IOException failure) {
            LOG.warn("{}", failure.getMessage());
        }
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
        ClusterView view = site.cluster().view();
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

    private void switchVersion(DurableOperation operation)
            throws IOException, InterruptedException {
        ClusterView view = site.cluster().view();
        VersionChange upgrade = view.versionChange();
        MemberName keeper = upgrade == null ? null : upgrade.keeper();
        if (upgrade == null
                || keeper == null
                || StopServersStep.whyDisturbed(operation, view) != null) {
            return;
        }
        tryToArchiveLastWal(upgrade);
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
        ClusterAccess.require(
                site.cluster().barrier().switchVersion(view, rollback, upgrade.formerEnd()));
    }
}
