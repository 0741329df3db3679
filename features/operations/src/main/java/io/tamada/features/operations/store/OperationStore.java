package io.tamada.features.operations.store;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import io.tamada.dcs.kv.EtcdKv.TxnResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import io.tamada.features.operations.model.Admission;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationTransitions;
import io.tamada.features.operations.model.ResourceClaims;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps the durable operations of one cluster in etcd. It has no state of its own.
///
/// | key | value | exists |
/// |---|---|---|
/// | `SCOPE.tamada-operations/ID` | the record | until the history is trimmed |
/// | `SCOPE/tamada/operations/locks/NAME` | the ID of the holder | while the operation is active |
/// | `SCOPE/tamada/operations/runners/ID` | the member's name | while the runner's lease lasts |
public final class OperationStore {

    /// The number of finished operations that are kept when another one starts.
    static final int HISTORY_SIZE = 50;

    /// All records are read in one response, which has to stay below the client's limit.
    static final int MAX_PLAN_BYTES = 32 * 1024;

    /// Together with the locks, this stays below etcd's limit of 128 requests in a transaction.
    private static final int MAX_TRIMMED = 32;

    private static final int WRITE_ATTEMPTS = 5;
    private static final Duration AGENT_TIMEOUT = Duration.ofSeconds(3);

    /// The result of [#start].
    public sealed interface StartResult {
        record Created() implements StartResult {}

        /// @param withRoutineWork whether only routine operations are in the way.
        record Conflict(String message, boolean withRoutineWork) implements StartResult {}

        /// The state of the cluster forbids the operation, whatever else is active.
        record Forbidden(String message) implements StartResult {}

        record TooLarge(String message) implements StartResult {}
    }

    private final EtcdKv kv;
    private final Duration timeout;
    private final InstantSource wallClock;
    private final ClusterKeys keys;
    private final String locks;
    private final String runners;

    public OperationStore(EtcdKv kv, ClusterKeys keys, InstantSource wallClock) {
        this(kv, keys, wallClock, AGENT_TIMEOUT);
    }

    /// @param timeout limits each request to etcd.
    public OperationStore(EtcdKv kv, ClusterKeys keys, InstantSource wallClock, Duration timeout) {
        this.timeout = timeout;
        this.kv = kv;
        this.wallClock = wallClock;
        this.keys = keys;
        this.locks = keys.activeOperations.text() + "locks/";
        this.runners = keys.activeOperations.text() + "runners/";
    }

    /// Returns a random ID for a new operation.
    public static String newId() {
        return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    }

    /// Returns all operations, the oldest first.
    public List<StoredOperation> list() throws OperationStoreException {
        return read(new KeyRange.Prefix(keys.operationRecords));
    }

    public @Nullable StoredOperation find(String id) throws OperationStoreException {
        List<StoredOperation> found = read(new KeyRange.Key(recordKey(id)));
        return found.isEmpty() ? null : found.getFirst();
    }

    /// Returns the operations that hold a lock. If there is none, this is one read of an empty
    /// range below the cluster's prefix.
    public List<StoredOperation> active() throws OperationStoreException {
        Set<String> ids = new TreeSet<>();
        for (KeyValue lock :
                answer(kv.range(new KeyRange.Prefix(Bytes.utf8(locks)), timeout)).kvs()) {
            ids.add(lock.value().text());
        }
        List<StoredOperation> active = new ArrayList<>();
        for (String id : ids) {
            StoredOperation stored = find(id);
            if (stored != null && stored.isActive()) {
                active.add(stored);
            }
        }
        return active;
    }

    /// Applies [Admission]. One transaction then stores the record and the claims, and trims the
    /// history.
    public StartResult start(DurableOperation operation, ResourceClaims claims)
            throws OperationStoreException {
        Bytes record = Bytes.utf8(OperationCodec.encode(operation));
        if (record.length() > MAX_PLAN_BYTES) {
            return new StartResult.TooLarge(
                    "The plan of the operation has %d bytes, and the limit is %d."
                            .formatted(record.length(), MAX_PLAN_BYTES));
        }
        for (int attempt = 1; ; attempt++) {
            try {
                StartResult result = tryStart(operation, record, claims);
                if (result != null) {
                    return result;
                }
                if (attempt == WRITE_ATTEMPTS) {
                    return new StartResult.Conflict(
                            "Another operation is starting at the same time.", false);
                }
            } catch (OperationStoreException failure) {
                // The next attempt finds the record if only the response was lost.
                if (failure.isRejected() || attempt == WRITE_ATTEMPTS) {
                    throw failure;
                }
            }
        }
    }

