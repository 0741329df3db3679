package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.failover.PromotionFacts;
import io.tamada.core.failover.PromotionFacts.WalPoint;
import io.tamada.core.failover.PromotionRule;
import io.tamada.core.failover.PromotionVerdict;
import io.tamada.core.failover.SyncRace;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ServerStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies [PromotionRule] to the holder of the leader lock.
///
/// The lock alone does not show that its holder has every acknowledged commit. An earlier run or
/// release of the agent may have acquired it, or a request that has been withdrawn since.
final class NewLeaderRules {

    private NewLeaderRules() {}

    /// Makes a standby's decision remember what the comparison with the other members has shown.
    static Decision elected(Observation seen, Decision decision) {
        ClusterView view = seen.view();
        ServerStatus status = seen.postgres().status();
        if (view == null || status == null || !status.inRecovery()) {
            return decision;
        }
        return decision.remembering(
                new MemoryUpdate.Candidate(
                        seen.memory()
                                .candidate()
                                .elected(
                                        verdict(seen, view, status).hasEveryCommit()
                                                ? new CandidateMemory.Proof(view.sync())
                                                : null,
                                        WalFetchRules.sources(seen, view, status))));
    }

    static PromotionVerdict verdict(Observation seen, ClusterView view, ServerStatus status) {
        return PromotionRule.decide(
                new PromotionFacts.Election(
                        seen.self().name(),
                        WalPoint.of(status),
                        seen.config(),
                        view,
                        seen.peers()));
    }

    /// Returns whether the leader must compare itself with the other members before its promotion.
    static boolean lacksProof(
            MemberName self,
            ServerStatus status,
            ClusterConfig config,
            ClusterView view,
            CandidateMemory memory) {
        return SyncRace.active(config, view) != null
                && view.initialization() instanceof Initialization.Done
                && !memory.proves(view)
                && !isAuthorized(self, view)
                && !PromotionRule.decide(
                                new PromotionFacts.Election(
                                        self, WalPoint.of(status), config, view, List.of()))
                        .isSafe();
    }

    private static boolean isAuthorized(MemberName self, ClusterView view) {
        FailoverRequest request = view.failover();
        return request != null && request.isCandidate(self) && request.acceptsLoss();
    }

    /// Returns what the leader does first, or null if it can be promoted or can lead a standby
    /// cluster.
    static @Nullable Decision beforeLeading(
            Observation seen, ClusterView view, ServerStatus status) {
        CandidateMemory memory = seen.memory().candidate();
        Decision fetches = WalFetchRules.asLeader(seen, status);
        if (fetches != null
                || !lacksProof(seen.self().name(), status, seen.config(), view, memory)) {
            return fetches;
        }
        PromotionVerdict verdict = verdict(seen, view, status);
        return verdict.isSafe()
                ? elected(
                        seen,
                        new Decision(RuleId.LEADER_VERIFIED, "", Plans.alive(seen), Plans.NO_DELAY))
                : new Decision(
                        RuleId.LEADER_LACKS_COMMITS,
                        verdict.reasons(),
                        Plans.stepDown(seen, RuleId.LEADER_LACKS_COMMITS.message()),
                        Plans.NO_DELAY);
    }

    /// Returns what the leader of a standby cluster does first, or null if nothing is due.
    ///
    /// The `sync` key of a demoted cluster is deleted once it no longer applies. Until then, a
    /// leader that an operator has forced records itself in the key, as a promotion would.
    static @Nullable Decision asStandbyLeader(
            Observation seen, ClusterView view, ServerStatus status) {
        Decision first = beforeLeading(seen, view, status);
        SyncState sync = view.sync();
        MemberName self = seen.self().name();
        if (first != null || sync == null) {
            return first;
        }
        if (SyncRace.active(seen.config(), view) == null) {
            return writeSync(seen, RuleId.SYNC_ENDS, SyncState.NONE);
        }
        return !sync.isLeader(self)
                        && isAuthorized(self, view)
                        && !seen.memory().candidate().proves(view)
                ? writeSync(seen, RuleId.SYNC_PUBLISHES, SyncState.leaderOnly(self))
                : null;
    }

    private static Decision writeSync(Observation seen, RuleId rule, SyncState state) {
        return new Decision(
                rule, "", Plans.alive(seen, new Action.WriteSync(state)), Plans.NO_DELAY);
    }
}
