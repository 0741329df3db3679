package io.tamada.node;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.dcs.EtcdSpaceReclaimer;
import java.time.Duration;
import java.util.Comparator;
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
            boolean continuesSoon = false;
            try {
                continuesSoon = step();
            } catch (RuntimeException bug) {
                LOG.error(
                        "reclaiming space in etcd failed because of a bug; it will be retried",
                        bug);
            }
            try {
                Thread.sleep(continuesSoon ? CONTINUE_DELAY : INTERVAL);
            } catch (InterruptedException closing) {
                return;
            }
        }
    }

    /// Returns whether the next step should follow soon. Compaction and defragmentation slow etcd
    /// down, so a timeout is likely while it is full, and must not cost a whole interval.
    private boolean step() {
        if (!(cluster.members(TIMEOUT) instanceof EtcdResult.Done<Members>(Members members))) {
            return upkeep.isUrgent();
        }
        return isOurs(members) && (upkeep.step() != null || upkeep.isUrgent());
    }

    private boolean isOurs(Members members) {
        return members.members().stream()
                .min(Comparator.comparingLong(EtcdMember::id))
                .filter(first -> first.name().equals(self.value()))
                .isPresent();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
