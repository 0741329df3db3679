package io.tamada.cli.doctor;

import io.tamada.command.DcsOptions;
import io.tamada.command.StoreConnection;
import io.tamada.config.DcsSettings;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.EtcdGrant;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.features.api.Diagnosis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Checks that the etcd user may read and write the keys that are outside the cluster's prefix.
final class EtcdPermissionCheck {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private EtcdPermissionCheck() {}

    static void run(Diagnosis diagnosis, DcsSettings settings, String scope)
            throws DcsOptions.CommandException {
        Txn trial = trial(new ClusterKeys(settings.namespace(), scope));
        try (StoreConnection etcd = StoreConnection.open(settings)) {
            if (etcd.kv().txn(trial, TIMEOUT) instanceof KvResult.NotApplied<?>(_, String reason)
                    && EtcdGrant.isDenied(reason)) {
                diagnosis.warn(
                        "etcd permissions",
                        "the etcd user may not read and write all keys outside the cluster's prefix. Failover works, but events, the audit log, tokens, backups, managed databases and operations such as a rolling restart need these keys",
                        "as etcd's user root, run: " + EtcdGrant.commandIn(reason));
            }
        }
    }

    /// etcd checks the permissions for all operations of a transaction. The condition is never
    /// true, so nothing is read or written.
    private static Txn trial(ClusterKeys keys) {
        List<Txn.Op> operations = new ArrayList<>();
        for (KeyRange range : keys.outside()) {
            operations.add(new Txn.Op.Get(range));
            operations.add(new Txn.Op.Put(EtcdGrant.keysOf(range).getFirst(), Bytes.utf8(""), 0));
        }
        return new Txn(
                List.of(new Txn.Compare.CreateRevisionIs(keys.config, -1)), operations, List.of());
    }
}
