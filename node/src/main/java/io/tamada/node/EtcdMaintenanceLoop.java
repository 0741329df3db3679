package io.tamada.node;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.dcs.EtcdSpaceReclaimer;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reclaims space in etcd if this node's member has the lowest member ID. This rule selects one
/// node at a time, is not affected by leader changes, and needs no write, which etcd would reject
/// when its quota is exhausted.
final class EtcdMaintenanceLoop implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdMaintenanceLoop.class);

    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration CONTINUE_DELAY = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final EtcdCluster cluster;
    private final EtcdSpaceReclaimer upkeep;
    private final NodeId self;
    private final Thread thread =
            Thread.ofPlatform().name("etcd-care").daemon().unstarted(this::run);

    EtcdMaintenanceLoop(EtcdCluster cluster, EtcdSpaceReclaimer upkeep, NodeId self) {
        this.cluster = cluster;
        this.upkeep = upkeep;
        this.self = self;
    }

    void start() {
        thread.start();
    }

    private void run() {
        while (!Thread.currentThread().isInterrupted()) {
            String done = null;
            try {
                done = isOurs() ? upkeep.step() : null;
            } catch (RuntimeException bug) {
                LOG.error(
                        "reclaiming space in etcd failed because of a bug; it will be retried",
                        bug);
            }
            try {
                Thread.sleep(done == null ? INTERVAL : CONTINUE_DELAY);
            } catch (InterruptedException closing) {
                return;
            }
        }
    }

    private boolean isOurs() {
        EtcdMember first = null;
        if (cluster.members(TIMEOUT) instanceof EtcdResult.Done<Members>(Members members)) {
            for (EtcdMember member : members.members()) {
                first = first == null || member.id() < first.id() ? member : first;
            }
        }
        return first != null && first.name().equals(self.value());
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
