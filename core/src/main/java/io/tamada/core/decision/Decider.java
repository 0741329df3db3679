package io.tamada.core.decision;

import io.tamada.core.member.Member;
import org.jspecify.annotations.Nullable;

/// Makes the decision of one HA loop cycle. It takes an [Observation] and returns the matching
/// rule, its plan, and the facts to remember. The function is pure: the same observation always
/// gives the same decision.
public final class Decider {

    private Decider() {}

    public static Decision decide(Observation seen) {
        if (seen.self().witness()) {
            return WitnessRules.decide(seen);
        }
        Decision decision = TakeoverRules.addTo(seen, RegionHoldRules.applyTo(seen, byRule(seen)));
        // Three additions apply whichever rule matched. Slots are maintained if the server keeps
        // running unchanged, failing storage is checked sooner, and the rebuild lock is released if
        // it is no longer needed.
        decision = SlotRules.addTo(seen, decision);
        decision = StorageRules.watchful(seen, decision);
        return RebuildLockPlans.settle(seen, decision);
    }

    private static Decision byRule(Observation seen) {
        return switch (Situation.of(seen)) {
            case Situation.ShuttingDown() -> ShutdownRules.decide(seen);
            case Situation.DcsUnreachable() -> DcsOutageRules.decide(seen);
            case Situation.StoppedForRestore restore ->
                    RestoreRules.decide(seen, restore.view(), restore.reason());
            case Situation.Paused paused -> MaintenanceRules.decide(seen, paused.view());
            case Situation.TaskRunning underWay -> ServerTaskRules.decide(seen, underWay.task());
            case Situation.DirectoryUnusable unusable ->
                    BootstrapRules.unusable(seen, unusable.reason());
            case Situation.ForeignSystem foreign ->
                    BootstrapRules.foreign(seen, foreign.own(), foreign.cluster());
            case Situation.WithoutData without ->
                    BootstrapRules.withoutData(seen, without.view(), without.directory());
            case Situation.Leading leading -> LeaseHolderRules.decide(seen, leading);
            case Situation.LeaseOfPreviousRun former ->
                    LeaseHolderRules.previousRun(seen, former.view());
            case Situation.Following following -> StandbyRules.decide(seen, following);
            case Situation.Leaderless leaderless -> LeaderlessRules.decide(seen, leaderless);
        };
    }

    /// Returns the failsafe round that replaces the decision's request for the leader lock if the
    /// DCS does not confirm it, or null if there is none.
    public static Action.@Nullable AskFailsafe fallback(Observation seen, Decision decision) {
        return FailsafePlans.fallback(seen, decision);
    }

    /// Returns the record that this member would publish now.
    public static Member ownRecord(Observation seen) {
        return Plans.self(seen);
    }
}
