package io.tamada.dcs;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.ConfigChange.Author;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.failover.SyncRace;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.audit.AuditStore;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.codec.ClusterViewCodec;
import io.tamada.dcs.codec.ConfigHistory;
import io.tamada.dcs.codec.LeaderTermsCodec;
import io.tamada.dcs.codec.RequestCodec;
import io.tamada.dcs.codec.SyncCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import io.tamada.dcs.kv.EtcdKv.RangeResult;
import io.tamada.dcs.kv.EtcdKv.TxnResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The keys that operators write, in Patroni's layout. This class has its own connection, so that
/// an operator's request never delays a lease renewal. Its calls are serialized.
public final class PatroniControlStore implements ControlStore {

    /// etcd's usual limit for one transaction is 128.
    private static final int MAX_KEYS = 100;

    private final EtcdKv kv;
    private final ClusterKeys keys;
    private final ConfigWriter configuration;
    private final ClusterViewCodec codec = new ClusterViewCodec(_ -> {});

    public PatroniControlStore(EtcdKv kv, String namespace, String scope) {
        this(kv, new ClusterKeys(namespace, scope));
    }

    public PatroniControlStore(EtcdKv kv, ClusterKeys keys) {
        this.kv = kv;
        this.keys = keys;
        this.configuration = new ConfigWriter(kv, keys, Deadline.PROCESS_CLOCK);
    }

    @Override
    public synchronized ClusterReadResult read(Duration timeout) {
        return switch (kv.range(keys.all(), timeout)) {
            case KvResult.Answered<RangeResult>(RangeResult answer) -> seen(answer);
            case KvResult.NotApplied<RangeResult>(_, String reason) ->
                    new ClusterReadResult.Unreachable(reason);
            case KvResult.Unknown<RangeResult>(String reason) ->
                    new ClusterReadResult.Unreachable(reason);
        };
    }

    private ClusterReadResult seen(RangeResult answer) {
        Map<String, KeyValue> byName = new HashMap<>();
        for (KeyValue key : answer.kvs()) {
            byName.put(keys.nameOf(key.key()), key);
        }
        KeyValue config = byName.get("config");
        return new ClusterReadResult.Seen(
                codec.decode(answer.header().revision(), byName),
                config == null
                        ? null
                        : new StoredConfig(config.value().text(), config.modRevision()));
    }

    @Override
    public synchronized WriteResult request(
            @Nullable String leader,
            @Nullable String candidate,
            @Nullable String scheduledAt,
            FailoverRequest.FailoverOptions options,
            Duration timeout) {
        return write(
                List.of(),
                new Op.Put(
                        keys.failover,
                        RequestCodec.encode(leader, candidate, scheduledAt, options),
                        0),
                timeout);
    }

    @Override
    public synchronized WriteResult clearRequest(long seenRevision, Duration timeout) {
        return write(
                List.of(new Compare.ModRevisionIs(keys.failover, seenRevision)),
                new Op.Put(keys.failover, RequestCodec.NOTHING, 0),
                timeout);
    }

    @Override
    public synchronized WriteResult replaceConfig(
            String json, long seenRevision, Author author, Duration timeout) {
        return configuration.write(json, seenRevision, author, timeout);
    }

    @Override
    public synchronized WriteResult replaceConfigIfLeaderIs(
            MemberName leader, String json, long seenRevision, Author author, Duration timeout) {
        if (!(read(timeout.dividedBy(2)) instanceof ClusterReadResult.Seen(ClusterView view, _))) {
            return new WriteResult.Unknown("etcd is unreachable");
        }
        ClusterConfig after = ClusterConfigCodec.decode(Bytes.utf8(json), _ -> {});
        SyncState sync = after == null ? null : SyncRace.atPromotion(leader, view, after);
        var extra =
                new Txn(
                        List.of(
                                new Compare.ValueIs(keys.leader, Bytes.utf8(leader.value())),
                                new Compare.ModRevisionIs(keys.sync, view.syncRevision())),
                        sync == null
                                ? List.of()
                                : List.of(new Op.Put(keys.sync, SyncCodec.encode(sync), 0)),
                        List.of());
        return configuration.write(json, seenRevision, author, extra, timeout.dividedBy(2));
    }

    @Override
    public synchronized WriteResult putConfig(String json, Author author, Duration timeout) {
        return configuration.write(json, null, author, timeout);
    }

    /// Deletes the `sync` key of a cluster that has given up its own commits.
    public synchronized WriteResult deleteSync(Duration timeout) {
        return write(List.of(), new Op.Delete(keys.sync), timeout);
    }

    /// Records a change of the configuration that was made outside Tamada, if there was one.
    ///
    /// @return null if the call should be retried.
    public synchronized @Nullable ConfigHistory noteConfig(Instant at, Duration timeout) {
        return configuration.note(at, timeout);
    }

    /// Returns the latest changes of the configuration, or null if etcd does not answer.
    public synchronized @Nullable ConfigHistory configHistory(Duration timeout) {
        return configuration.history(timeout);
    }

