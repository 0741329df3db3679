package io.tamada.features.operations.store;

import static io.tamada.features.operations.SampleKind.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.contract.FaultyKv;
import io.tamada.dcs.etcd.EtcdServer;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import io.tamada.dcs.kv.EtcdKv.RangeResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Op;
import io.tamada.features.api.MemoryEtcd;
import io.tamada.features.operations.SampleKind;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationTransitions;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.store.OperationStore.StartResult;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.ClusterResource.ResourceKind;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs against a real etcd, and against the one in memory that other tests rely on.
@Tag("slow")
@ParameterizedClass
@ValueSource(booleans = {true, false})
class OperationStoreTest {

    private static final Duration TTL = Duration.ofMinutes(1);
    private static final AtomicInteger CLUSTERS = new AtomicInteger();
    private static final EtcdServer SERVER = EtcdServer.started();
    private static final EtcdConnection CONNECTION = EtcdConnection.open(SERVER.settings());

    private final ClusterKeys keys =
            new ClusterKeys("service", "shop" + CLUSTERS.incrementAndGet());
    private final EtcdKv etcd;
    private final OperationStore store;

    OperationStoreTest(boolean real) {
        etcd = real ? CONNECTION.kv() : new MemoryEtcd();
        store = new OperationStore(etcd, keys, InstantSource.system());
    }

    @AfterAll
    static void stopEtcd() {
        CONNECTION.close();
        SERVER.close();
    }

    private StartResult start(String id, String... databases) throws OperationStoreException {
        return start(id, claims(databases));
    }

    private StartResult start(String id, ResourceClaims claims) throws OperationStoreException {
        return store.start(SampleKind.operation(id, step("a")), claims);
    }

    private static ResourceClaims claims(String... databases) {
        return ResourceClaims.replacing(
                Stream.of(databases)
                        .map(ClusterResource::database)
                        .toArray(ClusterResource[]::new));
    }

    private Bytes lockKey(String name) {
        return Bytes.utf8(keys.activeOperations.text() + "locks/" + name);
    }

    /// Stores an active operation as the first releases did.
    private void startAsReleased(String id, String kind, String... locks) {
        write(
                new Op.Put(
                        recordKey(id),
                        Bytes.utf8(
                                OperationCodec.encode(
                                        SampleKind.operation(id, step("a")).withKind(kind))),
                        0));
        Stream.of(locks).forEach(lock -> write(new Op.Put(lockKey(lock), Bytes.utf8(id), 0)));
    }

    private StoredOperation find(String id) throws OperationStoreException {
        return Objects.requireNonNull(store.find(id));
    }

    private List<KeyValue> keysBelow(Bytes prefix) {
        return ((KvResult.Answered<RangeResult>) etcd.range(new KeyRange.Prefix(prefix), TTL))
                .value()
                .kvs();
    }

    private void write(Op op) {
        assertThat(etcd.txn(new Txn(List.of(), List.of(op), List.of()), TTL))
                .isInstanceOf(KvResult.Answered.class);
    }

    private Bytes recordKey(String id) {
        return Bytes.utf8(keys.operationRecords.text() + id);
    }

    private void editRecord(String id, UnaryOperator<String> edit) {
        write(
                new Op.Put(
                        recordKey(id),
                        Bytes.utf8(edit.apply(keysBelow(recordKey(id)).getFirst().value().text())),
                        0));
    }

    private static DurableOperation after(StoredOperation stored, StepCheck check) {
        return OperationTransitions.afterCheck(stored.operation(), check).operation();
    }

    @Test
    void operationsThatShareALockExcludeEachOther() throws Exception {
        assertThat(start("1", "servers", "backups")).isInstanceOf(StartResult.Created.class);
        assertThat(start("2", "databases", "backups").toString())
                .contains("Operation 1 (sample, started by ann) is still active");
        assertThat(start("3", "databases")).isInstanceOf(StartResult.Created.class);
        assertThat(store.active()).extracting(StoredOperation::id).containsExactly("1", "3");

        store.cancel("1", "bob");

        assertThat(start("4", "backups")).isInstanceOf(StartResult.Created.class);
    }

