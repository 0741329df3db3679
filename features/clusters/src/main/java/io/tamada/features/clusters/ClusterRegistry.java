package io.tamada.features.clusters;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.features.api.FeatureContext;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/// Reads and changes the [ClusterDirectory] in the host cluster's etcd.
final class ClusterRegistry {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_ATTEMPTS = 5;

    /// @param revision 0 if the key does not exist.
    private record StoredDirectory(ClusterDirectory directory, long revision) {}

    private final FeatureContext context;
    private final Bytes key;

    ClusterRegistry(FeatureContext context) {
        this.context = context;
        this.key =
                new ClusterKeys(context.settings().namespace(), context.settings().scope())
                        .dedicatedClusters;
    }

    ClusterDirectory read() throws IOException {
        return stored().directory();
    }

    /// Applies the change atomically, and returns the result. It may be computed more than once.
    ClusterDirectory update(UnaryOperator<ClusterDirectory> change) throws IOException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            StoredDirectory before = stored();
            ClusterDirectory after = change.apply(before.directory());
            var put =
                    new Txn(
                            List.of(new Txn.Compare.ModRevisionIs(key, before.revision())),
                            List.of(new Txn.Op.Put(key, Bytes.utf8(ApiJson.text(after)), 0)),
                            List.of());
            if (after.equals(before.directory()) || answer(kv().txn(put, TIMEOUT)).succeeded()) {
                return after;
            }
        }
        throw new IOException("Other agents keep changing the list of clusters.");
    }

    private StoredDirectory stored() throws IOException {
        List<EtcdKv.KeyValue> found = answer(kv().range(new KeyRange.Key(key), TIMEOUT)).kvs();
        if (found.isEmpty()) {
            return new StoredDirectory(ClusterDirectory.EMPTY, 0);
        }
        JsonNode json = ApiJson.parse(found.getFirst().value().text());
        if (json.path("format").asInt() > ClusterDirectory.FORMAT) {
            throw new IOException(
                    "A later release of Tamada has written the list of clusters. Upgrade this node.");
        } else if (!json.path("clusters").isArray() || !json.path("destroyed").isArray()) {
            throw new IOException(
                    "The etcd key %s is damaged. Delete it; the agents then restore it."
                            .formatted(key.text()));
        }
        return new StoredDirectory(
                ApiJson.MAPPER.treeToValue(json, ClusterDirectory.class),
                found.getFirst().modRevision());
    }

    private EtcdKv kv() throws IOException {
        EtcdConnection etcd = context.etcd();
        if (etcd == null) {
            throw new IOException("The agent is not connected to etcd yet.");
        }
        return etcd.kv();
    }

    private static <T> T answer(KvResult<T> result) throws IOException {
        return switch (result) {
            case KvResult.Answered<T>(T value) -> value;
            case KvResult.NotApplied<T>(_, String reason) ->
                    throw new IOException("etcd is not responding: " + reason);
            case KvResult.Unknown<T>(String reason) ->
                    throw new IOException("etcd is not responding: " + reason);
        };
    }
}
