package io.tamada.core.failover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;

/// When the key of a leader whose server dies is given up at once. Otherwise the server starts in
/// place, which keeps the commits that no standby has.
public final class EarlyRelease {

    private EarlyRelease() {}

    /// Whether it is wanted, and standbys have every commit that the server has acknowledged.
    public static boolean applies(
            ClusterConfig config, ClusterView view, MemberName self, ServerProcess server) {
        boolean commitsWait =
                switch (server) {
                    case ServerProcess.Answering(ServerStatus status) ->
                            !status.inRecovery() && status.synchronous().commitsWait();
                    case ServerProcess.Down down -> down.commitsWaited();
                    case ServerProcess.NotAnswering _ -> false;
                };
        SyncState sync = view.sync();
        return commitsWait
                && config.synchronous().isOn()
                && !config.restartsInPlace()
                && config.automaticFailover()
                && !config.pause()
                && view.initialization() instanceof Initialization.Done
                && sync != null
                && sync.isLeader(self)
                && !sync.standbys().isEmpty();
    }
}
