package io.tamada.features.databases;

import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.features.api.FeatureContext;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps the [ForkApplications] in the host cluster's etcd.

record EtcdForkList(FeatureContext context) implements ForkApplications.ForkListStore {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Override
    public @Nullable String read() {
        List<EtcdKv.KeyValue> found = answer(kv().range(new KeyRange.Key(key()), TIMEOUT)).kvs();
        return found.isEmpty() ? null : found.getFirst().value().text();
    }

    @Override
    public void write(String document) {
        var put = new Txn.Op.Put(key(), Bytes.utf8(document), 0);
        var _ = answer(kv().txn(new Txn(List.of(), List.of(put), List.of()), TIMEOUT));
    }

    private Bytes key() {
        return new ClusterKeys(context.settings().namespace(), context.settings().scope())
                .forkApplications;
    }

    private EtcdKv kv() {
        return Objects.requireNonNull(context.etcd()).kv();
    }

    private static <T> T answer(KvResult<T> result) {
        if (result instanceof KvResult.Answered<T>(T value)) {
            return value;
        }
        throw ProblemException.unavailable("etcd is not responding.");
    }
}
