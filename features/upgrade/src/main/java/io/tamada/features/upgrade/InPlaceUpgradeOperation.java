package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Lsn;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/// The operation `upgrade`, which runs `pg_upgrade` on the primary while all servers are stopped.
///
/// No member runs the new version before one transaction in etcd has switched the cluster to it.
/// Until then, every step can be undone. Decision record 22 has the reasons.
final class InPlaceUpgradeOperation implements OperationKind {

    static final String KIND = "upgrade";

    private static final String PG_UPGRADE = "pg-upgrade";
    private static final String SWITCH = "switch-version";

    /// The keys of the operation's notes.
    private static final String SYSTEM = "system";

    private static final String CHECKPOINT = "checkpoint";
    private static final String KEEPER = "keeper";

    /// Limits the wait for the standbys to stop, during which the cluster has no primary.
    private static final Duration SWITCH_TIMEOUT = Duration.ofSeconds(30);

    private final UpgradeEffects site;

    private final Map<String, StepAction> actions;

    InPlaceUpgradeOperation(UpgradeEffects site) {
        this.site = site;

        var assessment = new AssessmentStep(site, /* mustBePossible= */ true);
        actions = new HashMap<>(new FollowUpSteps(site).actions());
        actions.putAll(assessment.actions());
        actions.put(
                StopServersStep.ACTION,
                new StopServersStep(site, /* needsArchive= */ true).action());
        actions.put(
                PG_UPGRADE,
                StepDefinition.of(this::checkUpgraded, this::upgrade)
                        .onTarget(site.cluster())
                        .undoneBy(assessment.removal()));
        actions.put(
                SWITCH,
                StepDefinition.of(this::checkSwitched, this::switchVersion)
                        .onTarget(site.cluster(), this::checkSwitched));
    }

