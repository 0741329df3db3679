package io.tamada.features.observability.events;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.TermCauses;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.failover.LeaderChangeDetector;
import io.tamada.core.lease.LeaseState;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Records the event `failover_started`. A failed leader cannot do that, so the Tamada standby
/// whose name sorts first watches the leader's lease.
final class FailoverAnnouncer {

    private static final Duration LEASE_POLL_INTERVAL = Duration.ofSeconds(1);

    private final MemberName self;
    private final ClusterChangeDetector.StoredCauseLookup causes;
    private final LongFunction<@Nullable LeaseState> leases;
    private @Nullable Monotonic polledAt;
    private @Nullable LeaseState lease;
    private @Nullable LeaderChange failover;

    FailoverAnnouncer(
            MemberName self,
            ClusterChangeDetector.StoredCauseLookup causes,
            LongFunction<@Nullable LeaseState> leases) {
        this.self = self;
        this.causes = causes;
        this.leases = leases;
    }

    /// Returns the log with the announcement of a failover that has not been announced yet.
    EventLog apply(EventLog log, Snapshot snapshot, Instant now) {
        ClusterView view = snapshot.view();
        boolean responsible =
                view != null
                        && isFirstStandby(view)
                        && view.revision() >= log.told().revision()
                        && !log.told().leader().isEmpty()
                        && !snapshot.failsafeActive();
        failover =
                view != null && responsible ? detect(log.told(), view, snapshot.at(), now) : null;
        ClusterEvent last = log.newest(EventKind.FAILOVER_STARTED);
        if (failover == null || (last != null && last.episode() == log.told().epoch())) {
            return log;
        }
        String leader = log.told().leader();
        ClusterEvent event =
                ClusterEvent.of(
                                EventKind.FAILOVER_STARTED,
                                leader,
                                "a failover from " + leader + " is in progress")
                        .withReason(failover.detail());
        return log.plus(List.of(event), now);
    }

    /// Whether this member has to deliver webhooks in place of a failed leader.
    boolean replacesLeader() {
        return failover != null;
    }

    private boolean isFirstStandby(ClusterView view) {
        return view.members().stream()
                .filter(member -> member.isTamada() && !member.equals(view.leaderMember()))
                .map(Member::name)
                .min(Comparator.naturalOrder())
                .filter(self::equals)
                .isPresent();
    }

    private @Nullable LeaderChange detect(
            PublishedState published, ClusterView view, Monotonic at, Instant now) {
        LeaderKey key = view.leader();
        // In failsafe mode, a leader may continue without renewing its lease.
        if (key != null
                && !(view.config() != null && view.config().failsafeMode())
                && (polledAt == null || at.isAtOrAfter(polledAt.plus(LEASE_POLL_INTERVAL)))) {
            polledAt = at;
            lease = leases.apply(key.leaseId());
        }
        var evidence = LeaderChange.Evidence.none(now.toEpochMilli()).withLease(lease);
        LeaderChange change = new LeaderChangeDetector(view, evidence).detect();
        if (change == null || change.kind() != LeaderChange.LeaderChangeKind.FAILOVER) {
            return null;
        }
        boolean confirmed =
                key == null
                        ? endedUnplanned(published, view)
                        : key.createRevision() == published.epoch()
                                && change.phase() == LeaderChange.LeaderChangePhase.LEASE_EXPIRY;
        return confirmed ? change : null;
    }

    /// A leader that has stepped down keeps its member key, and records its reason shortly after.
    private boolean endedUnplanned(PublishedState published, ClusterView view) {
        LeaderTerm.Transition end = causes.endOf(published.epoch());
        return end == null ? view.member(published.leader()) == null : !TermCauses.isPlanned(end);
    }
}