    /// Returns null if a key has changed between the read and the write.
    private @Nullable StartResult tryStart(
            DurableOperation operation, Bytes record, ResourceClaims claims)
            throws OperationStoreException {
        StoreContents contents = contents(new KeyRange.Prefix(keys.operationRecords));
        List<StoredOperation> existing = contents.operations();
        if (existing.stream()
                .map(StoredOperation::operation)
                .anyMatch(it ->
                        it.id().equals(operation.id())
                                && it.startedAt().equals(operation.startedAt()))) {
            return new StartResult.Created();
        }
        StartResult refusal = refusal(operation, claims, existing);
        if (refusal != null) {
            return refusal;
        }
        Set<String> lockNames = ClaimKeys.encode(operation, claims);
        List<Compare> conditions = new ArrayList<>();
        List<Op> writes = new ArrayList<>();
        // Claims that share no lock can conflict too, so every start excludes a simultaneous one.
        conditions.add(new Compare.NoneCreatedAfter(Bytes.utf8(locks), contents.revision()));
        conditions.add(new Compare.CreateRevisionIs(recordKey(operation.id()), 0));
        writes.add(new Op.Put(recordKey(operation.id()), record, 0));
        for (String name : lockNames) {
            conditions.add(lockIsFree(name));
            writes.add(new Op.Put(Bytes.utf8(locks + name), Bytes.utf8(operation.id()), 0));
        }
        List<StoredOperation> history =
                existing.stream().filter(other -> !other.isActive()).toList();
        history.stream()
                .limit(Math.clamp(history.size() - HISTORY_SIZE, 0, MAX_TRIMMED))
                .forEach(old -> writes.add(new Op.Delete(recordKey(old.id()))));
        return commit(conditions, writes).succeeded() ? new StartResult.Created() : null;
    }

    private @Nullable StartResult refusal(
            DurableOperation operation, ResourceClaims claims, List<StoredOperation> existing)
            throws OperationStoreException {
        String obstacle =
                Admission.canHaveObstacle(claims)
                        ? Admission.obstacle(
                                claims,
                                view(),
                                "The cluster cannot run the operation " + operation.kind())
                        : null;
        return obstacle == null ? conflict(claims, existing) : new StartResult.Forbidden(obstacle);
    }

    /// Returns the conflict that [#start] would now report for these claims, or null.
    public StartResult.@Nullable Conflict conflict(ResourceClaims claims)
            throws OperationStoreException {
        return conflict(claims, active());
    }

    /// Returns the warning of a dry run with these claims, or null if a real run would start or
    /// wait for routine work.
    public @Nullable String dryRunWarning(ResourceClaims claims) throws OperationStoreException {
        StartResult.Conflict conflict = conflict(claims);
        return conflict == null || conflict.withRoutineWork()
                ? null
                : "A real run would be refused now. " + conflict.message();
    }

    /// Puts an active operation that may have caused the refusal of a plan before its reason.
    public String explain(String refusal) throws OperationStoreException {
        for (StoredOperation other : active()) {
            String cause = Admission.disturbance(other.operation(), other.claims());
            if (cause != null) {
                return cause + " At present: " + refusal;
            }
        }
        return refusal;
    }

    /// Waiting does not help if one of the operations is not routine work, so that one is named.
    private static StartResult.@Nullable Conflict conflict(
            ResourceClaims claims, List<StoredOperation> others) {
        StartResult.Conflict withRoutineWork = null;
        for (StoredOperation other : others) {
            ResourceClaims held = other.claims();
            String message = Admission.conflict(claims, other.operation(), held);
            if (message != null && !held.isRoutine()) {
                return new StartResult.Conflict(message, false);
            } else if (message != null && withRoutineWork == null) {
                withRoutineWork = new StartResult.Conflict(message, true);
            }
        }
        return withRoutineWork;
    }

    private ClusterView view() throws OperationStoreException {
        return switch (new PatroniControlStore(kv, keys).read(timeout)) {
            case ControlStore.ClusterReadResult.Seen(ClusterView view, _) -> view;
            case ControlStore.ClusterReadResult.Unreachable(String reason) ->
                    throw new OperationStoreException(reason, false);
        };
    }

