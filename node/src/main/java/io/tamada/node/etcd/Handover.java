package io.tamada.node.etcd;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.core.port.EtcdCluster.Reply;
import io.tamada.core.port.EtcdCluster.Status;
import io.tamada.platform.supervision.SupervisedProcess;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Transfers the etcd leadership to another member before the local member is stopped, because an
/// election would block lease renewals for several seconds. The transfer is attempted once, and
/// takes at most a few seconds.
final class Handover {

    private static final Logger LOG = LoggerFactory.getLogger(Handover.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final EtcdCluster cluster;

    Handover(EtcdCluster cluster) {
        this.cluster = cluster;
    }

    void before(SupervisedProcess ending) {
        String self = ownUrl(ending.argument("listen-client-urls"));
        if (self == null
                || !(cluster.status(self, TIMEOUT) instanceof Reply.Done<Status>(Status ours))
                || ours.leaderId() != ours.memberId()
                || !(cluster.members(TIMEOUT) instanceof Reply.Done<Members>(Members members))) {
            return;
        }
        EtcdMember best = null;
        long furthest = -1;
        for (EtcdMember member : members.members()) {
            if (member.id() != ours.memberId()
                    && !member.learner()
                    && !member.clientUrls().isEmpty()
                    && cluster.status(member.clientUrls().getFirst(), TIMEOUT)
                            instanceof Reply.Done<Status>(Status status)
                    && status.raftIndex() > furthest) {
                best = member;
                furthest = status.raftIndex();
            }
        }
        if (best != null) {
            Reply<Void> moved = cluster.moveLeader(self, best.id(), TIMEOUT);
            LOG.info(
                    "etcd's leadership goes to {}: {}",
                    best.name(),
                    moved instanceof Reply.Done ? "done" : moved);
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