    static PlanResult plan(UpgradeRequest request, ClusterView view) {
        VersionChange earlier = view.versionChange();
        String tie = UpgradeRules.tieToAnotherCluster(view);
        if (earlier != null && earlier.keeper() != null) {
            return new PlanResult.NotPossible(
                    "%s still keeps the data of PostgreSQL %d. Run tamada upgrade confirm first."
                            .formatted(earlier.keeper(), earlier.formerMajor()));
        } else if (tie != null) {
            return new PlanResult.NotPossible(tie);
        }
        return request.plan(
                view,
                primary -> {
                    List<OperationStep> steps =
                            new ArrayList<>(AssessmentStep.planned(view, primary, request.to()));
                    steps.add(StopServersStep.planned(primary));
                    steps.add(
                            OperationStep.of(
                                    PG_UPGRADE,
                                    primary,
                                    "Run pg_upgrade on " + primary,
                                    UpgradeRules.LONG_TIMEOUT));
                    steps.add(
                            OperationStep.of(
                                            SWITCH,
                                            primary,
                                            "Switch the cluster to PostgreSQL " + request.to(),
                                            SWITCH_TIMEOUT)
                                    .withIrreversible(true));
                    steps.addAll(FollowUpSteps.planned(primary, /* isUpgrade= */ true));
                    return new PlanResult.Planned(steps, UpgradeRules.CLAIMS, List.of());
                });
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters, UpgradeRequest.class, request -> plan(request, cluster));
    }

    @Override
    public Map<String, StepAction> actions() {
        return actions;
    }

    @Override
    public String summary(DurableOperation operation) {
        UpgradeAssessment assessment = UpgradeAssessment.of(operation.notes());
        return "The cluster runs PostgreSQL %d. %s keeps the data of PostgreSQL %d for tamada upgrade rollback, until you run tamada upgrade confirm.%s"
                .formatted(
                        assessment.to(),
                        operation.notes().get(KEEPER),
                        assessment.from(),
                        FollowUpSteps.leftOver(operation));
    }

    private StepCheck checkUpgraded(DurableOperation operation, OperationStep step)
            throws IOException {
        UpgradeDirectory.UpgradedData ready = site.upgraded(operation.id());
        if (ready != null) {
            return StepCheck.done("The data is upgraded, and the old version is still usable.")
                    .noting(
                            Map.of(
                                    SYSTEM,
                                    ready.system().value(),
                                    CHECKPOINT,
                                    ready.checkpoint().toString()));
        } else if (step.executed()) {
            // Clients are waiting, and another attempt would probably fail in the same way.
            return StepCheck.fail(
                    step.error().isEmpty() ? "pg_upgrade was interrupted." : step.error());
        }
        String disturbed = StopServersStep.whyDisturbed(operation, site.cluster().view());
        return disturbed == null
                ? StepCheck.execute("Clients are waiting.")
                : StepCheck.fail(disturbed);
    }

    private void upgrade(DurableOperation operation)
            throws IOException, SqlFailure, InterruptedException {
        UpgradeAssessment assessment = UpgradeAssessment.of(operation.notes());
        site.archiveLastWal(assessment.from(), PrimaryArchive.FILE_TIMEOUT);
        site.upgrade(operation.id(), assessment);
    }

    private StepCheck checkSwitched(DurableOperation operation, OperationStep step)
            throws IOException {
        ClusterView view = site.cluster().view();
        VersionChange change = view.versionChange();
        if (change != null && change.system().value().equals(operation.notes().get(SYSTEM))) {
            return StepCheck.done("Only the upgraded data can become the primary.");
        }
        String disturbed = StopServersStep.whyDisturbed(operation, view);
        StepCheck execute = StepCheck.execute("Passing the point of no return.");
        if (disturbed != null) {
            return StepCheck.fail(disturbed);
        } else if (step.executed()) {
            return execute;
        } else if (!site.name().value().equals(step.target())) {
            return StepCheck.fail(step.target() + " is down.");
        }
        List<String> candidates = UpgradeAssessment.of(operation.notes()).keepers();
        return candidates.isEmpty()
                ? execute.noting(Map.of(KEEPER, step.target()))
                : chooseKeeper(operation, view, candidates, execute);
    }

    /// A standby has every commit of the old version if it has stopped at the primary's shutdown
    /// checkpoint.
    private StepCheck chooseKeeper(
            DurableOperation operation,
            ClusterView view,
            List<String> candidates,
            StepCheck execute) {
        List<Member> present =
                candidates.stream().map(view::member).filter(Objects::nonNull).toList();
        SortedMap<String, MemberUpgradeReport> reports = site.reports(present);
        for (Map.Entry<String, MemberUpgradeReport> standby : reports.entrySet()) {
            if (Objects.equals(
                    standby.getValue().stoppedAt(), operation.notes().get(StopServersStep.END))) {
                return execute.noting(Map.of(KEEPER, standby.getKey()));
            }
        }
        return reports.values().stream().filter(report -> report.stoppedAt() != null).count()
                        < present.size()
                ? StepCheck.waiting("Waiting for the standbys to stop.")
                : StepCheck.fail(
                        "No standby has replayed all WAL, so none could serve for a rollback. Try again when they do not lag.");
    }

    private void switchVersion(DurableOperation operation) throws IOException {
        ClusterView view = site.cluster().view();
        if (StopServersStep.whyDisturbed(operation, view) != null
                || !(view.initialization()
                        instanceof Initialization.Done(SystemIdentifier former))) {
            return;
        }
        UpgradeAssessment assessment = UpgradeAssessment.of(operation.notes());
        UnaryOperator<String> note = key -> Objects.requireNonNull(operation.notes().get(key));
        var change =
                new VersionChange(
                        new SystemIdentifier(note.apply(SYSTEM)),
                        assessment.to(),
                        new MemberName(operation.steps().getFirst().target()),
                        former,
                        assessment.from(),
                        Lsn.parse(note.apply(StopServersStep.END)),
                        new MemberName(note.apply(KEEPER)),
                        Instant.now().toEpochMilli());
        ClusterAccess.require(
                site.cluster()
                        .barrier()
                        .switchVersion(view, change, Lsn.parse(note.apply(CHECKPOINT))));
    }
}
