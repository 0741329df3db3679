package io.tamada.features.observability.events;

import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.RuleId;
import io.tamada.core.decision.TermCauses;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.time.Monotonic;
import io.tamada.features.observability.journal.JournalEntry;
import io.tamada.platform.runtime.IsoTimestamp;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Remembers the decisions that explain why this member's term starts and ends. A decision takes
/// effect in a later cycle of the HA loop, and the cycles in between may decide about other things.
///
/// The caller asks for a cause first, and passes the snapshot of that cycle to [#observed]
/// afterwards.
final class TermCauseTracker {

    private @Nullable Decision acquisition;
    private @Nullable Decision stepDown;
    private @Nullable Monotonic leaseEnd;
    private @Nullable String storeFailure;

    void observed(Snapshot snapshot) {
        Decision decision = snapshot.decision();
        RuleId rule = decision.rule();
        LeaderLease lease = snapshot.lease();
        if (lease instanceof LeaderLease.Held
                || (lease instanceof LeaderLease.HeldByOther && rule != RuleId.TAKEOVER_DEPOSES)) {
            acquisition = null;
        } else if (TermCauses.explainsStart(rule)
                && (acquisition == null || rule != RuleId.LEADER_ADOPTS_FORMER_LIFE)) {
            // If the answer of etcd is lost, the member adopts the key that it has just acquired.
            acquisition = decision;
        }
        leaseEnd =
                switch (lease) {
                    case LeaderLease.Held(Monotonic until) -> until;
                    case LeaderLease.Unconfirmed(Monotonic until) -> until;
                    default -> null;
                };
        if (leaseEnd != null && TermCauses.explainsEnd(rule)) {
            stepDown = decision;
        } else if (leaseEnd == null || (lease instanceof LeaderLease.Held && !awaitsStop(rule))) {
            stepDown = null;
        }
        storeFailure = snapshot.storeFailure();
    }

    private static boolean awaitsStop(RuleId rule) {
        return rule == RuleId.OPERATION_RUNNING_AS_LEADER || rule == RuleId.OPERATION_STOP_HANGS;
    }

    /// The cause of a term that has just started.
    LeaderTerm.Transition start(Instant at) {
        return acquisition == null
                ? withoutRule(at, TermCauses.LOCK_ACQUIRED, "")
                : transition(acquisition, at);
    }

    /// The cause of a term that this snapshot shows to be over.
    LeaderTerm.Transition end(Snapshot snapshot, Instant at) {
        if (stepDown != null) {
            return transition(stepDown, at);
        }
        String failure = storeFailure == null ? snapshot.storeFailure() : storeFailure;
        String because = failure == null ? "" : "etcd was unreachable: " + failure;
        if (leaseEnd != null && snapshot.at().isAtOrAfter(leaseEnd)) {
            return withoutRule(at, TermCauses.LEASE_EXPIRED, because);
        }
        boolean keyIsGone =
                snapshot.lease() instanceof LeaderLease.Vacant
                        || snapshot.lease() instanceof LeaderLease.HeldByOther;
        String removal =
                snapshot.config().fastFailover() ? TermCauses.DEPOSED : TermCauses.KEY_REMOVED;
        return withoutRule(at, keyIsGone ? removal : TermCauses.LOCK_LOST, because);
    }

    /// The cause for an agent that exits as the leader; null if it has not decided to step down.
    LeaderTerm.@Nullable Transition endAtExit(Instant at) {
        return stepDown == null ? null : transition(stepDown, at);
    }

    private static LeaderTerm.Transition transition(Decision decision, Instant at) {
        return new LeaderTerm.Transition(
                IsoTimestamp.utc(at),
                decision.rule().code(),
                decision.rule().message(),
                JournalEntry.clean(decision.because()));
    }

    private static LeaderTerm.Transition withoutRule(Instant at, String message, String because) {
        return new LeaderTerm.Transition(
                IsoTimestamp.utc(at), TermCauses.LEASE, message, JournalEntry.clean(because));
    }
}
