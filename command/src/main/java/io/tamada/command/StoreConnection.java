package io.tamada.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.config.DcsSettings;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.kv.EtcdKv;
import org.jspecify.annotations.Nullable;

/// A command's access to the cluster's keys, either in etcd or through a [RemoteStore].
///
/// @param etcd null for a remote cluster.
/// @param isBorrowed whether [#shared] closes the connection, and not its user.
public record StoreConnection(EtcdKv kv, @Nullable EtcdConnection etcd, boolean isBorrowed)
        implements AutoCloseable {

    private record SharedConnection(DcsSettings settings, StoreConnection connection) {}

    private static final ScopedValue<SharedConnection> SHARED = ScopedValue.newInstance();

    /// Work that reads the cluster's keys several times.
    @FunctionalInterface
    public interface StoreWork {
        void run() throws CommandException;
    }

    public static StoreConnection open(DcsSettings settings) throws CommandException {
        if (SHARED.isBound() && SHARED.get().settings().equals(settings)) {
            return SHARED.get().connection();
        }
        if (settings.isRemote()) {
            return new StoreConnection(new RemoteStore(settings), null, false);
        }
        EtcdConnection etcd = DcsOptions.open(settings);
        AgentInvocation invocation = AgentInvocation.current();
        return new StoreConnection(
                invocation == null ? etcd.kv() : new AbandoningKv(etcd.kv(), invocation),
                etcd,
                false);
    }

    /// Runs the work with one connection, which [#open] returns to it for these settings. A TLS
    /// handshake costs more than all requests of a command.
    public static void shared(DcsSettings settings, StoreWork work) throws CommandException {
        try (StoreConnection own = open(settings)) {
            var borrowed = new StoreConnection(own.kv(), own.etcd(), true);
            var _ =
                    ScopedValue.where(SHARED, new SharedConnection(settings, borrowed))
                            .call(() -> {
                                work.run();
                                return true;
                            });
        }
    }

    @Override
    public void close() {
        if (etcd != null && !isBorrowed) {
            etcd.close();
        }
    }
}