    @Test
    void aResourceCanBeNeededByManyOperationsButNotReplacedMeanwhile() throws Exception {
        ResourceClaims restore = ResourceClaims.replacing(ClusterResource.DATA);
        assertThat(start("1", claims("a").needing(ClusterResource.DATA)))
                .isInstanceOf(StartResult.Created.class);
        assertThat(start("2", claims("b").needing(ClusterResource.DATA)))
                .isInstanceOf(StartResult.Created.class);
        assertThat(start("3", restore).toString())
                .contains(
                        "That operation needs the data of the cluster",
                        "tamada operation cancel 1");

        store.cancel("1", "bob");
        store.cancel("2", "bob");

        assertThat(start("3", restore)).isInstanceOf(StartResult.Created.class);
        assertThat(start("4", claims("a").needing(ClusterResource.DATA)).toString())
                .contains("Operation 3");
    }

    @Test
    void aRefusedPlanNamesTheOperationThatIsWorkingOnTheServers() throws Exception {
        String refusal = "b is not healthy.";
        assertThat(start("1", "shop")).isInstanceOf(StartResult.Created.class);
        assertThat(store.explain(refusal)).isEqualTo(refusal);

        assertThat(start("2", ResourceClaims.replacing(ClusterResource.SERVERS)))
                .isInstanceOf(StartResult.Created.class);
        assertThat(store.explain(refusal))
                .startsWith("Operation 2 (sample)")
                .contains("tamada operation wait 2")
                .endsWith(refusal);
    }

    @Test
    void claimsWithoutACommonLockAlsoExcludeEachOtherWhenTheyStartTogether() throws Exception {
        FaultyKv slow = new FaultyKv(etcd);
        slow.beforeNextRange(() -> {
            try {
                start("import", ResourceClaims.NONE.needing(ClusterResource.DATA));
            } catch (OperationStoreException failure) {
                throw new AssertionError(failure);
            }
        });

        assertThat(
                        new OperationStore(slow, keys, InstantSource.system())
                                .start(
                                        SampleKind.operation("1", step("a")),
                                        ResourceClaims.replacing(ClusterResource.DATA)))
                .isInstanceOf(StartResult.Conflict.class);
    }

    @Test
    void everyClaimIsReadAsItWasStored() throws Exception {
        Set<ClusterResource> all =
                Stream.of(ResourceKind.values())
                        .map(it ->
                                new ClusterResource(
                                        it,
                                        it == ResourceKind.DATABASE || it == ResourceKind.PASSWORD
                                                ? "a/b"
                                                : ""))
                        .collect(Collectors.toSet());
        var claims = new ResourceClaims(all, all, true);
        start("1", claims);
        assertThat(find("1").claims()).isEqualTo(claims);
    }

    @Test
    void theLocksOfAnEarlierReleaseAreHonored() throws Exception {
        startAsReleased("1", "import-database", "import-shop");
        startAsReleased("2", "second-backup", "second-backup");

        assertThat(start("3", ResourceClaims.replacing(ClusterResource.DATA)).toString())
                .contains("Operation 1");
        assertThat(start("3", "shop").toString()).contains("Operation 1");
        assertThat(start("3", ResourceClaims.replacing(ClusterResource.SECOND_REPOSITORY)))
                .isInstanceOfSatisfying(
                        StartResult.Conflict.class,
                        it -> assertThat(it.withRoutineWork()).isTrue());
        assertThat(start("3", ResourceClaims.replacing(ClusterResource.REPOSITORY)))
                .isInstanceOf(StartResult.Created.class);
    }

    @Test
    void anOperationOfAnEarlierReleaseKeepsWhatItNeeds() throws Exception {
        for (String kind : List.of("second-backup", "second-backup-proof", "second-backup-setup")) {
            startAsReleased(kind, kind, "second-backup");
            assertThat(store.conflict(ResourceClaims.replacing(ClusterResource.MAJOR_VERSION)))
                    .as("an upgrade during %s", kind)
                    .isNotNull();
            store.cancel(kind, "bob");
        }
        startAsReleased("1", "import-database", "import-shop");
        assertThat(store.conflict(ResourceClaims.replacing(ClusterResource.DATABASES)))
                .as("a changeover during an import")
                .isNotNull();
    }

    @Test
    void aRotationOfAnEarlierReleaseReplacesItsCredential() throws Exception {
        assertThat(releasedRotation("rotate-password", "{'account':'Superuser'}"))
                .containsExactlyInAnyOrder(
                        ClusterResource.SERVERS, ClusterResource.password("superuser"));
        assertThat(releasedRotation("rotate-secret", "{}"))
                .containsExactlyInAnyOrder(ClusterResource.SERVERS, ClusterResource.SECRET);
        assertThat(releasedRotation("rotate-secret", "{'action':'finish'}"))
                .containsExactly(ClusterResource.SERVERS);
    }