    /// Removes all keys of the cluster, in as many transactions as etcd requires.
    public synchronized WriteResult removeCluster(Duration timeout) {
        List<KeyValue> all =
                switch (kv.range(keys.all(), timeout)) {
                    case KvResult.Answered<RangeResult>(RangeResult answer) -> answer.kvs();
                    case KvResult.NotApplied<RangeResult> _ -> null;
                    case KvResult.Unknown<RangeResult> _ -> null;
                };
        if (all == null) {
            return new WriteResult.Unknown("etcd is unreachable");
        }
        // An etcd user who may not access the keys outside the prefix has never written them.
        var _ = write(List.of(), new Op.Delete(keys.events), timeout);
        var _ = write(List.of(), new Op.Delete(keys.secrets), timeout);
        var _ = write(List.of(), new Op.Delete(keys.dedicatedClusters), timeout);
        try {
            // A full audit log does not fit into one response, so it is deleted page by page.
            new AuditStore(kv, keys, timeout).expire(Instant.MAX);
        } catch (IOException _) {
            // What is left is deleted below, if this user may access it.
        }

        var _ = write(List.of(), new Op.Delete(keys.forkApplications), timeout);
        WriteResult result = delete(all, timeout);
        for (Bytes prefix :
                List.of(
                        keys.operationRecords,
                        keys.backupRecords,
                        keys.accessTokens,
                        keys.auditLog)) {
            if (result instanceof WriteResult.Done
                    && kv.range(new KeyRange.Prefix(prefix), timeout)
                            instanceof KvResult.Answered<RangeResult>(RangeResult records)) {
                result = delete(records.kvs(), timeout);
            }
        }
        return result;
    }

    private WriteResult delete(List<KeyValue> all, Duration timeout) {
        WriteResult result = new WriteResult.Done();
        for (int i = 0; i < all.size() && result instanceof WriteResult.Done; i += MAX_KEYS) {
            List<Op> deletes = new ArrayList<>();
            for (KeyValue key : all.subList(i, Math.min(all.size(), i + MAX_KEYS))) {
                deletes.add(new Op.Delete(key.key()));
            }
            result = write(List.of(), deletes, timeout);
        }
        return result;
    }

    /// The cluster's events as they are stored.
    ///
    /// @param revision modification revision of the key; zero when it is absent.
    public record StoredEvents(String json, long revision) {}

    /// Returns the stored events, or the reason why etcd has not returned them.
    public synchronized KvResult<StoredEvents> events(Duration timeout) {
        return switch (kv.range(new KeyRange.Key(keys.events), timeout)) {
            case KvResult.Answered<RangeResult>(RangeResult answer) ->
                    new KvResult.Answered<>(
                            answer.kvs().stream()
                                    .map(key ->
                                            new StoredEvents(key.value().text(), key.modRevision()))
                                    .findFirst()
                                    .orElse(new StoredEvents("", 0)));
            case KvResult.NotApplied<RangeResult>(var cause, String reason) ->
                    new KvResult.NotApplied<>(cause, reason);
            case KvResult.Unknown<RangeResult>(String reason) -> new KvResult.Unknown<>(reason);
        };
    }

    /// Writes them if the key still has their revision.
    public synchronized WriteResult replaceEvents(StoredEvents next, Duration timeout) {
        return write(
                List.of(new Compare.ModRevisionIs(keys.events, next.revision())),
                List.of(
                        new Op.Put(keys.events, Bytes.utf8(next.json()), 0),
                        new Op.Put(keys.eventsChanged, Bytes.utf8(""), 0)),
                timeout);
    }

    /// The terms of the leaders, with the newest last.
    ///
    /// @param revision modification revision of the key; zero when it is absent.
    public record StoredTerms(List<LeaderTerm> all, long revision) {}

    /// Reads the terms linearizably. Returns null if etcd does not answer.
    public synchronized @Nullable StoredTerms leaderTerms(Duration timeout) {
        if (!(kv.range(new KeyRange.Key(keys.leaders), timeout)
                instanceof KvResult.Answered<RangeResult>(RangeResult answer))) {
            return null;
        }
        if (answer.kvs().isEmpty()) {
            return new StoredTerms(List.of(), 0);
        }
        KeyValue key = answer.kvs().getFirst();
        return new StoredTerms(LeaderTermsCodec.decode(key.value()), key.modRevision());
    }

    /// Writes the terms if the key still has the modification revision that was read. For a term
    /// that starts or continues, the leader key must also still have that epoch.
    ///
    /// @param epoch zero for the end of a term, so that a former leader can record why its term
    ///     ended.
    public synchronized WriteResult writeLeaderTerms(
            List<LeaderTerm> terms, long seenRevision, long epoch, Duration timeout) {
        List<Compare> guards = new ArrayList<>();
        guards.add(new Compare.ModRevisionIs(keys.leaders, seenRevision));
        if (epoch != 0) {
            guards.add(new Compare.CreateRevisionIs(keys.leader, epoch));
        }
        return write(guards, new Op.Put(keys.leaders, LeaderTermsCodec.encode(terms), 0), timeout);
    }

    private WriteResult write(List<Compare> guards, Op op, Duration timeout) {
        return write(guards, List.of(op), timeout);
    }

    private WriteResult write(List<Compare> guards, List<Op> ops, Duration timeout) {
        return switch (kv.txn(new Txn(guards, ops, List.of()), timeout)) {
            case KvResult.Answered<TxnResult>(TxnResult answer) ->
                    answer.succeeded()
                            ? new WriteResult.Done()
                            : new WriteResult.Refused("the key has changed since it was read");
            case KvResult.NotApplied<TxnResult>(_, String reason) ->
                    new WriteResult.Unknown(reason);
            case KvResult.Unknown<TxnResult>(String reason) -> new WriteResult.Unknown(reason);
        };
    }
}
