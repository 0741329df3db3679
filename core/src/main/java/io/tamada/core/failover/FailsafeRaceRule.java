package io.tamada.core.failover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Timeline;
import org.jspecify.annotations.Nullable;

/// A member may not race because of failsafe mode (Patroni's rule): a leader that has lost the
/// store asks those that the `failsafe` key names and nobody else, so nobody else may take its
/// place. An operator can override this by confirming that the former primary is off.
public final class FailsafeRaceRule {

    private FailsafeRaceRule() {}

    public static @Nullable String whyNotAsked(
            MemberName self, ClusterConfig config, ClusterView view) {
        boolean asked =
                !config.failsafeMode() || view.failsafe().isEmpty() || view.failsafe().names(self);
        return asked || isOverridden(self, view)
                ? null
                : "failsafe_mode is on and the last leader did not name it in the failsafe key";
    }

    /// The newest timeline that the store knows. Every promotion claims a newer one first.
    public static Timeline newestTimeline(ClusterView view) {
        Timeline claimed = view.claimedTimeline();
        Timeline current = view.history().current();
        return claimed != null && claimed.isAfter(current) ? claimed : current;
    }

    /// The operator's confirmation is about the primary of one timeline. If the request is still
    /// pending after another promotion, it says nothing about the new primary.
    private static boolean isOverridden(MemberName self, ClusterView view) {
        FailoverRequest request = view.failover();
        return request != null
                && view.leader() == null
                && request.leader() == null
                && request.scheduledAt() == null
                && request.isCandidate(self)
                && newestTimeline(view).equals(request.options().formerPrimaryOff());
    }
}