    private Set<ClusterResource> releasedRotation(String kind, String parameters)
            throws OperationStoreException {
        startAsReleased("1", kind, "servers");
        editRecord(
                "1",
                json ->
                        json.replace(
                                "\"parameters\":{}",
                                "\"parameters\":" + parameters.replace('\'', '"')));
        return find("1").claims().replaces();
    }

    @Test
    void onlyAnOperationOfAnEarlierReleaseGetsClaimsFromItsKind() throws Exception {
        ResourceClaims stored = ResourceClaims.replacing(ClusterResource.SERVERS);
        store.start(SampleKind.operation("1", step("a")).withKind("upgrade"), stored);
        startAsReleased("2", "upgrade", "upgrade");

        assertThat(find("1").claims()).isEqualTo(stored);
        assertThat(find("2").claims().replaces())
                .containsExactlyInAnyOrder(
                        ClusterResource.UPGRADE_FILES,
                        ClusterResource.DATA,
                        ClusterResource.MAJOR_VERSION);
    }

    @Test
    void aConflictNamesTheOperationThatIsNotRoutineWork() throws Exception {
        start("1", claims("a").asRoutine());
        start("2", claims("b"));

        assertThat(store.conflict(claims("c"))).isNull();
        assertThat(store.conflict(claims("a", "b")))
                .isEqualTo(start("3", "a", "b"))
                .asString()
                .contains("Operation 2", "withRoutineWork=false");
    }

    @Test
    void anEarlierReleaseFindsTheLocksThatItKnows() throws Exception {
        start(
                "1",
                ResourceClaims.replacing(
                        ClusterResource.SERVERS,
                        ClusterResource.REPOSITORY,
                        ClusterResource.SECOND_REPOSITORY,
                        ClusterResource.UPGRADE_FILES,
                        ClusterResource.REGION_TERM,
                        ClusterResource.database("shop"),
                        ClusterResource.dedicatedCluster("reports")));
        assertThat(find("1").locks())
                .contains(
                        "servers",
                        "backup",
                        "second-backup",
                        "upgrade",
                        "region-promote",
                        "import-shop",
                        "cluster-reports");
    }

    @Test
    void onlyOneOfTwoSimultaneousStartsSucceeds() throws Exception {
        FaultyKv slow = new FaultyKv(etcd);
        slow.beforeNextRange(() -> {
            try {
                start("rival", "servers");
            } catch (OperationStoreException failure) {
                throw new AssertionError(failure);
            }
        });

        StartResult result =
                new OperationStore(slow, keys, InstantSource.system())
                        .start(SampleKind.operation("1", step("a")), claims("servers"));

        assertThat(result).isInstanceOf(StartResult.Conflict.class);
        assertThat(store.list()).extracting(StoredOperation::id).containsExactly("rival");
    }

    @Test
    void aStartWhoseResponseIsLostDoesNotConflictWithItself() throws Exception {
        FaultyKv lossy = new FaultyKv(etcd);
        lossy.beforeNextRange(() -> lossy.nextTxn(FaultyKv.Fault.LOSE_ANSWER));

        StartResult result =
                new OperationStore(lossy, keys, InstantSource.system())
                        .start(SampleKind.operation("1", step("a")), claims("servers"));

        assertThat(result).isInstanceOf(StartResult.Created.class);
        assertThat(store.active()).hasSize(1);
    }

    @Test
    void aRunnerWhoseLeaseHasExpiredCannotWriteOrRelease() throws Exception {
        start("1", "servers");
        StoredOperation seen = find("1");
        RunnerClaim former = Objects.requireNonNull(store.claim(seen, "x", TTL));
        assertThat(store.renew(former)).isTrue();
        assertThat(store.claim(seen, "y", TTL)).isNull();

        if (etcd instanceof MemoryEtcd memory) {
            memory.expireLeases();
        } else {
            SERVER.ctl("lease", "revoke", Long.toHexString(former.leaseId()));
        }

        assertThat(store.renew(former)).isFalse();
        assertThat(store.save(former, seen, after(seen, StepCheck.done("Done.")))).isNull();
        RunnerClaim current = Objects.requireNonNull(store.claim(seen, "x", TTL));
        assertThat(store.save(former, seen, after(seen, StepCheck.done("Done.")))).isNull();
        store.release(former);
        assertThat(find("1").runner()).isEqualTo("x");
        assertThat(store.save(current, seen, after(seen, StepCheck.done("Done.")))).isNotNull();
        assertThat(keysBelow(keys.prefix())).as("what the HA loop reads").isEmpty();
    }

