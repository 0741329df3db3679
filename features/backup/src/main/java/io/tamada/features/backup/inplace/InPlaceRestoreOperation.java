package io.tamada.features.backup.inplace;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.create.BackupRequest;
import io.tamada.features.backup.create.TakeBackupStep;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// The operation `restore-in-place`, which rolls the whole cluster back.
///
/// The leader restores and recovers a copy while the cluster keeps running. Only then are the
/// servers stopped, and the copy replaces the leader's data. Decision record 19 has the reasons.
public final class InPlaceRestoreOperation implements OperationKind {

    public static final String KIND = "restore-in-place";

    private static final Duration SHORT_TIMEOUT = Duration.ofMinutes(2);

    /// Limits each step during which the cluster has no primary.
    private static final Duration OUTAGE_TIMEOUT = Duration.ofMinutes(10);

    private final RepositoryNumber number;
    private final Map<String, StepAction> actions;

    public InPlaceRestoreOperation(
            RepositoryNumber number,
            ClusterAccess cluster,
            RestoreSite site,
            TakeBackupStep takeBackup) {
        this.number = number;
        actions = new HashMap<>(new InPlaceSteps(cluster, number, site).actions());
        actions.put(TakeBackupStep.ACTION, optionalBackup(cluster, takeBackup));
    }

    /// Returns the backup that the last step takes.
    public static BackupRequest backupRequest() {
        return new BackupRequest(false, false, "after an in-place restore");
    }

    /// Takes a backup if that is possible. An operation that is past its point of no return repeats
    /// a failed step forever, so this step is skipped instead.
    private StepAction optionalBackup(ClusterAccess cluster, TakeBackupStep backup) {
        return StepDefinition.of(backup)
                .runsIf((_, _) -> cluster.isPrimaryLeader() || cluster.lastView().leader() == null)
                .checkedBy((operation, step) ->
                        step.failures() > 0 || !cluster.isPrimaryLeader()
                                ? StepCheck.skip(
                                        "No backup was taken. Run %s. %s"
                                                .formatted(
                                                        number.command("backup create"),
                                                        step.error()))
                                : backup.check(operation, step));
    }

    public static PlanResult plan(
            InPlaceRestoreRequest request, RepositoryNumber number, ClusterView cluster) {
        String problem = request.problem();
        String obstacle = InPlaceRules.obstacle(number, cluster);
        Member member = InPlaceRules.restoringMember(cluster);
        if (problem != null) {
            return new PlanResult.InvalidParameters(problem);
        } else if (obstacle != null) {
            return new PlanResult.NotPossible(obstacle);
        } else if (member == null) {
            return new PlanResult.NotPossible(
                    "An in-place restore needs a running primary, so that the present state can be archived. If a restore is already running, tamada operation list shows it. Otherwise run tamada why.");
        }
        String name = member.name().value();
        boolean isStranded = InPlaceRules.isStranded(cluster);
        List<OperationStep> steps = new ArrayList<>();
        steps.add(OperationStep.of(InPlaceSteps.BEGIN, name, "Check the members", SHORT_TIMEOUT));
        steps.add(
                OperationStep.of(
                        InPlaceSteps.PREPARE,
                        name,
                        "Restore a copy on " + name + " and recover it to the target",
                        PgBackRest.LONG_TIMEOUT));
        steps.add(OperationStep.of(InPlaceSteps.STOP, name, "Stop all servers", OUTAGE_TIMEOUT));
        if (!isStranded) {
            steps.add(
                    OperationStep.of(
                            InPlaceSteps.ARCHIVE,
                            name,
                            "Verify that the present state is archived",
                            OUTAGE_TIMEOUT));
        }
        steps.add(
                OperationStep.of(
                                InPlaceSteps.SWITCH,
                                name,
                                "Switch the cluster to the restored timeline",
                                SHORT_TIMEOUT)
                        .withIrreversible(true));
        steps.add(
                OperationStep.of(
                        InPlaceSteps.START,
                        name,
                        "Start the restored primary on " + name,
                        OUTAGE_TIMEOUT));
        steps.add(
                OperationStep.of(
                        InPlaceSteps.REJOIN,
                        name,
                        "Rewind or re-clone the standbys",
                        PgBackRest.LONG_TIMEOUT));
        steps.add(TakeBackupStep.planned("Take a backup"));
        return new PlanResult.Planned(
                steps,
                InPlaceRules.CLAIMS,
                isStranded
                        ? List.of(
                                "No running member has the data of the previous restore. Commits since then that are not in the archive will be lost permanently.")
                        : List.of());
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters, InPlaceRestoreRequest.class, request -> plan(request, number, cluster));
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public Map<String, StepAction> actions() {
        return actions;
    }

    @Override
    public String summary(DurableOperation operation) {
        return InPlaceSteps.summary(number, operation);
    }
}
