package io.tamada.features.clusters.changeover;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.clusters.changeover.ChangeoverSite.ChangeoverParty;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.lifecycle.ClusterRequest;
import io.tamada.features.clusters.lifecycle.CreateClusterOperation;
import io.tamada.features.clusters.lifecycle.LocalClusters;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.clusters.step.BorrowedStep;
import io.tamada.features.clusters.step.ClusterOperationKind;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.operations.model.DurableOperation;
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
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// The operation `upgrade-changeover`. It builds a cluster of the new version by logical
/// replication, and moves the applications to it. Until the new cluster is opened, every failure
/// removes it and leaves the old cluster in service.
public final class ChangeoverOperation implements ClusterOperationKind {

    private static final String ASSESS = "assess";
    private static final String RESERVE = "reserve";
    private static final String CONFIGURE = "configure";
    private static final String BLOCK_DDL = "block-ddl";
    private static final String SUBSCRIBE = "subscribe";
    private static final String CATCH_UP = "catch-up";
    private static final String VERIFY = "verify";
    private static final String SHUT_OUT = "shut-out";
    private static final String OPEN = "open";
    private static final String FINISH = "finish";

    /// The note with the [ClusterRequest] of the new cluster.
    private static final String CREATION = "creation";

    /// The note with the timelines of both primaries when the replication began.
    private static final String TIMELINES = "timelines";

    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(30);

    private final Supplier<ChangeoverSite> sites;

    public ChangeoverOperation(HostMachine host, LocalClusters local) {
        this(() -> new MachineChangeoverSite(host, local));
    }

    ChangeoverOperation(Supplier<ChangeoverSite> sites) {
        this.sites = sites;
    }

