package io.tamada.features.api;

import io.tamada.dcs.EtcdGrant;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// A JSON document that a feature stores under one key in etcd.
///
/// A document without the field `format` has format 1. A release that adds something which earlier
/// releases must not drop gives the type that field. Those releases then refuse to read the
/// document.
///
/// @param format the latest format that this release can read.
public record EtcdRecord<T>(ClusterAccess cluster, Bytes key, Class<T> type, int format) {
    private static final int MAX_ATTEMPTS = 5;

    /// @param value null if the key is absent or damaged.
    /// @param revision zero if the key is absent.
    public record RecordRevision<T>(@Nullable T value, long revision) {}

    public EtcdRecord(ClusterAccess cluster, Bytes key, Class<T> type) {
        this(cluster, key, type, 1);
    }

    /// Returns null if the key is absent or damaged.
    public @Nullable T find() throws UnavailableException {
        return stored().value();
    }

    /// Returns the document, or `initial` if the key is absent. A damaged key is an error.
    public T read(T initial) throws UnavailableException {
        return valueOf(stored(), initial);
    }

    public RecordRevision<T> stored() throws UnavailableException {
        List<EtcdKv.KeyValue> found =
                answer(cluster.kv().range(new KeyRange.Key(key), ClusterAccess.ETCD_TIMEOUT)).kvs();
        return found.isEmpty()
                ? new RecordRevision<>(null, 0)
                : new RecordRevision<>(
                        decode(found.getFirst().value().text()), found.getFirst().modRevision());
    }

    /// Replaces the document. The caller ensures that it is the only writer.
    public void write(T value) throws UnavailableException {
        boolean _ = apply(List.of(), put(value, 0));
    }

    /// Applies the change with compare-and-set, and returns the result. The change may be computed
    /// more than once.
    public T update(T initial, UnaryOperator<T> change) throws UnavailableException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            RecordRevision<T> stored = stored();
            T before = valueOf(stored, initial);
            T after = change.apply(before);
            if (after.equals(before) || apply(isAt(stored.revision()), put(after, 0))) {
                return after;
            }
        }
        throw new UnavailableException(
                "Other agents keep changing the etcd key %s.".formatted(key.text()));
    }

    /// Stores a document that etcd deletes after this time, unless the key exists.
    public void createExpiring(T value, Duration lifetime) throws UnavailableException {
        long lease =
                answer(cluster.kv().leaseGrant(lifetime.toSeconds(), ClusterAccess.ETCD_TIMEOUT))
                        .leaseId();
        boolean _ = apply(isAt(0), put(value, lease));
    }

    public void remove() throws UnavailableException {
        boolean _ = apply(List.of(), new Txn.Op.Delete(key));
    }

    /// Deletes the key unless it has changed since it was read, and returns whether it did so.
    public boolean remove(RecordRevision<T> stored) throws UnavailableException {
        return apply(isAt(stored.revision()), new Txn.Op.Delete(key));
    }

    private @Nullable T decode(String text) throws UnavailableException {
        JsonNode json = ApiJson.parse(text);
        // The fields of a JSON tree are a user's own.
        if (type != JsonNode.class && json.path("format").asInt(0) > format) {
            throw new UnavailableException(
                    "A later release of Tamada has written the etcd key %s. Upgrade this node."
                            .formatted(key.text()));
        }
        try {
            return json.isObject() ? ApiJson.MAPPER.treeToValue(json, type) : null;
        } catch (JacksonException _) {
            return null;
        }
    }

    private T valueOf(RecordRevision<T> stored, T initial) throws UnavailableException {
        if (stored.value() == null && stored.revision() != 0) {
            throw new UnavailableException(
                    "The etcd key %s is damaged. Delete it; the agents then restore it."
                            .formatted(key.text()));
        }
        return Objects.requireNonNullElse(stored.value(), initial);
    }

    private List<Txn.Compare> isAt(long revision) {
        return List.of(new Txn.Compare.ModRevisionIs(key, revision));
    }

    private Txn.Op put(T value, long lease) {
        return new Txn.Op.Put(key, Bytes.utf8(ApiJson.text(value)), lease);
    }

    private boolean apply(List<Txn.Compare> conditions, Txn.Op change) throws UnavailableException {
        return answer(
                        cluster.kv()
                                .txn(
                                        new Txn(conditions, List.of(change), List.of()),
                                        ClusterAccess.ETCD_TIMEOUT))
                .succeeded();
    }

    private static <R> R answer(KvResult<R> result) throws UnavailableException {
        return switch (result) {
            case KvResult.Answered<R>(R value) -> value;
            case KvResult.NotApplied<R>(_, String reason) when EtcdGrant.isDenied(reason) ->
                    throw new UnavailableException("etcd has refused the request: " + reason);
            case KvResult.NotApplied<R>(_, String reason) ->
                    throw UnavailableException.ofEtcd(reason);
            case KvResult.Unknown<R>(String reason) -> throw UnavailableException.ofEtcd(reason);
        };
    }
}
