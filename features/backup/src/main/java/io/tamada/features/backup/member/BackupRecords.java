package io.tamada.features.backup.member;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stores small records about backups in etcd, such as the result of the latest test restore. The
/// keys are outside the cluster's prefix, so the HA loop does not read them.
public final class BackupRecords {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final EtcdKv kv;
    private final ClusterKeys keys;

    public BackupRecords(EtcdKv kv, ClusterKeys keys) {
        this.kv = kv;
        this.keys = keys;
    }

    /// Returns null if the record is absent or cannot be interpreted.
    public <T> @Nullable T read(String name, Class<T> type) throws BackupException {
        List<EtcdKv.KeyValue> found = answer(kv.range(new KeyRange.Key(key(name)), TIMEOUT)).kvs();
        try {
            return found.isEmpty()
                    ? null
                    : ApiJson.MAPPER.readValue(found.getFirst().value().text(), type);
        } catch (JsonProcessingException _) {
            return null;
        }
    }

    /// Replaces the record. The caller ensures that it is the only writer.
    public void write(String name, Object value) throws BackupException {
        apply(new Txn.Op.Put(key(name), Bytes.utf8(ApiJson.text(value)), 0));
    }

    public void remove(String name) throws BackupException {
        apply(new Txn.Op.Delete(key(name)));
    }

    private void apply(Txn.Op change) throws BackupException {
        var _ = answer(kv.txn(new Txn(List.of(), List.of(change), List.of()), TIMEOUT));
    }

    private Bytes key(String name) {
        return Bytes.utf8(keys.backupRecords.text() + name);
    }

    private static <T> T answer(KvResult<T> result) throws BackupException {
        return switch (result) {
            case KvResult.Answered<T>(T value) -> value;
            case KvResult.NotApplied<T>(_, String reason) ->
                    throw new BackupException("A request to etcd has failed: " + reason);
            case KvResult.Unknown<T>(String reason) ->
                    throw new BackupException("A request to etcd has failed: " + reason);
        };
    }
}
