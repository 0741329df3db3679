package io.tamada.node;

import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.MemberName;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.runtime.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles the operator's requests to a running node: to leave the cluster permanently, and to
/// recover etcd after the loss of its majority.
final class OperatorRequests {

    private static final Logger LOG = LoggerFactory.getLogger(OperatorRequests.class);

    private static final Duration RESPONSE_PICKUP_TIMEOUT = Duration.ofSeconds(2);

    /// When a cluster shrinks to two nodes, the standby leaves etcd and returns as a learner. A
    /// request to leave waits this long for its return.
    private static final Duration LEARNER_TIMEOUT = Duration.ofSeconds(30);

    private final MemberName name;
    private final OperatorRequest leave;
    private final OperatorRequest recoverEtcd;
    private final OperatorRequest checkRecovery;
    private final EtcdLeaveCheck etcdCheck;
    private final MajorityRecovery majorityLost;
    private volatile boolean leaving;
    private @Nullable Deadline learnerDeadline;

    OperatorRequests(
            Path volume, MemberName name, EtcdLeaveCheck etcdCheck, MajorityRecovery majorityLost) {
        this.name = name;
        this.leave = OperatorRequest.leave(volume);
        this.recoverEtcd = OperatorRequest.recoverEtcd(volume);
        this.checkRecovery = OperatorRequest.checkRecovery(volume);
        this.etcdCheck = etcdCheck;
        this.majorityLost = majorityLost;
    }

    /// Returns whether this process is stopping because the node leaves the cluster permanently.
    boolean isLeaving() {
        return leaving;
    }

    /// Starts the shutdown of this process if the node was asked to leave and can do so safely.
    void pollLeave(@Nullable Snapshot snapshot) {
        if (leaving || leave.isForced() == null) {
            learnerDeadline = null;
            return;
        }
        String against = etcdCheck.whyNot();
        if (EtcdLeaveCheck.ONLY_NODE.equals(against) && waitsForLearner(snapshot)) {
            return;
        }
        learnerDeadline = null;
        if (against == null && snapshot != null && snapshot.view() != null) {
            against =
                    PostgresLeaveCheck.whyNot(
                            snapshot.view(), name, snapshot.config().synchronous().isOn());
        }
        if (against != null) {
            LOG.warn("refused the request to leave the cluster permanently: {}", against);
            leave.respond(new OperatorRequest.OperatorResponse(false, against));
            return;
        }
        LOG.info("received a request to leave the cluster permanently");
        leaving = true;
        PosixKill.SignalResult _ =
                PosixKill.signal(ProcessHandle.current().pid(), PosixKill.SIGTERM);
    }

    private boolean waitsForLearner(@Nullable Snapshot snapshot) {
        if (learnerDeadline == null) {
            if (snapshot == null
                    || snapshot.view() == null
                    || snapshot.view().agents().size() < 2) {
                return false;
            }
            learnerDeadline = Deadline.after(LEARNER_TIMEOUT);
        }
        return !learnerDeadline.hasPassed();
    }

    void respondToLeave(boolean hasLeft) throws InterruptedException {
        leave.respond(
                new OperatorRequest.OperatorResponse(
                        hasLeft,
                        hasLeft
                                ? "it has left its cluster"
                                : "the other nodes did not remove it in time"));
        // The requesting command runs in this container, which stops when this process exits. The
        // command needs time to read the response first.
        Thread.sleep(RESPONSE_PICKUP_TIMEOUT);
    }

    /// @return whether a recovery was requested.
    boolean pollRecovery() throws InterruptedException {
        Boolean forced = awaited(checkRecovery);
        if (forced != null) {
            checkRecovery.respond(majorityLost.check(forced));
        }
        forced = awaited(recoverEtcd);
        if (forced != null) {
            LOG.warn("received a request to recover etcd with this node as its only member");
            OperatorRequest.OperatorResponse answer = majorityLost.standAlone(forced);
            answer.message().lines().forEach(line -> LOG.warn("{}", line));
            recoverEtcd.respond(answer);
        }
        return forced != null;
    }

    /// An abandoned request must not create a second cluster at a later start.
    private static @Nullable Boolean awaited(OperatorRequest request) {
        return request.isWaitedFor(OperatorRequest.RECOVERY_AWAITED) ? request.isForced() : null;
    }
}
