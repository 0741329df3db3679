package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.quorum.SyncCandidates;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps synchronous replication on while a cluster comes back from a restart.
///
/// A leader without standbys commits alone, unless the mode is strict. After a restart, however,
/// the standbys are merely still starting, and the next failure would find none of them eligible.
/// The first leader therefore acts as in strict mode until a standby is back, or the timeout ends.
///
/// @param isStarting whether this agent has not been part of a running cluster yet.
/// @param since when this member, as the leader, began to wait; null if it has not.
public record StandbyReturn(boolean isStarting, @Nullable Monotonic since) {

    static final Duration TIMEOUT = Duration.ofSeconds(30);

    static final StandbyReturn STARTING = new StandbyReturn(true, null);
    static final StandbyReturn RUNNING = new StandbyReturn(false, null);

    boolean isAwaited(Monotonic now) {
        return since != null && now.isBefore(since.plus(TIMEOUT));
    }

    StandbyReturn seen(Observation facts) {
        ClusterView view = facts.view();
        LocalPostgres postgres = facts.postgres();
        ServerStatus status = postgres.status();
        if (view == null) {
            return this;
        }
        if (since != null && noneCanConfirm(facts, view)) {
            return RUNNING;
        }
        SyncState sync = facts.config().synchronous().isOn() ? view.sync() : null;
        boolean isOwnKey = sync != null && sync.isLeader(facts.self().name());
        if (status != null && !status.inRecovery()) {
            boolean isServing = status.synchronous().admission() == ClientAdmission.OPEN;
            boolean hasStandby =
                    isOwnKey
                            && sync != null
                            && sync.standbys().stream()
                                    .anyMatch(it -> isBack(view.member(it), status));
            return !isAwaited(facts.now()) || (isServing && hasStandby) ? RUNNING : this;
        }
        if (facts.lease() instanceof LeaderLease.HeldByOther) {
            boolean follows = status != null && status.streaming();
            return isStarting && !follows ? STARTING : RUNNING;
        }
        if (facts.lease() instanceof LeaderLease.Vacant) {
            // The wait begins again with the next term, because an election can outlast it.
            return isStarting ? STARTING : RUNNING;
        }
        // A leader that was demoted, for example during an outage of etcd, returns in the same way.
        boolean returns =
                isStarting
                        ? postgres.isDown() || postgres.isStandby()
                        : isOwnKey && postgres.isStandby();
        return since == null
                        && returns
                        && facts.lease() instanceof LeaderLease.Held
                        && sync != null
                        && !sync.standbys().isEmpty()
                ? new StandbyReturn(isStarting, facts.now())
                : this;
    }

    /// Returns whether every other member is back, and has tags that keep it from confirming
    /// commits.
    private static boolean noneCanConfirm(Observation facts, ClusterView view) {
        ClusterRecord record = facts.knowledge().record();
        List<Member> others =
                view.members().stream()
                        .filter(it -> !it.name().equals(facts.self().name()))
                        .toList();
        return !others.isEmpty()
                && others.stream().allMatch(it -> it.tags().neverSynchronous())
                && (record == null
                        || record.members().keySet().stream()
                                .allMatch(it -> view.member(it) != null));
    }

    /// A standby can stream before its record says so, and the leader would not choose it until
    /// then.
    private static boolean isBack(@Nullable Member standby, ServerStatus primary) {
        return standby != null
                && standby.state() == MemberState.RUNNING
                && standby.reportsStreaming()
                && primary.timeline().equals(standby.timeline())
                && SyncCandidates.flushed(primary, standby.name().value()) != null;
    }
}
