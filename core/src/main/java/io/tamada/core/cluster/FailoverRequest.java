package io.tamada.core.cluster;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Timeline;
import org.jspecify.annotations.Nullable;

/// The `failover` key, which requests a failover, or a switchover if `leader` is set.
///
/// @param leader the member that is to step down; null if there is no leader or any leader is
///     meant.
/// @param candidate the member that is to take over; null for the best candidate.
/// @param scheduledAt the scheduled time as it was written; null for an immediate request.
/// @param scheduledEpochMillis the scheduled time in milliseconds since 1970; null if the time is
///     absent or invalid.
/// @param revision the modification revision of the key. A request is cleared only if it is
///     unchanged.
public record FailoverRequest(
        @Nullable String leader,
        @Nullable String candidate,
        @Nullable String scheduledAt,
        @Nullable Long scheduledEpochMillis,
        long revision,
        FailoverOptions options) {

    /// What a request can say beyond the members and the time.
    ///
    /// @param allowSlotLoss whether a switchover proceeds without copies of logical slots.
    /// @param formerPrimaryOff the cluster's newest timeline at the moment when the operator
    ///     confirmed that the former primary is off; null without such a confirmation.
    /// @param site the site of the new leader, if no candidate is named; null for any site.
    /// @param lossless whether the operator was told that the failover loses nothing, so that the
    ///     candidate must verify this.
    @RecordBuilder
    public record FailoverOptions(
            StopOptions stop,
            boolean allowSlotLoss,
            @Nullable Timeline formerPrimaryOff,
            @Nullable String site,
            boolean lossless)
            implements FailoverRequestFailoverOptionsBuilder.With {

        public static final FailoverOptions NONE =
                new FailoverOptions(StopOptions.DEFAULT, false, null);

        public FailoverOptions(
                StopOptions stop, boolean allowSlotLoss, @Nullable Timeline formerPrimaryOff) {
            this(stop, allowSlotLoss, formerPrimaryOff, null, false);
        }
    }

    /// A request as Patroni writes it.
    public FailoverRequest(
            @Nullable String leader,
            @Nullable String candidate,
            @Nullable String scheduledAt,
            @Nullable Long scheduledEpochMillis,
            long revision) {
        this(leader, candidate, scheduledAt, scheduledEpochMillis, revision, FailoverOptions.NONE);
    }

    /// Whether the request may stay pending for a while, and can therefore be cancelled.
    public boolean isCancellable() {
        return scheduledAt != null || options.stop().waitTime().isPositive();
    }

    /// Whether the candidate may be promoted although it may lack acknowledged commits.
    public boolean acceptsLoss() {
        return leader == null && !options.lossless();
    }

    /// Whether a member has acquired the leader lock since this failover was requested. The
    /// operator has authorized one promotion, which does not cover the commits of a later primary.
    public boolean isSpent(ClusterView view) {
        return leader == null && revision < view.claimRevision();
    }

    public boolean isCandidate(MemberName member) {
        return member.value().equals(candidate);
    }

    /// Whether the request names this member, its site, or neither a candidate nor a site.
    public boolean allows(MemberName member, ClusterView view) {
        if (candidate != null) {
            return isCandidate(member);
        }
        return options.site() == null || options.site().equals(view.siteOf(member));
    }

    public boolean isLeader(MemberName member) {
        return member.value().equals(leader);
    }

    @Override
    public String toString() {
        return "from "
                + (leader == null ? "the current leader" : leader)
                + " to "
                + (candidate == null ? "the best candidate" : candidate)
                + (candidate == null && options.site() != null
                        ? " in the site " + options.site()
                        : "")
                + (scheduledAt == null ? "" : " at " + scheduledAt);
    }
}
