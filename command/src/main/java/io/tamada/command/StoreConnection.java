package io.tamada.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.config.DcsSettings;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.kv.EtcdKv;
import org.jspecify.annotations.Nullable;

/// A command's access to the cluster's keys, either in etcd or through a [RemoteStore].
///
/// @param etcd null for a remote cluster.
public record StoreConnection(EtcdKv kv, @Nullable EtcdConnection etcd) implements AutoCloseable {

    public static StoreConnection open(DcsSettings settings) throws CommandException {
        if (settings.isRemote()) {
            return new StoreConnection(new RemoteStore(settings), null);
        }
        EtcdConnection etcd = DcsOptions.open(settings);
        return new StoreConnection(etcd.kv(), etcd);
    }

    @Override
    public void close() {
        if (etcd != null) {
            etcd.close();
        }
    }
}
