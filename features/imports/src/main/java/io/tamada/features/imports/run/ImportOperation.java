package io.tamada.features.imports.run;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.databases.shared.DatabaseNames;
import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.run.ImportSite.CopyStage;
import io.tamada.features.imports.run.ImportSite.SourceObjects;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.features.operations.model.StepMove;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/// The operation `import-database`. The steps before the point of no return share one rule, so each
/// of them copies again if a failover has made that necessary.
///
/// @param cluster tells which agent may run a step.
public record ImportOperation(ClusterAccess cluster, Function<ImportPlan, ImportSite> sites)
        implements OperationKind {

    static final String COPY = "copy";
    static final String VERIFY = "verify";
    static final String SEAL = "seal";
    static final String OPEN = "open";
    public static final String CLEAN = "clean";

    private static final Duration FINISH_TIMEOUT = Duration.ofDays(90);
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(30);

    /// Each check connects to the source.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    private interface ImportRule {
        StepMove decide(DurableOperation operation, ImportPlan plan, ImportSite site)
                throws IOException, SqlFailure;
    }

    @Override
    public String name() {
        return ImportPlan.KIND;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView view) {
        String demotion = RegionLink.whyDemoted(view.config());
        if (demotion != null) {
            return new PlanResult.NotPossible(demotion);
        }
        return OperationParameters.plan(
                parameters,
                ImportPlan.class,
                plan ->
                        plan.wellFormed()
                                ? new PlanResult.Planned(
                                        steps(plan), claims(plan.database()), List.of())
                                : new PlanResult.InvalidParameters(
                                        "parameters: expected the plan that POST /v1/imports makes"));
    }

    /// A restore or a rollback would remove rows that the import has already copied and compared.
    /// During a changeover, the new database could be neither opened nor dropped.
    public static ResourceClaims claims(String database) {
        return ResourceClaims.replacing(ClusterResource.database(DatabaseNames.checked(database)))
                .needing(ClusterResource.DATA, ClusterResource.DATABASES);
    }

    private static List<OperationStep> steps(ImportPlan plan) {
        return List.of(
                OperationStep.of(COPY, "", "Copy the database", DatabasePair.LONG_TIMEOUT),
                OperationStep.of(
                        VERIFY,
                        "",
                        plan.method() == ImportMethod.FILE
                                ? "Collect statistics"
                                : "Compare the rows, and collect statistics",
                        DatabasePair.LONG_TIMEOUT),
                OperationStep.of(
                        SEAL,
                        "",
                        plan.replicates()
                                ? "Stop writes in the source when the operator finishes the import"
                                : "Complete the copy",
                        FINISH_TIMEOUT),
                OperationStep.of(OPEN, "", "Open the database", STEP_TIMEOUT)
                        .withIrreversible(true),
                OperationStep.of(CLEAN, "", "Clean up", DatabasePair.LONG_TIMEOUT));
    }

    @Override
    public Map<String, StepAction> actions() {
        // The slot has to go even while this cluster has no leader.
        StepAction undo =
                step((_, plan, site) -> undo(plan, site)).runsIf((_, _) -> isResponsible(cluster));
        return Map.of(
                COPY, step((_, plan, site) -> advance(plan, site, CopyStage.COPIED)).undoneBy(undo),
                VERIFY, step((_, plan, site) -> advance(plan, site, CopyStage.VERIFIED)),
                SEAL, step((_, plan, site) -> advance(plan, site, CopyStage.SEALED)),
                OPEN, step(ImportOperation::open),
                CLEAN, step((_, plan, site) -> clean(plan, site)));
    }

    /// Whether this member is the leader, or there is none.
    public static boolean isResponsible(ClusterAccess cluster) {
        Member leader = cluster.lastView().leaderMember();
        return leader == null || leader.name().value().equals(cluster.name());
    }

    private StepDefinition step(ImportRule rule) {
        return StepDefinition.ofRule(
                        operation -> {
                            ImportPlan plan = ImportPlan.of(operation);
                            ImportSite site = sites.apply(plan);
                            try {
                                return rule.decide(operation, plan, site);
                            } catch (ImportFailure failure) {
                                // The watch of the slot may have recorded the cause just now.
                                return StepMove.fail(
                                        Objects.requireNonNullElse(
                                                site.failure(),
                                                String.valueOf(failure.getMessage())));
                            }
                        })
                .runsIf((_, _) -> cluster.isPrimaryLeader());
    }

    @Override
    public Duration checkInterval(OperationStep step) {
        return CHECK_INTERVAL;
    }

    @Override
    public String summary(DurableOperation operation) {
        ImportPlan plan = ImportPlan.of(operation);
        return "The database %s has been imported from %s."
                        .formatted(plan.database(), plan.source())
                + sourceAdvice(plan);
    }

    private static String sourceAdvice(ImportPlan plan) {
        if (plan.method() == ImportMethod.FILE) {
            return "";
        }
        return plan.locksSource()
                ? " The import has made the source reject writes. To let it accept them again, run there: %s To remove its triggers afterward: %s"
                        .formatted(plan.reopening(), plan.schemaRemoval())
                : " The source had not changed during the copy, but it still accepts writes, which do not arrive here.";
    }

    private static StepMove advance(ImportPlan plan, ImportSite site, CopyStage goal)
            throws IOException, SqlFailure {
        CopyStage stage = site.stage();
        if (stage.compareTo(CopyStage.SEALED) >= 0) {
            return StepMove.done("The copy is complete.");
        }
        String failure = site.failure();
        if (failure != null) {
            return StepMove.fail(failure);
        }
        // This also makes the step wait for a source that is unreachable, instead of using up its
        // attempts.
        boolean isBlocked = plan.method() != ImportMethod.FILE && site.isSourceBlocked();
        if (isBlocked && plan.replicates()) {
            return StepMove.execute(
                    "Letting the source accept writes after an interrupted finish.",
                    site::unblockSource);
        } else if (stage == CopyStage.EMPTY) {
            site.refuseFinish(
                    "The database is being copied again, because this cluster has had a failover.");
            return StepMove.execute(
                    goal == CopyStage.COPIED
                            ? "Copying the database."
                            : "Copying the database again, because a promotion may have lost changes.",
                    site::copy);
        } else if (stage == CopyStage.INHERITED) {
            site.refuseFinish(
                    "The rows are being compared again, because this cluster has a new primary.");
            return StepMove.execute(
                    "Continuing with the copy of the earlier primary.", site::resume);
        } else if (stage.compareTo(goal) >= 0) {
            return StepMove.done(
                    goal == CopyStage.COPIED
                            ? "The database has been restored."
                            : "The copy is verified.");
        }
        String lag = plan.replicates() ? site.lag() : null;
        if (lag != null) {
            site.refuseFinish(lag);
            return StepMove.waiting(lag);
        } else if (stage == CopyStage.COPIED) {
            site.refuseFinish("The rows have not been compared yet.");
            return StepMove.execute("Verifying the copy.", site::verify);
        } else if (plan.replicates() && !site.isFinishRequested()) {
            return StepMove.waiting(
                    "The copy follows the source. To move the applications, run tamada db import finish %s."
                            .formatted(plan.database()));
        }
        return StepMove.execute("Completing the copy.", site::seal);
    }

    private static StepMove open(DurableOperation operation, ImportPlan plan, ImportSite site)
            throws IOException, SqlFailure {
        return switch (site.stage()) {
            case OPEN -> StepMove.done("Applications can use the database.");
            case SEALED ->
                    StepMove.execute("Opening the database.", () -> site.open(operation.actor()));
            case EMPTY, INHERITED, COPIED, VERIFIED -> {
                StepMove undoing = undo(plan, site);
                yield undoing.isDone()
                        ? StepMove.of(
                                StepCheck.abandon(
                                        "A failover has lost the end of the copy, which was therefore removed. The source accepts writes again. Start the import again."))
                        : undoing;
            }
        };
    }

    private static StepMove clean(ImportPlan plan, ImportSite site) throws IOException, SqlFailure {
        if (site.hasMarks()) {
            return StepMove.execute("Removing the tables of the import.", site::removeMarks);
        } else if (!site.hasLogin()) {
            return StepMove.done("The login of the source is no longer stored.");
        }
        try {
            if (plan.replicates() && site.sourceObjects() == SourceObjects.SLOT) {
                return StepMove.execute(
                        "Removing the slot, the publication and a table from the source. A running dump of the source delays that.",
                        site::removeSlot);
            }
        } catch (IOException | SqlFailure failure) {
            return awaitSource(plan, failure, plan.slotRemoval());
        }
        return StepMove.execute("Deleting the login of the source.", site::forgetLogin);
    }

    /// The source comes first, because it is in service. The target does not wait for a source that
    /// is unreachable.
    private static StepMove undo(ImportPlan plan, ImportSite site) throws IOException {
        StepMove pending = null;
        boolean hasLogin = site.hasLogin();
        try {
            if (hasLogin && plan.locksSource() && site.sourceObjects() != SourceObjects.NONE) {
                return StepMove.execute(
                        "Removing the objects of the import from the source. A long transaction there delays that.",
                        site::cleanSource);
            }
        } catch (IOException | SqlFailure failure) {
            pending = awaitSource(plan, failure, plan.cleanup());
        }
        if (!site.isLeader()) {
            return pending == null
                    ? StepMove.waiting("Waiting for a primary, which drops the copy.")
                    : pending;
        } else if (site.hasTarget()) {
            return StepMove.execute("Dropping the copy.", site::discardTarget);
        } else if (pending != null) {
            return pending;
        }
        return hasLogin
                ? StepMove.execute("Deleting the login of the source.", site::forgetLogin)
                : StepMove.done("The copy has been removed.");
    }

    private static StepMove awaitSource(ImportPlan plan, Exception failure, String statements) {
        return StepMove.waiting(
                "The import keeps trying to clean up the source. To do that yourself, run there: %s Then run tamada db import cancel %s --forget-source. %s"
                        .formatted(statements, plan.database(), failure.getMessage()));
    }
}
