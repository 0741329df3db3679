package io.tamada.core.switchover;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import org.jspecify.annotations.Nullable;

/// Breaks a tie between candidates in favor of one that sorts text as the last leader did.
///
/// Only a member that is known to differ defers, and only to one that is known to match. All
/// members read these facts from etcd, so two of them cannot defer to each other.
public final class CollationPreference {

    private CollationPreference() {}

    /// Whether the peer wins against this member if both have the same WAL position.
    public static boolean isPreferred(MemberName peer, MemberName self, ClusterView view) {
        Member theirs = view.member(peer);
        Member own = view.member(self);
        CollationVersions leader = view.leaderCollations();
        return theirs != null
                && own != null
                && theirs.tags().failoverPriority() == own.tags().failoverPriority()
                && own.collations().differsFrom(leader)
                && theirs.collations().matches(leader);
    }

    /// Returns the warning for a promotion of this member, or null if no version differs.
    public static @Nullable String warning(String candidate, ClusterView view) {
        Member member = view.member(candidate);
        CollationVersions leader = view.leaderCollations();
        return member == null || !member.collations().differsFrom(leader)
                ? null
                : "%s has other collation versions (%s) than the previous primary (%s). Indexes on text may return wrong results on %1$s until you rebuild them with REINDEX."
                        .formatted(candidate, member.collations(), leader);
    }
}
