package io.tamada.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.config.DcsSettings;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.rest.api.Problem;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;

/// Reads the cluster's keys through the REST API, for a command on a machine without access to
/// etcd. Nothing can be written in this way: a change uses an endpoint that checks the role.
public record RemoteStore(DcsSettings settings) implements EtcdKv {

    public static final String PATH = "/v1/store/read";

    /// @param prefix whether all keys that begin with `key` are read.
    public record StoreRange(String key, boolean prefix) {}

    public record StoreReadRequest(List<StoreRange> ranges) {}

    public record StoreKey(
            String key, String value, long createRevision, long modRevision, long lease) {}

    /// @param results the keys of each range, all read at `revision`.
    public record StoreReadResponse(long clusterId, long revision, List<List<StoreKey>> results) {}

    @Override
    public KvResult<RangeResult> range(KeyRange range, Duration timeout) {
        return read(
                List.of(range), (header, results) -> new RangeResult(header, results.getFirst()));
    }

    @Override
    public KvResult<TxnResult> txn(Txn txn, Duration timeout) {
        if (!txn.isRead()) {
            return refused();
        }
        return read(
                txn.then().stream().map(get -> ((Txn.Op.Get) get).range()).toList(),
                (header, results) ->
                        new TxnResult(
                                header,
                                true,
                                results.stream()
                                        .<Txn.Response>map(Txn.Response.Got::new)
                                        .toList()));
    }

    @Override
    public KvResult<GrantResult> leaseGrant(long ttlSeconds, Duration timeout) {
        return refused();
    }

    @Override
    public KvResult<LeaseRenewal> leaseKeepAliveOnce(long leaseId, Duration timeout) {
        return refused();
    }

    private static <T> KvResult<T> refused() {
        return new KvResult.NotApplied<>(
                KvResult.NotAppliedCause.REJECTED,
                String.valueOf(RemoteCluster.needsNode().getMessage()));
    }

    private <T> KvResult<T> read(
            List<KeyRange> ranges, BiFunction<Header, List<List<KeyValue>>, T> result) {
        var request = new StoreReadRequest(ranges.stream().map(RemoteStore::encode).toList());
        try {
            return switch (RemoteCluster.attempt(
                    settings, "POST", PATH, request, StoreReadResponse.class)) {
                case ApiResult.Succeeded<StoreReadResponse>(StoreReadResponse read) ->
                        new KvResult.Answered<>(
                                result.apply(
                                        new Header(read.clusterId(), 0, read.revision(), 0),
                                        read.results().stream()
                                                .map(keys ->
                                                        keys.stream()
                                                                .map(RemoteStore::decode)
                                                                .toList())
                                                .toList()));
                case ApiResult.Rejected<StoreReadResponse>(Problem problem) ->
                        new KvResult.NotApplied<>(
                                KvResult.NotAppliedCause.REJECTED, problem.detail());
                case ApiResult.Unanswered<StoreReadResponse>(String reason, _) ->
                        new KvResult.NotApplied<>(KvResult.NotAppliedCause.UNREACHABLE, reason);
            };
        } catch (CommandException unusable) {
            return new KvResult.NotApplied<>(
                    KvResult.NotAppliedCause.REJECTED, String.valueOf(unusable.getMessage()));
        }
    }

    private static StoreRange encode(KeyRange range) {
        return switch (range) {
            case KeyRange.Key(Bytes key) -> new StoreRange(key.text(), false);
            case KeyRange.Prefix(Bytes prefix) -> new StoreRange(prefix.text(), true);
        };
    }

    private static KeyValue decode(StoreKey key) {
        return new KeyValue(
                Bytes.utf8(key.key()),
                Bytes.utf8(key.value()),
                key.createRevision(),
                key.modRevision(),
                key.lease());
    }
}