    @Test
    void aRunnerCannotOverwriteACancellation() throws Exception {
        start("1", "servers");
        RunnerClaim claim = Objects.requireNonNull(store.claim(find("1"), "x", TTL));
        StoredOperation begun =
                Objects.requireNonNull(
                        store.save(
                                claim, find("1"), after(find("1"), StepCheck.execute("Working."))));
        List<KeyValue> watched = keysBelow(keys.activeOperations);

        store.cancel("1", "bob");

        assertThat(store.save(claim, begun, after(begun, StepCheck.done("Done.")))).isNull();
        assertThat(find("1").operation().state()).isEqualTo(OperationState.CANCELLING);
        assertThat(keysBelow(keys.activeOperations))
                .as("the agents are woken")
                .isNotEqualTo(watched);
    }

    @Test
    void theHistoryIsBoundedAndKeepsActiveOperations() throws Exception {
        start("active", "backups");
        for (int i = 0; i < OperationStore.HISTORY_SIZE + 3; i++) {
            start("n" + i, "servers");
            store.cancel("n" + i, "bob");
        }

        assertThat(store.list())
                .extracting(StoredOperation::id)
                .hasSize(OperationStore.HISTORY_SIZE + 2)
                .startsWith("active", "n2");
    }

    @Test
    void anOversizedPlanIsRefused() throws Exception {
        DurableOperation large =
                SampleKind.operation("1", step("a".repeat(OperationStore.MAX_PLAN_BYTES)));

        assertThat(store.start(large, claims("servers")).toString()).contains("the limit is 32768");
        assertThat(store.list()).isEmpty();
    }

    @Test
    void aRecordReadsBackAndKeepsTheFieldsOfALaterRelease() throws Exception {
        DurableOperation planned =
                SampleKind.operation("1", step("a").withNode("x").withIrreversible(true), step("b"))
                        .withNotes(Map.of("k", "v"));
        store.start(planned, claims("servers"));
        assertThat(find("1").operation()).isEqualTo(planned);
        editRecord(
                "1",
                json ->
                        json.replace("\"actor\"", "\"cost\":{\"eur\":1.50},\"actor\"")
                                .replace("\"node\":\"x\"", "\"node\":\"x\",\"retries\":[1]"));

        store.cancel("1", "bob");

        assertThat(keysBelow(recordKey("1")).getFirst().value().text())
                .contains("\"cancelled\"", "\"cost\":{\"eur\":1.50}", "\"retries\":[1]");
    }

    @Test
    void aRecordThatCannotBeInterpretedIsNeverChangedButCanBeAbandoned() throws Exception {
        List<UnaryOperator<String>> edits =
                List.of(
                        json -> json.replace("\"version\":1", "\"version\":2"),
                        json -> json.replace("\"running\"", "\"hibernating\""),
                        json -> json.replace("\"pending\"", "\"queued\""),
                        _ -> "no JSON");
        for (int i = 0; i < edits.size(); i++) {
            String id = "n" + i;
            assertThat(start(id, "servers")).isInstanceOf(StartResult.Created.class);
            editRecord(id, edits.get(i));
            long revision = find(id).revision();

            store.cancel(id, "bob");
            assertThat(find(id).operation().state()).isEqualTo(OperationState.UNKNOWN);
            assertThat(start("other", "servers")).isInstanceOf(StartResult.Conflict.class);
            store.abandon(id, "Abandoned.");

            assertThat(find(id).isActive()).isFalse();
            assertThat(find(id).revision()).isEqualTo(revision);
        }
    }

    @Test
    void keysThatWereDeletedByHandBlockNothing() throws Exception {
        start("1", "servers");
        write(new Op.Delete(recordKey("1")));
        assertThat(start("2", "servers")).isInstanceOf(StartResult.Created.class);

        write(new Op.Delete(keysBelow(keys.activeOperations).getFirst().key()));

        assertThat(find("2").operation().state()).isEqualTo(OperationState.FAILED);
        assertThat(store.active()).isEmpty();
    }
}
