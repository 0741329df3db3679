package io.tamada.features.operations;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.command.OperationDocument;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.restart.RollingRestart;
import io.tamada.features.operations.restart.RollingRestartPlanner;
import io.tamada.features.operations.runner.OperationDispatcher;
import io.tamada.features.operations.store.OperationStore;
import io.tamada.features.operations.store.StoredOperation;
import io.tamada.platform.audit.AuditCategory;
import io.tamada.platform.audit.AuditDetails;
import io.tamada.platform.audit.AuditEntry;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.rest.api.AccessAuthority;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Account;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Runs the durable operations of the cluster in this agent, and gives the REST API and other
/// features access to them.
public final class OperationsFeature implements Feature {

    private record Connected(OperationStore store, OperationDispatcher dispatcher) {}

    private interface EtcdRequest<T extends @Nullable Object> {
        T send() throws UnavailableException;
    }

    private final FeatureContext context;
    private final Map<OperationState, AtomicLong> finished =
            Map.of(
                    OperationState.SUCCEEDED, new AtomicLong(),
                    OperationState.FAILED, new AtomicLong(),
                    OperationState.CANCELLED, new AtomicLong());

    private volatile @Nullable Connected connected;
    private final Map<String, OperationKind> kinds = new HashMap<>();
    private final Set<OperationKindSource> askedSources = new HashSet<>();

    OperationsFeature(FeatureContext context) {
        this.context = context;
    }

    @Override
    public void start() {
        context.onEtcdConnected(this::connect);
    }

    private void connect(EtcdConnection etcd) {
        var keys = context.cluster().keys();
        var store = new OperationStore(etcd.kv(), keys, InstantSource.system());
        var dispatcher =
                new OperationDispatcher(
                        store,
                        name -> kinds().get(name),
                        context.settings().name().value(),
                        context.clock(),
                        context.threads(),
                        OperationDispatcher.LEASE_TTL,
                        this::recordResult);
        connected = new Connected(store, dispatcher);
        context.onKeyChange(keys.activeOperations, dispatcher::wake);
        dispatcher.wake();
    }

    private void recordResult(DurableOperation operation) {
        Objects.requireNonNull(finished.get(operation.state())).incrementAndGet();
        AccessAuthority audit = context.features().find(AccessAuthority.class);
        if (audit != null) {
            var details = new AuditDetails().add("operation", operation.id());
            details.addFields(operation.parameters());
            audit.record(
                    AuditEntry.begin(AuditCategory.CHANGE, "operation " + operation.kind())
                            .actor("agent")
                            .verifiedBy("agent")
                            .claimedName(operation.actor())
                            .source("local")
                            .details(details.text())
                            .result(operation.state().label())
                            .build());
        }
    }

    /// Refuses the account unless it may start and cancel such an operation. Only an admin learns
    /// that a kind does not exist.
    void authorize(Account account, String kindName, JsonNode parameters) {
        OperationKind kind = kinds().get(kindName);
        account.require(
                kind == null ? AccessRole.ADMIN : kind.role(parameters),
                kind == null ? "This operation" : "This operation of the kind " + kind.name());
    }

    /// Looks at the operations again when a feature that was still starting has added its kinds.
    @Override
    public void observe(Snapshot snapshot) {
        Connected now = connected;
        if (now != null && hasGainedKinds()) {
            now.dispatcher().wake();
        }
    }

    @Override
    public Duration observationInterval() {
        return UNTIL_CHANGE;
    }

    private synchronized boolean hasGainedKinds() {
        int before = kinds.size();
        return before > 0 && kinds().size() > before;
    }

    private synchronized Map<String, OperationKind> kinds() {
        var _ =
                kinds.computeIfAbsent(
                        RollingRestartPlanner.KIND, _ -> new RollingRestart(context.cluster()));
        for (OperationKindSource source : context.features().all(OperationKindSource.class)) {
            if (askedSources.add(source)) {
                source.kinds().forEach(kind -> kinds.put(kind.name(), kind));
            }
        }
        return Map.copyOf(kinds);
    }

    /// @throws ProblemException if the agent is not connected to etcd yet.
    public OperationStore store() {
        Connected now = connected;
        if (now == null) {
            throw ProblemException.unavailable("The agent is not connected to etcd yet.");
        }
        return now.store();
    }

    /// Starts an operation for another feature, and returns its ID.
    ///
    /// @param parameters a JSON object, or the record that it represents.
    /// @throws ProblemException if the operation is refused, or etcd is unreachable.
    public String submit(String kindName, Object parameters, String actor) {
        JsonNode json = ApiJson.MAPPER.valueToTree(parameters);
        return request(() -> startOperation(kindName, json, actor)).id();
    }

    /// Returns an operation for another feature, or null if there is none with this ID.
    ///
    /// @throws ProblemException if etcd is unreachable.
    public @Nullable DurableOperation find(String id) {
        StoredOperation stored = request(() -> store().find(id));
        return stored == null ? null : stored.operation();
    }

    /// Requests a cancellation for another feature, and returns the operation, which shows whether
    /// it was accepted.
    ///
    /// @throws ProblemException if etcd is unreachable.
    public @Nullable DurableOperation cancel(String id, String actor) {
        StoredOperation stored = request(() -> store().cancel(id, actor));
        return stored == null ? null : stored.operation();
    }