    /// A lock whose record was deleted by hand can never be released, so it counts as free.
    private Compare lockIsFree(String name) throws OperationStoreException {
        Bytes key = Bytes.utf8(locks + name);
        for (KeyValue lock : answer(kv.range(new KeyRange.Key(key), timeout)).kvs()) {
            if (find(lock.value().text()) == null) {
                return new Compare.ModRevisionIs(key, lock.modRevision());
            }
        }
        return new Compare.CreateRevisionIs(key, 0);
    }

    /// Makes this member the runner. Returns null if the operation has changed or has a runner.
    public @Nullable RunnerClaim claim(StoredOperation seen, String member, Duration ttl)
            throws OperationStoreException {
        long lease = answer(kv.leaseGrant(ttl.toSeconds(), timeout)).leaseId();
        TxnResult result =
                commit(
                        List.of(
                                unchanged(seen),
                                new Compare.CreateRevisionIs(runnerKey(seen.id()), 0)),
                        List.of(new Op.Put(runnerKey(seen.id()), Bytes.utf8(member), lease)));
        return result.succeeded()
                ? new RunnerClaim(seen.id(), lease, result.header().revision())
                : null;
    }

    /// Renews the lease. Returns false if it has expired.
    public boolean renew(RunnerClaim claim) throws OperationStoreException {
        return answer(kv.leaseKeepAliveOnce(claim.leaseId(), timeout)).ttlSeconds() > 0;
    }

    /// Gives the claim up, so that another agent need not wait for the lease to expire.
    public void release(RunnerClaim claim) throws OperationStoreException {
        commit(List.of(held(claim)), List.of(new Op.Delete(runnerKey(claim.operationId()))));
    }

    /// Stores the progress of a runner, provided that it still has its claim and that nobody has
    /// changed the record. Returns null otherwise.
    public @Nullable StoredOperation save(
            RunnerClaim claim, StoredOperation seen, DurableOperation next)
            throws OperationStoreException {
        DurableOperation stamped = next.withUpdatedAt(wallClock.instant());
        List<Op> writes = new ArrayList<>(List.of(put(stamped)));
        boolean finished = stamped.state().isFinished();
        if (finished) {
            writes.addAll(unlock(seen));
        }
        TxnResult result = commit(List.of(held(claim), unchanged(seen)), writes);
        if (!result.succeeded()) {
            return null;
        }
        long revision = result.header().revision();
        return finished
                ? new StoredOperation(stamped, revision, Set.of(), null)
                : new StoredOperation(stamped, revision, seen.locks(), seen.runner());
    }

    /// Cancels the operation if [OperationTransitions#cancel] allows it.
    ///
    /// @return the operation as it is afterwards; null if it does not exist.
    public @Nullable StoredOperation cancel(String id, String actor)
            throws OperationStoreException {
        return intervene(
                id,
                seen -> {
                    DurableOperation next = OperationTransitions.cancel(seen.operation(), actor);
                    if (next.equals(seen.operation())) {
                        return List.of();
                    }
                    List<Op> writes =
                            new ArrayList<>(List.of(put(next.withUpdatedAt(wallClock.instant()))));
                    writes.addAll(
                            next.state().isFinished() ? unlock(seen) : List.of(wakeAgents(seen)));
                    return writes;
                });
    }

    /// Marks the operation as failed and releases its locks, without undoing anything.
    ///
    /// @return the operation as it is afterwards; null if it does not exist.
    public @Nullable StoredOperation abandon(String id, String reason)
            throws OperationStoreException {
        return intervene(
                id,
                seen -> {
                    List<Op> writes = new ArrayList<>(unlock(seen));
                    DurableOperation next = OperationTransitions.abandon(seen.operation(), reason);
                    if (!next.equals(seen.operation())) {
                        writes.add(put(next.withUpdatedAt(wallClock.instant())));
                    }
                    return writes;
                });
    }

