package io.tamada.features.operations.command;

import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.OperatorIdentity;
import io.tamada.command.RemoteCluster;
import io.tamada.command.StoreConnection;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.dcs.ClusterKeys;
import io.tamada.features.operations.model.Admission;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.restart.RollingRestartOptions;
import io.tamada.features.operations.restart.RollingRestartPlanner;
import io.tamada.features.operations.runner.OperationDispatcher;
import io.tamada.features.operations.store.OperationStore;
import io.tamada.features.operations.store.OperationStoreException;
import io.tamada.features.operations.store.StoredOperation;
import io.tamada.platform.runtime.Deadline;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Problem;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Starts and follows durable operations for a command.
///
/// On a node, the client talks to etcd and to no agent. It therefore survives the death of any
/// agent, and works in a cluster whose REST API has no authentication. With a token, it starts and
/// cancels operations through the REST API, which checks the role and makes its own plan.
public final class OperationClient implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration CLAIM_TIMEOUT = OperationDispatcher.LEASE_TTL.multipliedBy(2);

    /// The first request of a command includes a TLS handshake in a JVM that has just started.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration ETCD_OUTAGE_TIMEOUT = Duration.ofMinutes(2);
    private static final int MAX_QUOTED_LENGTH = 80;
    private static final int START_RETRIES = 4;

    /// A request to the store.
    interface StoreRequest<T extends @Nullable Object> {
        T send(OperationStore store) throws OperationStoreException;
    }

    /// Plans an operation for the state that the cluster has now.
    public interface Planner {
        PlanResult plan() throws CommandException;
    }

    private final DcsSettings settings;
    private final StoreConnection etcd;
    private final OperationStore store;
    private final Consumer<String> out;

    /// @param cluster null for the cluster in the configuration file.
    /// @param out receives the progress, in whole lines.
    public OperationClient(DcsSettings settings, @Nullable String cluster, Consumer<String> out)
            throws CommandException {
        var keys = new ClusterKeys(settings.namespace(), DcsOptions.scope(cluster, settings));
        this.settings = settings;
        this.etcd = StoreConnection.open(settings);
        this.store = new OperationStore(etcd.kv(), keys, InstantSource.system(), REQUEST_TIMEOUT);
        this.out = out;
    }

    /// Prints the steps and warnings of a plan, and returns it. Returns null after it has printed
    /// that there is nothing to do.
    ///
    /// @throws CommandException if the request was refused.
    public PlanResult.@Nullable Planned present(PlanResult result) throws CommandException {
        return present(explained(result), out);
    }

    private PlanResult explained(PlanResult result) throws CommandException {
        return result instanceof PlanResult.NotPossible(String message)
                ? new PlanResult.NotPossible(request(operations -> operations.explain(message)))
                : result;
    }

    /// Returns the plan of a dry run, with a warning if an active operation would refuse it.
    PlanResult preview(PlanResult result) throws CommandException {
        if (!(result instanceof PlanResult.Planned(var steps, var claims, var warnings))) {
            return explained(result);
        }
        String conflict = request(operations -> operations.dryRunWarning(claims));
        if (conflict == null) {
            return result;
        }
        List<String> all = new ArrayList<>(warnings);
        all.add(conflict);
        return new PlanResult.Planned(steps, claims, all);
    }

    static PlanResult.@Nullable Planned present(PlanResult result, Consumer<String> out)
            throws CommandException {
        return switch (result) {
            case PlanResult.Planned planned -> {
                out.accept(OperationText.plan(planned));
                yield planned;
            }
            case PlanResult.InvalidParameters(String message) ->
                    throw CommandException.usage(message);
            case PlanResult.NotPossible(String message) -> throw new CommandException(1, message);
            case PlanResult.NothingToDo(String message) -> {
                out.accept(message + "\n");
                yield null;
            }
        };
    }

    /// Starts the operation and, unless `--no-wait` was given, shows its progress until it
    /// finishes. If there is nothing to do, it only prints that.
    ///
    /// @param parameters a JSON object, or the record that it represents.
    /// @return the ID of the operation; null if there was nothing to do.
    /// @throws CommandException if the operation is refused, or does not succeed.
    public @Nullable String run(
            String kind, Object parameters, PlanResult plan, NoWaitOption noWait)
            throws CommandException {
        return run(kind, parameters, plan, () -> plan, noWait, /* queues= */ noWait.waits());
    }

    /// Runs an operation that routine work can delay. That can take hours, during which the primary
    /// may change or the region may be demoted, so the operation is planned again when it starts.
    ///
    /// @param plan the plan that the operator has seen.
    /// @param queues whether to wait for routine work that is in the way, also with `--no-wait`.
    public @Nullable String run(
            String kind,
            Object parameters,
            PlanResult plan,
            Planner planner,
            NoWaitOption noWait,
            boolean queues)
            throws CommandException {
        if (!(plan instanceof PlanResult.Planned planned)) {
            var _ = present(plan);
            return null;
        }
        String id = begin(kind, ApiJson.MAPPER.valueToTree(parameters), planned, planner, queues);
        out.accept("Started operation %s (%s).\n".formatted(id, kind));
        if (noWait.waits()) {
            out.accept(
                    "It continues if you interrupt this command. To stop it, run: tamada operation cancel %s\n"
                            .formatted(id));
            await(id);
        }
        return id;
    }

    /// Runs an operation without showing its progress, and returns the notes that it has made.
    ///
    /// @throws CommandException if the operation is refused, or does not succeed.
    public Map<String, String> runQuietly(String kind, Object parameters, PlanResult plan)
            throws CommandException {
        PlanResult.Planned planned = Objects.requireNonNull(present(explained(plan), _ -> {}));
        String id =
                begin(
                        kind,
                        ApiJson.MAPPER.valueToTree(parameters),
                        planned,
                        () -> planned,
                        /* queues= */ true);
        StoredOperation finished = poll(id, null, stored -> !stored.isActive());
        if (finished.operation().state() != OperationState.SUCCEEDED) {
            requireState(finished, OperationState.SUCCEEDED);
        }
        return finished.operation().notes();
    }

    public OperationDocument document(String id) throws CommandException {
        return OperationDocument.of(find(id));
    }

    /// Shows the progress of an operation until it finishes.
    ///
    /// @throws CommandException if the operation does not succeed.
    public void await(String id) throws CommandException {
        requireState(follow(id, null), OperationState.SUCCEEDED);
    }

    /// Returns why an active operation keeps one with these claims from starting, or null.
    public @Nullable String conflict(ResourceClaims claims) throws CommandException {
        OperationStore.StartResult.Conflict conflict =
                request(operations -> operations.conflict(claims));
        return conflict == null ? null : conflict.message();
    }

    /// Whether these claims conflict with an active operation that is not routine work. Waiting
    /// for routine work would then only delay the refusal.
    public boolean hasLastingConflict(ResourceClaims claims) throws CommandException {
        return request(operations -> operations.dryRunWarning(claims)) != null;
    }

    /// Waits for the routine work that conflicts with these claims, whatever its result. One
    /// scheduled operation often follows another, so a later [#run] should queue too. The method
    /// returns at once if another operation would refuse the claims anyway.
    public void awaitRoutineWork(ResourceClaims claims) throws CommandException {
        if (!hasLastingConflict(claims)) {
            awaitRoutineWork(claims, true, _ -> false);
        }
    }

    /// Waits for the routine work that conflicts with these claims, but cancels an operation as
    /// soon as it is failing.
    ///
    /// @param waits whether to wait for an operation that is not failing.
    public void awaitRoutineWork(
            ResourceClaims claims, boolean waits, Predicate<DurableOperation> isFailing)
            throws CommandException {
        for (StoredOperation other : request(OperationStore::active)) {
            String kind = other.operation().kind();
            if (!other.claims().isRoutine()
                    || Admission.contested(claims, other.claims()) == null
                    || (!waits && !isFailing.test(other.operation()))) {
                continue;
            }
            out.accept(
                    "Waiting for operation %s (%s). To end it now, run: tamada operation cancel %1$s\n"
                            .formatted(other.id(), kind));
            if (poll(other.id(), null, it -> !it.isActive() || isFailing.test(it.operation()))
                    .isActive()) {
                out.accept(
                        "Cancelling operation %s, because it is failing.\n".formatted(other.id()));
                var _ = cancel(other.id());
                var _ = poll(other.id(), null, stored -> !stored.isActive());
            }
        }
    }

    /// Plans a rolling restart of the named members.
    public static PlanResult planRestart(List<String> members, ClusterView cluster) {
        return RollingRestartPlanner.plan(restartOf(members), cluster);
    }

    /// Runs a rolling restart of the named members, and waits for it.
    public void restartMembers(List<String> members, ClusterView cluster) throws CommandException {
        PlanResult.Planned plan = present(planRestart(members, cluster));
        if (plan != null) {
            run(RollingRestartPlanner.KIND, restartOf(members), plan, new NoWaitOption());
        }
    }

    private static JsonNode restartOf(List<String> members) {
        return new RollingRestartOptions(members, false, null, null, null, false, false).toJson();
    }

    /// Runs a rolling restart of the members that have a pending restart, and waits for it.
    public void restartPendingMembers(ClusterView cluster) throws CommandException {
        JsonNode parameters =
                new RollingRestartOptions(List.of(), true, null, null, null, false, false).toJson();
        PlanResult.Planned plan = present(RollingRestartPlanner.plan(parameters, cluster));
        if (plan != null) {
            run(RollingRestartPlanner.KIND, parameters, plan, new NoWaitOption());
        }
    }

    /// @param queues whether to wait for routine work that is in the way.
    private String begin(
            String kind,
            JsonNode parameters,
            PlanResult.Planned shown,
            Planner planner,
            boolean queues)
            throws CommandException {
        int retries = queues ? START_RETRIES : 0;
        if (settings.isRemote()) {
            return beginThroughApi(kind, parameters, shown, planner, retries);
        }
        String id = OperationStore.newId();
        DurableOperation operation;
        OperationStore.StartResult result;
        for (int retry = 0; ; retry++) {
            PlanResult.Planned plan = planAgain(shown, planner);
            operation =
                    DurableOperation.planned(
                            id,
                            kind,
                            OperatorIdentity.name(),
                            parameters,
                            plan.steps(),
                            Instant.now());
            result = start(operation, plan);
            boolean mustWait =
                    result instanceof OperationStore.StartResult.Conflict conflict
                            && conflict.withRoutineWork();
            if (!mustWait || retry == retries) {
                break;
            }
            awaitRoutineWork(plan.claims(), true, _ -> false);
        }
        switch (result) {
            case OperationStore.StartResult.Created() -> awaitRunner(operation);
            case OperationStore.StartResult.Conflict(String message, _) ->
                    throw new CommandException(1, message);
            case OperationStore.StartResult.Forbidden(String message) ->
                    throw new CommandException(1, message);
            case OperationStore.StartResult.TooLarge(String message) ->
                    throw CommandException.usage(message);
        }
        return id;
    }

    /// The steps may differ from those that were shown. A new warning needs a new confirmation.
    private static PlanResult.Planned planAgain(PlanResult.Planned shown, Planner planner)
            throws CommandException {
        PlanResult.Planned plan = present(planner.plan(), _ -> {});
        if (plan == null || !shown.warnings().containsAll(plan.warnings())) {
            throw new CommandException(
                    1,
                    "The cluster has changed since the operation was planned, so the operation was not started. Run the command again to see the new plan.");
        }
        return plan;
    }

    private String beginThroughApi(
            String kind,
            JsonNode parameters,
            PlanResult.Planned shown,
            Planner planner,
            int retries)
            throws CommandException {
        var request = Map.of("kind", kind, "parameters", parameters);
        for (int retry = 0; ; retry++) {
            ResourceClaims claims = planAgain(shown, planner).claims();
            ApiResult<OperationDocument> result =
                    RemoteCluster.attempt(
                            settings,
                            "POST",
                            OperationDocument.PATH,
                            request,
                            OperationDocument.class);
            boolean isConflict =
                    result instanceof ApiResult.Rejected<?>(Problem problem)
                            && problem.code().equals("operation_conflict");
            if (!isConflict || retry == retries || hasLastingConflict(claims)) {
                return RemoteCluster.valueOf(result).id();
            }
            awaitRoutineWork(claims, true, _ -> false);
        }
    }

    /// Requests the cancellation, and returns the operation, which shows whether it was accepted.
    StoredOperation cancel(String id) throws CommandException {
        if (!settings.isRemote()) {
            return existing(
                    id, repeat(operations -> operations.cancel(id, OperatorIdentity.name())));
        }
        String path = "%s/%s/cancel".formatted(OperationDocument.PATH, find(id).id());
        var _ = RemoteCluster.send(settings, "POST", path, Map.of(), OperationDocument.class);
        return find(id);
    }

    private OperationStore.StartResult start(DurableOperation operation, PlanResult.Planned plan)
            throws CommandException {
        try {
            return store.start(operation, plan.claims());
        } catch (OperationStoreException failure) {
            throw failure.isRejected()
                    ? new CommandException(1, String.valueOf(failure.getMessage()))
                    : CommandException.ofStore(
                            "%s. Operation %s may have started; see tamada operation list."
                                    .formatted(failure.getMessage(), operation.id()));
        }
    }

    /// An operation that no agent takes is withdrawn. Otherwise it would begin unexpectedly when
    /// the first agent is upgraded or started.
    private void awaitRunner(DurableOperation planned) throws CommandException {
        Predicate<StoredOperation> taken =
                stored ->
                        stored.runner() != null
                                || !stored.operation().steps().equals(planned.steps())
                                || !stored.isActive();
        if (!taken.test(poll(planned.id(), CLAIM_TIMEOUT, taken))) {
            var _ = request(operations -> operations.cancel(planned.id(), planned.actor()));
            throw new CommandException(
                    1,
                    "No agent has taken over operation %s within %d s, so it was cancelled. At least one member must run a release of Tamada that supports %s, with access to its etcd keys."
                            .formatted(planned.id(), CLAIM_TIMEOUT.toSeconds(), planned.kind()));
        }
    }

    /// Shows the progress until the operation has finished or the timeout has expired.
    ///
    /// @param timeout null to wait without a limit.
    StoredOperation follow(String id, @Nullable Duration timeout) throws CommandException {
        ProgressPrinter progress = new ProgressPrinter(out);
        return poll(
                id,
                timeout,
                stored -> {
                    progress.print(stored);
                    return !stored.isActive();
                });
    }

    /// Prints the result if the operation has ended in this state, and fails otherwise.
    void requireState(StoredOperation stored, OperationState expected) throws CommandException {
        DurableOperation operation = stored.operation();
        if (stored.isActive()) {
            throw new CommandException(
                    1,
                    "Operation %s has not finished within the timeout, and continues."
                            .formatted(stored.id()));
        }
        String result =
                switch (operation.state()) {
                    case SUCCEEDED -> "has succeeded";
                    case FAILED -> "has failed";
                    case CANCELLED -> "was cancelled";
                    default -> "has ended in a state that this release of Tamada does not know";
                };
        String message =
                "Operation %s %s. %s".formatted(stored.id(), result, operation.result()).strip();
        if (operation.state() != expected) {
            throw new CommandException(1, message);
        }
        out.accept(message + "\n");
    }

    /// Reads the operation until the condition holds or the timeout has expired. An outage of etcd,
    /// such as an election after the loss of a node, does not end the wait at once.
    private StoredOperation poll(
            String id, @Nullable Duration timeout, Predicate<StoredOperation> until)
            throws CommandException {
        Deadline deadline = timeout == null ? null : Deadline.after(timeout);
        Deadline outageEnd = Deadline.after(ETCD_OUTAGE_TIMEOUT);
        StoredOperation stored = null;
        while (true) {
            try {
                stored = existing(id, store.find(id));
                outageEnd = Deadline.after(ETCD_OUTAGE_TIMEOUT);
                if (until.test(stored)) {
                    return stored;
                }
            } catch (OperationStoreException failure) {
                if (failure.isRejected()
                        || outageEnd.hasPassed()
                        || (stored == null && hasPassed(deadline))) {
                    throw CommandException.ofStore(
                            "%s. The operation may still be active; follow it with tamada operation wait %s"
                                    .formatted(failure.getMessage(), id));
                }
            }
            if (stored != null && hasPassed(deadline)) {
                return stored;
            }
            try {
                Thread.sleep(POLL_INTERVAL);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new CommandException(
                        1, "The command was interrupted. Operation %s continues.".formatted(id));
            }
        }
    }

    private static boolean hasPassed(@Nullable Deadline deadline) {
        return deadline != null && deadline.hasPassed();
    }

    StoredOperation find(String id) throws CommandException {
        return existing(id, request(operations -> operations.find(id)));
    }

    static StoredOperation existing(String id, @Nullable StoredOperation stored)
            throws CommandException {
        if (stored == null) {
            throw CommandException.usage(
                    "ID: found '%s', expected an ID that tamada operation list shows"
                            .formatted(
                                    id.length() <= MAX_QUOTED_LENGTH
                                            ? id
                                            : id.substring(0, MAX_QUOTED_LENGTH) + "..."));
        }
        return stored;
    }

    <T extends @Nullable Object> T request(StoreRequest<T> request) throws CommandException {
        try {
            return request.send(store);
        } catch (OperationStoreException failure) {
            String message = String.valueOf(failure.getMessage());
            throw failure.isRejected()
                    ? new CommandException(1, message)
                    : CommandException.ofStore(message);
        }
    }

    /// Like [#request], for a write that can safely be sent again. The result of a write is unknown
    /// after one slow response, which is likely just after the loss of a machine.
    <T extends @Nullable Object> T repeat(StoreRequest<T> request) throws CommandException {
        try {
            return request.send(store);
        } catch (OperationStoreException _) {
            return request(request);
        }
    }

    @Override
    public void close() {
        etcd.close();
    }
}
