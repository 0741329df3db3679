package io.tamada.features.operations;

import io.tamada.features.api.FakeCluster;
import io.tamada.features.operations.model.Admission;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.store.OperationStore;
import io.tamada.features.operations.store.OperationStoreException;
import io.tamada.features.operations.store.RunnerClaim;
import io.tamada.features.operations.store.StoredOperation;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The operations that are stored in the etcd of a [ModelCluster]. The real [OperationStore] admits
/// them, and each makes one move whenever time passes.
public final class ModelOperations {

    /// The response to a request.
    public sealed interface Submission {
        record Started(ModelRun<?> run) implements Submission {}

        /// An active operation is in the way.
        record Conflict(String message) implements Submission {}

        /// The state of the cluster does not allow the operation.
        record NotPossible(String message) implements Submission {}
    }

    private interface StoreCall<T> {
        T call() throws OperationStoreException, InterruptedException;
    }

    private static final class StoredRun {
        private final ModelRun<?> run;
        private final RunnerClaim claim;
        private StoredOperation stored;

        StoredRun(ModelRun<?> run, RunnerClaim claim, StoredOperation stored) {
            this.run = run;
            this.claim = claim;
            this.stored = stored;
        }
    }

    /// This operation makes no move, as if its present step took very long.
    public @Nullable ModelRun<?> suspended;

    private final ModelCluster cluster;
    private final OperationStore store;
    private final List<StoredRun> runs = new ArrayList<>();
    private final Map<String, Function<JsonNode, ModelRequest<?>>> offered = new HashMap<>();

    ModelOperations(ModelCluster cluster) {
        this.cluster = cluster;
        store =
                new OperationStore(
                        cluster.etcd, FakeCluster.KEYS, InstantSource.fixed(Instant.EPOCH));
    }

    /// Plans an operation and stores it, as `POST /v1/operations` does.
    ///
    /// @param claims changes the claims of the plan, for a test that plants a mistake.
    public Submission submit(ModelRequest<?> request, UnaryOperator<ResourceClaims> claims) {
        return switch (request.plan()) {
            case PlanResult.Planned plan ->
                    unchecked(() ->
                            admit(
                                    request.start("op" + (runs.size() + 1), plan),
                                    claims.apply(plan.claims())));
            case PlanResult.NotPossible(String message) -> new Submission.NotPossible(message);
            case PlanResult.NothingToDo(String message) -> new Submission.NotPossible(message);
            case PlanResult.InvalidParameters(String message) -> throw new AssertionError(message);
        };
    }

    private Submission admit(ModelRun<?> run, ResourceClaims claims)
            throws OperationStoreException {
        return switch (store.start(run.operation(), claims)) {
            case OperationStore.StartResult.Created() -> {
                StoredOperation stored = Objects.requireNonNull(store.find(run.operation().id()));
                RunnerClaim claim = store.claim(stored, "model", Duration.ofSeconds(10));
                runs.add(new StoredRun(run, Objects.requireNonNull(claim), stored));
                yield new Submission.Started(run);
            }
            case OperationStore.StartResult.Conflict(String message, _) ->
                    new Submission.Conflict(message);
            case OperationStore.StartResult.Forbidden(String message) ->
                    new Submission.NotPossible(message);
            case OperationStore.StartResult.TooLarge(String message) ->
                    throw new AssertionError(message);
        };
    }

    /// Lets the steps of other features start this kind.
    public void offer(String kind, Function<JsonNode, ModelRequest<?>> requests) {
        offered.put(kind, requests);
    }

    /// Starts an offered kind for a step of another operation.
    ///
    /// @throws ProblemException if the operation is refused.
    public void submit(String kind, JsonNode parameters) {
        ModelRequest<?> request = Objects.requireNonNull(offered.get(kind), kind).apply(parameters);
        // The record is stored in one transaction, so the runner cannot die in the middle.
        Runnable crashPoint = cluster.onCrashPoint(() -> {});
        Submission result = submit(request, claims -> claims);
        cluster.onCrashPoint(crashPoint);
        switch (result) {
            case Submission.Started _ -> {}
            case Submission.Conflict(String message) ->
                    throw new ProblemException(409, "operation_conflict", message);
            case Submission.NotPossible(String message) ->
                    throw new ProblemException(409, "operation_not_possible", message);
        }
    }

    /// Returns the active and the finished operations, the oldest first.
    public List<DurableOperation> list() {
        return runs.stream().map(it -> it.run.operation()).toList();
    }

    /// Returns the active operations whose claims in etcd meet the condition.
    public List<ModelRun<?>> active(Predicate<ResourceClaims> condition) {
        return runs.stream()
                .filter(it -> it.stored.isActive() && condition.test(it.stored.claims()))
                .<ModelRun<?>>map(it -> it.run)
                .toList();
    }

    /// Returns why an active operation conflicts with these claims, or null.
    public @Nullable String conflict(ResourceClaims claims) {
        return runs.stream()
                .filter(it -> it.stored.isActive())
                .flatMap(it ->
                        Stream.ofNullable(
                                Admission.conflict(claims, it.run.operation(), it.stored.claims())))
                .findFirst()
                .orElse(null);
    }

    void killRunnersOn(ModelMember member) {
        runs.forEach(it -> it.run.killRunnerOn(member));
    }

    void advance() {
        for (StoredRun entry : List.copyOf(runs)) {
            if (entry.stored.isActive() && !entry.run.equals(suspended)) {
                entry.stored = unchecked(() -> move(entry));
            }
        }
    }

    /// Encoding a record is slow, so it is stored only when admission could notice the change.
    private StoredOperation move(StoredRun entry)
            throws OperationStoreException, InterruptedException {
        if (!entry.run.operation().state().isFinished()) {
            entry.run.act();
        }
        DurableOperation before = entry.stored.operation();
        DurableOperation after = entry.run.operation();
        return before.state() == after.state()
                        && before.isPastPointOfNoReturn() == after.isPastPointOfNoReturn()
                ? entry.stored
                : Objects.requireNonNull(store.save(entry.claim, entry.stored, after));
    }

    private static <T> T unchecked(StoreCall<T> call) {
        try {
            return call.call();
        } catch (OperationStoreException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }
}
