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

/// The rules by which a leader whose server is down lets a standby take over as quickly as
/// possible.
final class StepDownRules {

    /// A leader race among responsive members ends well within this time.
    private static final Duration HEAD_START = Duration.ofSeconds(1);

    /// Limits how long the server stays down while the release fails, for example because the DCS
    /// rejects writes.
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(1);

    private StepDownRules() {}

    /// Releases the leader lock after the server has crashed and none of its processes remain. The
    /// synchronous standbys have every acknowledged commit, and a promotion is faster than crash
    /// recovery.
    ///
    /// @return null if the server is to be restarted in place.
    static @Nullable Decision serverDied(Observation seen, ClusterView view) {
        boolean died = seen.postgres().hasDied() && seen.requestProgress() == null;
        // Member records can be up to one `ttl` old, so only members that have just responded are
        // considered.
        List<MemberName> answering =
                seen.peers().stream()
                        .filter(SwitchoverCheck::isReady)
                        .map(PeerReport::name)
                        .toList();
        if (!died
                || !EarlyRelease.applies(
                        seen.config(), view, seen.self().name(), seen.postgres().process())
                || seen.knowledge().suspicion().since() != null
                || !LeaseHolderRules.canAnyoneTakeOver(seen, view)
                || !SynchronousRules.canTakeOver(seen, view, answering)) {
            return null;
        }
        Monotonic since = seen.memory().primaryDownSince();
        return since != null && Plans.passed(seen, since, RELEASE_TIMEOUT)
                ? null
                : new Decision(
                        RuleId.SYNC_SERVER_DIED,
                        "",
                        Plans.stepDown(seen, RuleId.SYNC_SERVER_DIED.message()),
                        Plans.NO_DELAY);
    }

    /// Keeps the server of a former leader down for a moment. If it started now, the other members
    /// would wait until it could report whether it is a primary or a standby.
    ///
    /// @return null if the server is to be started.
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
