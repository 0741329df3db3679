package io.tamada.chaos.regions;

import io.tamada.chaos.simulation.SimEtcd;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.regions.link.RegionConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One region, a source or a follower: its etcd, its nodes and its durable operations.
final class RegionCluster implements EtcdKv {

    static final String NAMESPACE = "/service";
    static final String SCOPE = "sim";
    static final ClusterKeys KEYS = new ClusterKeys(NAMESPACE, SCOPE);

    final String name;
    final List<RegionNode> nodes = new ArrayList<>();

    /// The runner that has claimed the active operation of each kind.
    final Map<String, RegionRunner> runners = new HashMap<>();

    boolean hasEtcd = true;

    /// Whether the command that has started the latest forced promotion has warned of a loss.
    boolean commandHasWarned;

    private final RegionWorld world;
    private final SimEtcd etcd;
    private final Map<String, DurableOperation> operations = new HashMap<>();

    /// Whether the next promotion of a server is the one that the operator was warned of.
    private boolean isPromotionWarned;

    RegionCluster(RegionWorld world, String name, int size, RegionWal wal) {
        this.world = world;
        this.name = name;
        this.etcd = new SimEtcd(world.scheduler, 0);
        for (int i = 1; i <= size; i++) {
            nodes.add(new RegionNode(world, this, name + i, wal));
        }
        put(Bytes.utf8(KEYS.prefix().text() + "initialize"), RegionServer.SYSTEM.value());
        etcd.watch(changes -> changes.forEach(this::changed));
    }

    private void changed(SimEtcd.Change change) {
        for (RegionNode node : nodes) {
            if (KEYS.wakes(
                    new MemberName(node.name), change.key(), change.before(), change.after())) {
                node.wake();
            }
        }
        if (change.key().equals(KEYS.config)) {
            isPromotionWarned &= !config().isReadOnly();
            world.invariants.configured(this);
        }
    }

    private void put(Bytes key, String value) {
        var _ =
                etcd.txn(
                        new Txn(
                                List.of(),
                                List.of(new Txn.Op.Put(key, Bytes.utf8(value), 0)),
                                List.of()));
    }

    RegionConfig config() {
        return RegionConfig.parse(Objects.requireNonNull(etcd.peek(KEYS.config)).value().text());
    }

    void store(RegionConfig config) {
        put(KEYS.config, config.json().toString());
    }

    /// Removes `standby_cluster` as `unfollow` does, and returns whether that has succeeded.
    boolean promote(RegionNode leader) {
        long revision = Objects.requireNonNull(etcd.peek(KEYS.config)).modRevision();
        RegionConfig config = config();
        config.acceptWrites();
        if (world.mistake == RegionMistake.ANY_MEMBER_PROMOTED) {
            store(config);
            return true;
        }
        return new PatroniControlStore(this, KEYS)
                        .replaceConfigIfLeaderIs(
                                new MemberName(leader.name),
                                config.json().toString(),
                                revision,
                                new ConfigChange.Author("admin", "unfollow", 0),
                                Duration.ofSeconds(1))
                instanceof ClusterStore.WriteResult.Done;
    }

    /// Returns null while etcd is down.
    @Nullable ClusterView view() {
        return new PatroniControlStore(this, KEYS).read(Duration.ofSeconds(1))
                        instanceof ControlStore.ClusterReadResult.Seen seen
                ? seen.view()
                : null;
    }

    /// An etcd that returns renews all leases, including those of agents that have died.
    void setEtcd(boolean isUp) {
        if (isUp != hasEtcd) {
            world.trace.line(name, "etcd", isUp ? "up" : "down");
            hasEtcd = isUp;
            if (isUp) {
                etcd.elect(0);
            } else {
                etcd.loseLeader();
            }
            world.invariants.etcdChanged(this);
        }
    }

    @Nullable RegionNode primary() {
        return nodes.stream().filter(it -> it.server.isPrimary()).findFirst().orElse(null);
    }

    /// Lets the next promotion lose commits if the command has warned of that.
    void confirmPromotion() {
        isPromotionWarned = commandHasWarned;
    }

    boolean useWarning() {
        boolean wasWarned = isPromotionWarned;
        isPromotionWarned = false;
        return wasWarned;
    }

    @Nullable DurableOperation active(String kind) {
        DurableOperation operation = operations.get(kind);
        return operation == null || operation.state().isFinished() ? null : operation;
    }

    void start(DurableOperation operation) {
        operations.put(operation.kind(), operation);
    }

    /// Stores an operation by compare-and-set.
    boolean replace(DurableOperation before, DurableOperation after) {
        if (!hasEtcd || !operations.replace(before.kind(), before, after)) {
            return false;
        }
        if (after.state() != before.state() || after.currentIndex() != before.currentIndex()) {
            world.trace.line(
                    name,
                    after.kind(),
                    "%s at step %d. %s"
                            .formatted(after.state(), after.currentIndex() + 1, after.result()));
            if (after.state().isFinished()) {
                world.count(after.kind() + " " + after.state().label());
            }
        }
        return true;
    }

    private <T> KvResult<T> request(Supplier<KvResult<T>> request) {
        return hasEtcd ? request.get() : new KvResult.Unknown<>("timeout");
    }

    @Override
    public KvResult<RangeResult> range(KeyRange range, Duration timeout) {
        return request(() -> new KvResult.Answered<>(etcd.range(range)));
    }

    @Override
    public KvResult<TxnResult> txn(Txn txn, Duration timeout) {
        return request(() -> etcd.txn(txn));
    }

    @Override
    public KvResult<GrantResult> leaseGrant(long ttlSeconds, Duration timeout) {
        return request(() -> new KvResult.Answered<>(etcd.grant(ttlSeconds)));
    }

    @Override
    public KvResult<LeaseRenewal> leaseKeepAliveOnce(long leaseId, Duration timeout) {
        return request(() -> new KvResult.Answered<>(etcd.keepAlive(leaseId)));
    }
}
