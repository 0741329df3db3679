package io.tamada.core.loop;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Detects that `tamada node recover-etcd` was run on this node's learner. A sole voting member is
/// a majority by itself, so without this check it would run a second etcd cluster when it comes
/// back.
final class RecoveryWatch {

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    /// The sole voting member delays its start by this long for a learner that does not respond. It
    /// cannot wait indefinitely, because the learner may be down, or may itself be waiting for the
    /// voting member.
    private static final Duration START_DELAY = Duration.ofSeconds(20);

    private final EtcdCluster cluster;

    /// The ID of the learner that reported in the last poll that it is a voting member under
    /// another etcd leader; zero if there is none.
    private long independent;

    /// Whether no learner could have been recovered, or the learner has confirmed that it was not.
    private boolean confirmed;

    private @Nullable Monotonic stoppedSince;

    RecoveryWatch(EtcdCluster cluster) {
        this.cluster = cluster;
    }

    /// Polls the status of the learners. This must be called before the member list is read. A
    /// voting member never becomes a learner, so a list that is read later and still shows the
    /// member as a learner comes from a diverged etcd cluster.
    void poll(@Nullable KnownCluster known) {
        independent = 0;
        confirmed = true;
        if (known == null || !isOnlyVoter(known)) {
            return;
        }
        for (EtcdMember member : known.members()) {
            if (!member.learner() || member.clientUrls().isEmpty()) {
                continue;
            }
            EtcdMemberStatus status =
                    cluster.status(member.clientUrls().getFirst(), STATUS_TIMEOUT)
                                            instanceof
                                            EtcdResult.Done<EtcdMemberStatus>(
                                                    EtcdMemberStatus answer)
                                    && answer.memberId() == member.id()
                            ? answer
                            : null;
            confirmed &= status != null && status.learner();
            if (status != null
                    && !status.learner()
                    && status.leaderId() != 0
                    && status.leaderId() != known.memberId()) {
                independent = member.id();
            }
        }
    }

    private static boolean isOnlyVoter(KnownCluster known) {
        return known.members().stream()
                .allMatch(member -> member.learner() != (member.id() == known.memberId()));
    }

    /// Returns whether the local etcd member has to wait before it is started.
    boolean delaysStart(boolean running, Monotonic now) {
        if (running || confirmed) {
            stoppedSince = null;
            return false;
        }
        if (stoppedSince == null) {
            stoppedSince = now;
        }
        return stoppedSince.until(now).compareTo(START_DELAY) < 0;
    }

    boolean isSuperseded(@Nullable Members read) {
        return read != null
                && read.members().stream()
                        .anyMatch(member -> member.learner() && member.id() == independent);
    }
}