    /// Returns the active and the recently finished operations of one kind, the oldest first.
    ///
    /// @throws ProblemException if etcd is unreachable.
    public List<DurableOperation> listOfKind(String kind) {
        return list().stream().filter(operation -> operation.kind().equals(kind)).toList();
    }

    /// Returns the active and the recently finished operations, the oldest first.
    ///
    /// @throws ProblemException if etcd is unreachable.
    public List<DurableOperation> list() {
        return request(store()::list).stream().map(StoredOperation::operation).toList();
    }

    /// Returns the active operations whose claims meet the condition.
    ///
    /// @throws ProblemException if etcd is unreachable.
    public List<DurableOperation> active(Predicate<ResourceClaims> condition) {
        return request(store()::active).stream()
                .filter(it -> condition.test(it.claims()))
                .map(StoredOperation::operation)
                .toList();
    }

    /// Returns the ID of the active operation that is replacing the resource, or null if none is.
    ///
    /// @throws ProblemException if etcd is unreachable.
    public @Nullable String operationReplacing(ClusterResource resource) {
        return active(claims -> claims.replaces().contains(resource)).stream()
                .map(DurableOperation::id)
                .findFirst()
                .orElse(null);
    }

    /// Refuses an operation as its start would, before a plan is made that takes long.
    ///
    /// @throws ProblemException if an active operation conflicts with it, or etcd is unreachable.
    public void requireNoConflict(ResourceClaims claims) {
        OperationStore.StartResult.Conflict conflict = request(() -> store().conflict(claims));
        if (conflict != null) {
            throw new ProblemException(409, "operation_conflict", conflict.message());
        }
    }

    /// Returns the warning that an active operation conflicts with these claims, or null. It is
    /// also null while etcd is unreachable, because a real run reports that.
    public @Nullable String dryRunWarning(ResourceClaims claims) {
        try {
            return store().dryRunWarning(claims);
        } catch (UnavailableException _) {
            return null;
        }
    }

    private static <T extends @Nullable Object> T request(EtcdRequest<T> request) {
        try {
            return request.send();
        } catch (UnavailableException failure) {
            throw ProblemException.unavailable(failure.getMessage());
        }
    }

    /// Plans an operation and stores it. Any agent may then run it.
    ///
    /// @throws ProblemException if the operation is refused.
    public OperationDocument startOperation(String kindName, JsonNode parameters, String actor)
            throws UnavailableException {
        OperationStore store = store();
        OperationKind kind = kinds().get(kindName);
        if (kind == null) {
            throw ProblemException.invalidRequest(
                    "kind: expected one of " + String.join(", ", new TreeSet<>(kinds().keySet())));
        }
        if (!parameters.isObject()) {
            throw ProblemException.invalidRequest("parameters: expected a JSON object");
        }
        ClusterView view = context.cluster().view();
        PlanResult.Planned plan =
                switch (kind.plan(parameters, view)) {
                    case PlanResult.Planned planned -> planned;
                    case PlanResult.InvalidParameters(String message) ->
                            throw ProblemException.invalidRequest(message);
                    case PlanResult.NotPossible(String message) ->
                            throw new ProblemException(
                                    409, "operation_not_possible", store.explain(message));
                    case PlanResult.NothingToDo(String message) ->
                            throw new ProblemException(409, "nothing_to_do", message);
                };
        DurableOperation operation =
                DurableOperation.planned(
                        OperationStore.newId(),
                        kindName,
                        actor,
                        parameters,
                        plan.steps(),
                        Instant.now());
        return switch (store.start(operation, plan.claims())) {
            case OperationStore.StartResult.Created() ->
                    OperationDocument.of(operation, null, plan.warnings());
            case OperationStore.StartResult.Forbidden(String message) ->
                    throw new ProblemException(409, "operation_not_possible", message);
            case OperationStore.StartResult.Conflict(String message, _) ->
                    throw new ProblemException(409, "operation_conflict", message);
            case OperationStore.StartResult.TooLarge(String message) ->
                    throw new ProblemException(413, "request_too_large", message);
        };
    }

    @Override
    public @Nullable DependencyStatus status() {
        Snapshot snapshot = context.snapshot();
        ClusterView view = snapshot == null ? null : snapshot.view();
        return view == null ? null : DependencyStatus.of(view);
    }

    @Override
    public void bindMetrics(MeterRegistry registry) {
        Gauge.builder(
                        "tamada.durable.operations.active",
                        () -> measure(OperationDispatcher::activeCount))
                .description("Number of durable operations that are active in the cluster.")
                .register(registry);
        Gauge.builder(
                        "tamada.durable.operations.stuck",
                        () -> measure(OperationDispatcher::stuckCount))
                .description(
                        "Number of operations run by this agent whose current step keeps failing.")
                .register(registry);
        finished.forEach((state, count) ->
                FunctionCounter.builder(
                                "tamada.durable.operations.finished", count, AtomicLong::get)
                        .description(
                                "Number of durable operations that this agent has finished, by final state.")
                        .tag("state", state.label())
                        .register(registry));
    }

    private Number measure(Function<OperationDispatcher, Number> value) {
        Connected now = connected;
        return now == null ? 0 : value.apply(now.dispatcher());
    }

    @Override
    public void close(CloseReason reason) throws InterruptedException {
        Connected now = connected;
        if (now != null) {
            now.dispatcher().close();
        }
    }
}
