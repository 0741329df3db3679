package io.tamada.node.etcd;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.platform.supervision.SupervisedProcess;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Transfers the etcd leadership to another member before the local member is stopped, because an
/// election would block lease renewals for several seconds. The transfer is attempted once, and
/// takes at most a few seconds.
final class EtcdLeaderTransfer {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdLeaderTransfer.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final EtcdCluster cluster;

    EtcdLeaderTransfer(EtcdCluster cluster) {
        this.cluster = cluster;
    }

    void before(SupervisedProcess ending) {
        String self = ownUrl(ending.argument("listen-client-urls"));
        if (self == null
                || !(cluster.status(self, TIMEOUT)
                        instanceof EtcdResult.Done<EtcdMemberStatus>(EtcdMemberStatus ours))
                || ours.leaderId() != ours.memberId()
                || !(cluster.members(TIMEOUT)
                        instanceof EtcdResult.Done<Members>(Members members))) {
            return;
        }
        EtcdMember best = null;
        long furthest = -1;
        for (EtcdMember member : members.members()) {
            if (member.id() != ours.memberId()
                    && !member.learner()
                    && !member.clientUrls().isEmpty()
                    && cluster.status(member.clientUrls().getFirst(), TIMEOUT)
                            instanceof EtcdResult.Done<EtcdMemberStatus>(EtcdMemberStatus status)
                    && status.raftIndex() > furthest) {
                best = member;
                furthest = status.raftIndex();
            }
        }
        if (best != null) {
            EtcdResult<Void> moved = cluster.moveLeader(self, best.id(), TIMEOUT);
            LOG.info(
                    "transferring the etcd leadership to {}: {}",
                    best.name(),
                    moved instanceof EtcdResult.Done ? "done" : moved);
        }
    }

    /// Returns a URL of the local member that uses the same scheme as the URLs of the other
    /// members.
    private static @Nullable String ownUrl(@Nullable String listeners) {
        if (listeners == null) {
            return null;
        }
        return listeners
                .split(",", 2)[0]
                .replace("//0.0.0.0:", "//127.0.0.1:")
                .replace("//[::]:", "//[::1]:");
    }
}