    @Override
    public String name() {
        return Changeover.RUN;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters, Changeover.ChangeoverRequest.class, request -> plan(request, cluster));
    }

    private PlanResult plan(Changeover.ChangeoverRequest request, ClusterView cluster) {
        String problem = request.problem();
        if (problem != null) {
            return new PlanResult.InvalidParameters(problem);
        }
        PlanResult creation =
                CreateClusterOperation.plan(
                        new ClusterRequest(
                                request.newName(),
                                request.to(),
                                request.plan(),
                                request.nodes(),
                                null),
                        cluster);
        if (!(creation instanceof PlanResult.Planned planned)) {
            return creation;
        }
        ResourceClaims claims = planned.claims().and(ClusterSteps.claimsOn(request.source()));
        if (sites.get().isHost(request.source())) {
            claims = claims.and(ResourceClaims.replacing(ClusterResource.DATABASES));
        }
        Duration longTimeout = DatabasePair.LONG_TIMEOUT;
        List<OperationStep> steps = new ArrayList<>();
        steps.add(OperationStep.of(ASSESS, "", "Check the machines and the data", STEP_TIMEOUT));
        steps.add(
                OperationStep.of(
                        RESERVE,
                        "",
                        "Enable logical replication in the old cluster",
                        STEP_TIMEOUT));
        steps.addAll(planned.steps());
        steps.add(
                OperationStep.of(
                        CONFIGURE,
                        "",
                        "Give the new cluster the settings of the old one",
                        STEP_TIMEOUT));
        steps.add(OperationStep.of(BLOCK_DDL, "", "Block DDL", Duration.ofDays(1)));
        steps.add(OperationStep.of(SUBSCRIBE, "", "Copy the roles and the schemas", longTimeout));
        steps.add(OperationStep.of(CATCH_UP, "", "Copy the rows", longTimeout));
        steps.add(
                OperationStep.of(
                        VERIFY,
                        "",
                        "Compare the rows, analyze, and refresh materialized views",
                        longTimeout));
        steps.add(
                OperationStep.of(
                        SHUT_OUT,
                        "",
                        "Shut the applications out, copy the sequences, and compare again",
                        Duration.ofDays(1)));
        steps.add(
                OperationStep.of(
                                OPEN,
                                "",
                                "Open the new cluster, and repoint the poolers",
                                STEP_TIMEOUT)
                        .withIrreversible(true));
        steps.add(
                OperationStep.of(
                        FINISH, "", "Move the attachments, and end the replication", STEP_TIMEOUT));
        return new PlanResult.Planned(steps, claims, List.of());
    }

    @Override
    public Map<String, StepAction> actions() {
        Predicate<DurableOperation> hasOld =
                operation -> sites.get().mayHaveNodeOf(request(operation).source());
        Predicate<DurableOperation> hasBoth =
                hasOld.and(operation -> sites.get().mayHaveNodeOf(request(operation).newName()));
        Map<String, StepAction> actions =
                BorrowedStep.allOf(sites.get().creationActions(), ChangeoverOperation::creation);
        actions.put(ASSESS, step(hasOld, ChangeoverOperation::assess));
        actions.put(
                RESERVE,
                step(hasOld, (operation, site) -> site.transfer(request(operation)).reserve())
                        .undoneBy(
                                step(hasOld, (operation, site) -> release(old(operation, site)))));
        actions.put(
                CONFIGURE,
                step(hasBoth, (operation, site) -> site.transfer(request(operation)).configure()));
        actions.put(BLOCK_DDL, step(hasBoth, ChangeoverOperation::blockDdl));
        actions.put(
                SUBSCRIBE,
                step(
                        hasBoth,
                        whileReplicating((operation, site) ->
                                site.transfer(request(operation)).subscribe())));
        actions.put(CATCH_UP, step(hasBoth, whileReplicating(ChangeoverOperation::catchUp)));
        actions.put(
                VERIFY,
                step(
                        hasBoth,
                        whileReplicating(
                                (operation, site) -> site.transfer(request(operation)).verify())));
        actions.put(
                SHUT_OUT,
                step(hasBoth, whileReplicating(ChangeoverOperation::shutOut))
                        .undoneBy(step(hasOld, (operation, site) -> unlock(old(operation, site)))));
        actions.put(OPEN, step(hasBoth, ChangeoverOperation::open));
        actions.put(FINISH, step(hasBoth, ChangeoverOperation::finish));
        return actions;
    }

    private StepDefinition step(
            Predicate<DurableOperation> canRunHere, ChangeoverSite.SiteRule rule) {
        return ClusterSteps.rule(canRunHere, ChangeoverSite.using(sites, rule));
    }

    @Override
    public String summary(DurableOperation operation) {
        Changeover.ChangeoverRequest request = request(operation);
        return "The databases of %1$s are now in the cluster %2$s, with PostgreSQL %3$d. The poolers of %1$s route to it. Give the applications their new variables (tamada db env), and then run: tamada upgrade confirm --cluster %1$s"
                .formatted(request.source(), request.newName(), request.to());
    }

    private static Changeover.ChangeoverRequest request(DurableOperation operation) {
        return OperationParameters.of(operation, Changeover.ChangeoverRequest.class);
    }

    private static JsonNode creation(DurableOperation operation) {
        return ApiJson.parse(Objects.requireNonNull(operation.notes().get(CREATION)));
    }

    private static ChangeoverParty old(DurableOperation operation, ChangeoverSite site)
            throws IOException {
        return site.party(request(operation).source());
    }

    private static ChangeoverParty target(DurableOperation operation, ChangeoverSite site)
            throws IOException {
        return site.party(request(operation).newName());
    }

    private static StepMove assess(DurableOperation operation, ChangeoverSite site)
            throws IOException, SqlFailure, InterruptedException {
        ChangeoverSurvey.SurveyResult result = site.survey(request(operation));
        ClusterRequest creation = result.creation();
        return creation == null
                ? StepMove.fail(
                        "A changeover is not possible. See tamada upgrade check.\n"
                                + result.assessment().findings().stream()
                                        .filter(it -> it.about().equals(ChangeoverSurvey.ACCEPT))
                                        .map(Diagnosis.DoctorFinding::line)
                                        .collect(Collectors.joining())
                                + result.assessment().text(Diagnosis.Grade.FAIL))
                : StepMove.of(
                        StepCheck.done(
                                        "The new cluster is %s, with the plan %s.%s"
                                                .formatted(
                                                        creation.name(),
                                                        creation.plan(),
                                                        Diagnosis.warningSubjects(
                                                                "tamada upgrade check",
                                                                result.assessment().findings())))
                                .noting(Map.of(CREATION, ApiJson.text(creation))));
    }

    /// Removes everything that a changeover has added to the old cluster, except its lock.
    private static StepMove release(ChangeoverParty old) throws IOException, SqlFailure {
        StepMove cleaning = old.endPublications();
        if (!cleaning.isDone()) {
            return cleaning;
        }
        return old.settings().target() == null
                ? StepMove.done("The cluster %s takes part in no changeover.".formatted(old.name()))
                : StepMove.execute("Changing the dynamic configuration.", () -> old.release(null));
    }

    /// A promotion in the old cluster loses the slots. One in the new cluster may lose changes that
    /// the slots will not send again.
    private static String timelines(DurableOperation operation, ChangeoverSite site)
            throws IOException, SqlFailure {
        return old(operation, site).timeline() + " " + target(operation, site).timeline();
    }

    private static StepMove blockDdl(DurableOperation operation, ChangeoverSite site)
            throws IOException, SqlFailure {
        String timelines = timelines(operation, site);
        StepMove move = site.transfer(request(operation)).blockDdl();
        return move.isDone()
                ? StepMove.of(move.check().noting(Map.of(TIMELINES, timelines)))
                : move;
    }

    /// Fails a step as soon as the replication can no longer be trusted, or endangers the old
    /// cluster.
    private static ChangeoverSite.SiteRule whileReplicating(ChangeoverSite.SiteRule rule) {
        return (operation, site) -> {
            String problem = site.transfer(request(operation)).slotProblem();
            if (problem != null) {
                return StepMove.fail(problem);
            }
            try {
                return timelines(operation, site).equals(operation.notes().get(TIMELINES))
                        ? rule.decide(operation, site)
                        : StepMove.fail(
                                "A server has been promoted since the replication began, so changes may be missing. Start the changeover again.");
            } catch (IOException | SqlFailure failure) {
                // The applications must not wait for a new cluster that is down.
                if (old(operation, site).lock() == null) {
                    throw failure;
                }
                return StepMove.fail("The new cluster is not available: " + failure.getMessage());
            }
        };
    }

    private static StepMove catchUp(DurableOperation operation, ChangeoverSite site)
            throws IOException, SqlFailure, InterruptedException {
        StepMove lag = site.transfer(request(operation)).lag();
        return lag == null ? StepMove.done("The new cluster has caught up.") : lag;
    }

    private static StepMove shutOut(DurableOperation operation, ChangeoverSite site)
            throws IOException, SqlFailure, InterruptedException {
        ChangeoverSite.ChangeoverTransfer transfer = site.transfer(request(operation));
        String lock = old(operation, site).lock();
        if (lock != null && target(operation, site).seals().contains(lock)) {
            return StepMove.done("The new cluster has every commit of the old one.");
        } else if (lock == null) {
            StepMove lag = transfer.lag();
            String process = transfer.longTransaction();
            if (lag != null) {
                return lag;
            } else if (process != null) {
                return StepMove.waiting(
                        "Waiting for the transaction of process %s.".formatted(process));
            }
        }
        return StepMove.execute(
                "Pausing the poolers, and ending the sessions.",
                () -> handOver(operation, site, transfer));
    }

    /// Stops the writes in the old cluster, and completes the data of the new one. The handover
    /// ends with a commit in the new cluster, called the seal, which names the [LoginLock] of the
    /// old cluster. The new cluster may be opened only while that same lock is in place.
    private static void handOver(
            DurableOperation operation,
            ChangeoverSite site,
            ChangeoverSite.ChangeoverTransfer transfer)
            throws IOException, SqlFailure, InterruptedException {
        ChangeoverParty old = old(operation, site);
        ChangeoverParty target = target(operation, site);

        if (!transfer.prepare()) {
            return;
        } else if (!timelines(operation, site).equals(operation.notes().get(TIMELINES))) {
            throw new IOException("A server has been promoted.");
        } else if (old.lock() == null && !transfer.pausePoolers()) {
            return;
        }
        String lock = old.shutOut();
        try {
            old.endSessions();
            transfer.complete();
            old.awaitStandbys();
        } catch (IOException | SqlFailure failure) {
            // Nothing is sealed under this lock, so the applications need not wait for the retry.
            if (lock.equals(old.lock())) {
                old.letIn();
            }
            throw failure;
        }
        target.seal(lock);
    }

    static StepMove unlock(ChangeoverParty cluster) throws IOException, SqlFailure {
        return cluster.lock() == null
                ? StepMove.done("The cluster %s accepts applications.".formatted(cluster.name()))
                : StepMove.execute(
                        "Letting the applications log in to %s.".formatted(cluster.name()),
                        cluster::letIn);
    }

    private static StepMove open(DurableOperation operation, ChangeoverSite site)
            throws IOException, SqlFailure {
        ChangeoverParty old = old(operation, site);
        ChangeoverParty target = target(operation, site);
        if (old.settings().isReplaced()) {
            return StepMove.done("The applications use the new cluster.");
        } else if (target.seals().isEmpty()) {
            // An asynchronous standby that was promoted since the last step may lack the seal.
            return StepMove.fail("The new cluster has lost its latest commits in a failover.");
        }
        return StepMove.execute(
                "Letting the applications log in.",
                () -> {
                    target.letIn();
                    old.configure(null, target.name(), target.servers());
                });
    }

    private static StepMove finish(DurableOperation operation, ChangeoverSite site)
            throws IOException, SqlFailure {
        ChangeoverParty old = old(operation, site);
        ChangeoverParty target = target(operation, site);
        StepMove cleaning = target.endSubscriptions();
        if (!cleaning.isDone()) {
            return cleaning;
        }
        if (target.settings().target() != null) {
            return StepMove.execute(
                    "Moving the attachments.",
                    () -> {
                        old.endSessionsOnStandbys();
                        // The settings come last, because they record that the rest is complete.
                        target.transferCatalog(old.name(), target.name());
                        old.transferCatalog(old.name(), target.name());
                        site.announce(
                                "The databases of %s have moved to the cluster %s, which runs PostgreSQL %d."
                                        .formatted(
                                                old.name(), target.name(), request(operation).to()),
                                operation.actor());
                        target.configure(old.name(), null, null);
                    });
        }
        return old.endPublications();
    }
}