    /// Applies an operator's change to an active operation, whose runner may be writing too.
    private @Nullable StoredOperation intervene(
            String id, Function<StoredOperation, List<Op>> change) throws OperationStoreException {
        for (int attempt = 0; attempt < WRITE_ATTEMPTS; attempt++) {
            StoredOperation seen = find(id);
            List<Op> writes = seen == null || !seen.isActive() ? List.of() : change.apply(seen);
            if (seen == null || writes.isEmpty()) {
                return seen;
            }
            // An abandoned record of a later release keeps its revision, so a lock is compared too.
            Compare stillLocked = new Compare.ValueIs(anyLockKey(seen), Bytes.utf8(id));
            if (commit(List.of(unchanged(seen), stillLocked), writes).succeeded()) {
                return find(id);
            }
        }
        throw new OperationStoreException("the operation keeps changing; try again", true);
    }

    /// Rewrites a lock with its own value. Agents watch the locks, but not the records.
    private Op wakeAgents(StoredOperation seen) {
        return new Op.Put(anyLockKey(seen), Bytes.utf8(seen.id()), 0);
    }

    private Bytes anyLockKey(StoredOperation seen) {
        return Bytes.utf8(locks + Collections.min(seen.locks()));
    }

    private List<Op> unlock(StoredOperation seen) {
        List<Op> deletes = new ArrayList<>(List.of(new Op.Delete(runnerKey(seen.id()))));
        seen.locks().forEach(name -> deletes.add(new Op.Delete(Bytes.utf8(locks + name))));
        return deletes;
    }

    private List<StoredOperation> read(KeyRange records) throws OperationStoreException {
        return contents(records).operations();
    }

    private record StoreContents(List<StoredOperation> operations, long revision) {}

    /// Reads records together with all locks and runners, at one revision.
    private StoreContents contents(KeyRange records) throws OperationStoreException {
        TxnResult result =
                commit(
                        List.of(),
                        List.of(
                                new Op.Get(records),
                                new Op.Get(new KeyRange.Prefix(keys.activeOperations))));
        List<Txn.Response> responses = result.responses();
        List<KeyValue> active = ((Txn.Response.Got) responses.getLast()).kvs();
        return new StoreContents(
                ((Txn.Response.Got) responses.getFirst())
                        .kvs().stream()
                                .sorted(Comparator.comparingLong(KeyValue::createRevision))
                                .map(record -> stored(record, active))
                                .toList(),
                result.header().revision());
    }

    private StoredOperation stored(KeyValue record, List<KeyValue> active) {
        String id = record.key().text().substring(keys.operationRecords.text().length());
        Set<String> held = new HashSet<>();
        String runner = null;
        for (KeyValue entry : active) {
            String key = entry.key().text();
            if (key.startsWith(locks) && entry.value().text().equals(id)) {
                held.add(key.substring(locks.length()));
            } else if (key.equals(runners + id)) {
                runner = entry.value().text();
            }
        }
        DurableOperation operation = OperationCodec.decode(id, record.value().text());
        if (held.isEmpty()) {
            // `patronictl remove` deletes the locks and leaves the records.
            operation =
                    OperationTransitions.abandon(
                            operation,
                            "The operation was stopped because its locks were deleted from etcd.");
        }
        return new StoredOperation(operation, record.modRevision(), held, runner);
    }

    private Op put(DurableOperation operation) {
        return new Op.Put(
                recordKey(operation.id()), Bytes.utf8(OperationCodec.encode(operation)), 0);
    }

    private Compare unchanged(StoredOperation seen) {
        return new Compare.ModRevisionIs(recordKey(seen.id()), seen.revision());
    }

    private Compare held(RunnerClaim claim) {
        return new Compare.CreateRevisionIs(runnerKey(claim.operationId()), claim.revision());
    }

    private Bytes recordKey(String id) {
        return Bytes.utf8(keys.operationRecords.text() + id);
    }

    private Bytes runnerKey(String id) {
        return Bytes.utf8(runners + id);
    }

    private TxnResult commit(List<Compare> conditions, List<Op> requests)
            throws OperationStoreException {
        return answer(kv.txn(new Txn(conditions, requests, List.of()), timeout));
    }

    private static <T> T answer(KvResult<T> response) throws OperationStoreException {
        return switch (response) {
            case KvResult.Answered<T>(T value) -> value;
            case KvResult.NotApplied<T>(KvResult.NotAppliedCause cause, String reason) ->
                    throw new OperationStoreException(
                            reason, cause == KvResult.NotAppliedCause.REJECTED);
            case KvResult.Unknown<T>(String reason) ->
                    throw new OperationStoreException(reason, false);
        };
    }
}
