package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.EarlyRelease;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.member.MemberName;
import io.tamada.core.switchover.SwitchoverCheck;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A leader whose server is down makes way for a standby as fast as it can.
final class HandOverRules {

    /// A race among members that answer is over long before.
    private static final Duration HEAD_START = Duration.ofSeconds(1);

    /// A store that takes no writes must not keep the server down for longer.
    private static final Duration RELEASE_PATIENCE = Duration.ofSeconds(1);

    private HandOverRules() {}

    /// The server has died, and no process of it is left. Synchronous standbys have every
    /// acknowledged commit, and a promotion takes less than a crash recovery.
    ///
    /// @return null where the server is to start in place.
    static @Nullable Decision serverDied(Observation seen, ClusterView view) {
        boolean died = seen.postgres().hasDied() && seen.orderProgress() == null;
        // Their records may be a ttl old.
        List<MemberName> answering =
                seen.peers().stream()
                        .filter(SwitchoverCheck::isReady)
                        .map(PeerReport::name)
                        .toList();
        if (!died
                || !EarlyRelease.applies(
                        seen.config(), view, seen.self().name(), seen.postgres().process())
                || seen.knowledge().doubt().since() != null
                || !LeaseHolderRules.canAnyoneTakeOver(seen, view)
                || !SynchronousRules.canTakeOver(seen, view, answering)) {
            return null;
        }
        Monotonic since = seen.memory().primaryDownSince();
        return since != null && Plans.passed(seen, since, RELEASE_PATIENCE)
                ? null
                : new Decision(
                        RuleId.SYNC_SERVER_DIED,
                        "",
                        Plans.handOver(seen, RuleId.SYNC_SERVER_DIED.sentence()),
                        Plans.AT_ONCE);
    }

    /// The others wait for a former leader whose server starts, until it can say as what. So it
    /// stays down for a moment.
    ///
    /// @return null where it is to start.
    static @Nullable Decision othersFirst(Observation seen, ClusterView view) {
        ClusterRecord record = seen.knowledge().record();
        Monotonic since = seen.memory().leaderlessSince();
        return record != null
                        && seen.self().name().equals(record.leader())
                        && since != null
                        && !Plans.passed(seen, since, HEAD_START)
                        && LeaseHolderRules.canAnyoneTakeOver(seen, view)
                ? new Decision(
                        RuleId.RACE_LEFT_TO_OTHERS,
                        "",
                        Plans.alive(seen),
                        seen.now().until(since.plus(HEAD_START)))
                : null;
    }
}
