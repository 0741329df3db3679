package io.tamada.features.clusters.changeover;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.clusters.changeover.ChangeoverSite.ChangeoverParty;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.lifecycle.LocalClusters;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.clusters.step.ClusterOperationKind;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepMove;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/// The operation `rollback-changeover`. It shuts the applications out of the new cluster, and then
/// opens the old one again. The clusters exchange their parts, so that the new cluster is then the
/// replaced one, and a confirmation removes it.
public final class ChangeoverRollback implements ClusterOperationKind {

    private static final String SHUT_OUT = "shut-out";
    private static final String REOPEN = "reopen";

    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(5);

    private final Supplier<ChangeoverSite> sites;

    public ChangeoverRollback(HostMachine host, LocalClusters local) {
        this(() -> new MachineChangeoverSite(host, local));
    }

    ChangeoverRollback(Supplier<ChangeoverSite> sites) {
        this.sites = sites;
    }

    @Override
    public String name() {
        return Changeover.ROLL_BACK;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters, Changeover.ChangeoverEnding.class, ChangeoverRollback::plan);
    }

    private static PlanResult plan(Changeover.ChangeoverEnding request) {
        String problem = request.problem();
        return problem != null
                ? new PlanResult.InvalidParameters(problem)
                : new PlanResult.Planned(
                        List.of(
                                OperationStep.of(
                                                SHUT_OUT,
                                                "",
                                                "Shut the applications out of "
                                                        + request.replacement(),
                                                STEP_TIMEOUT)
                                        .withIrreversible(true),
                                OperationStep.of(
                                        REOPEN,
                                        "",
                                        "Open %s, and repoint the poolers and the attachments"
                                                .formatted(request.replaced()),
                                        STEP_TIMEOUT)),
                        ClusterSteps.claimsOn(request.replaced(), request.replacement()),
                        List.of());
    }

    @Override
    public Map<String, StepAction> actions() {
        Predicate<DurableOperation> hasOld =
                operation -> sites.get().mayHaveNodeOf(request(operation).replaced());
        Predicate<DurableOperation> hasBoth =
                hasOld.and(
                        operation -> sites.get().mayHaveNodeOf(request(operation).replacement()));
        return Map.of(
                SHUT_OUT,
                ClusterSteps.rule(
                        hasBoth, ChangeoverSite.using(sites, ChangeoverRollback::shutOut)),
                REOPEN,
                ClusterSteps.rule(hasOld, ChangeoverSite.using(sites, ChangeoverRollback::reopen)));
    }

    @Override
    public String summary(DurableOperation operation) {
        return "The cluster %1$s is in service again. When no application has the addresses of %2$s, remove it with: tamada upgrade confirm --cluster %1$s"
                .formatted(request(operation).replaced(), request(operation).replacement());
    }

    private static Changeover.ChangeoverEnding request(DurableOperation operation) {
        return OperationParameters.of(operation, Changeover.ChangeoverEnding.class);
    }

    private static StepMove shutOut(DurableOperation operation, ChangeoverSite site)
            throws IOException, SqlFailure {
        Changeover.ChangeoverEnding request = request(operation);
        if (!site.hasCluster(request.replaced())) {
            return StepMove.fail("The cluster %s no longer exists.".formatted(request.replaced()));
        }
        ChangeoverParty old = site.party(request.replaced());
        if (!request.replacement().equals(old.settings().target())) {
            return StepMove.fail(
                    "The cluster %s has no changeover to %s."
                            .formatted(old.name(), request.replacement()));
        } else if (!site.isSuccessor(request.replacement(), old.name())) {
            return StepMove.fail(
                    "The changeover has been rolled back already. Run tamada upgrade confirm.");
        } else if (!site.hasCluster(request.replacement())) {
            return StepMove.done("The cluster has been destroyed.");
        }
        ChangeoverParty replacement = site.party(request.replacement());
        if (replacement.settings().isReplaced()) {
            return StepMove.done("No application can log in to it.");
        }
        // The old cluster must be able to take over before the new one is closed.
        var _ = old.timeline();
        var _ = replacement.timeline();
        return StepMove.execute(
                "Ending the sessions.",
                () -> {
                    var _ = replacement.shutOut();
                    replacement.endSessions();
                    replacement.awaitStandbys();
                    replacement.endSessionsOnStandbys();
                    replacement.transferCatalog(replacement.name(), old.name());
                    replacement.configure(null, old.name(), old.servers());
                });
    }

    /// The settings change before the lock is removed, because [ChangeoverUpkeep] would restore it.
    private static StepMove reopen(DurableOperation operation, ChangeoverSite site)
            throws IOException, SqlFailure {
        Changeover.ChangeoverEnding request = request(operation);
        ChangeoverParty old = site.party(request.replaced());
        if (old.settings().target() == null) {
            return ChangeoverOperation.unlock(old);
        }
        // A changeover that was abandoned may have left its slots.
        StepMove cleaning = old.endPublications();
        if (!cleaning.isDone()) {
            return cleaning;
        }
        return StepMove.execute(
                "Moving the attachments.",
                () -> {
                    old.transferCatalog(request.replacement(), old.name());
                    old.release(
                            site.hasCluster(request.replacement()) ? request.replacement() : null);
                    site.announce(
                            "The changeover from %s to %s has been rolled back."
                                    .formatted(old.name(), request.replacement()),
                            operation.actor());
                });
    }
}
