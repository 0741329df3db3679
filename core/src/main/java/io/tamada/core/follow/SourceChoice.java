package io.tamada.core.follow;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.wal.Lsn;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Where a member takes its data from: the leader, unless the tags `replicatefrom` or `clonefrom`
/// name somebody better. pg_rewind is not asked for here: its source is always the leader.
public final class SourceChoice {

    private static final long MAX_SOURCE_LAG_BYTES = 64L << 20;

    private SourceChoice() {}

    /// Whom a standby streams from: the member that its `replicatefrom` names while that one
    /// streams itself on the leader's timeline, else the leader.
    ///
    /// Two members that name each other, directly or by way of others, would wait for each other
    /// for ever once the leader is gone from between them: then the leader is followed.
    @SuppressWarnings("InvalidParam")
    public static Member ofReplication(
            MemberName self, @Nullable MemberName replicateFrom, ClusterView view, Member leader) {
        Member named = replicateFrom == null ? null : view.member(replicateFrom);
        return named != null
                        && isFit(named, self, leader)
                        && !leadsBackTo(self, named, view, leader)
                ? named
                : leader;
    }

    /// Returns the source of a base backup. A member of the same site comes first: a standby that
    /// is tagged `clonefrom`, then the leader, then another standby that is up to date. Without
    /// one, the source is a tagged standby of any site, or else the leader.
    ///
    /// @param site the site of the member that is cloned; null if it has none.
    public static Member ofBaseBackup(
            MemberName self, @Nullable String site, ClusterView view, Member leader) {
        Predicate<Member> isLocal = it -> site != null && site.equals(it.site());
        Predicate<Member> isTagged = it -> it.tags().cloneFrom();
        Function<Predicate<Member>, Optional<Member>> mostAdvanced =
                condition ->
                        view.members().stream()
                                .filter(it -> isFit(it, self, leader) && condition.test(it))
                                .max(Comparator.comparing(SourceChoice::position));
        return mostAdvanced
                .apply(isLocal.and(isTagged))
                .or(() -> Optional.of(leader).filter(isLocal))
                .or(() -> mostAdvanced.apply(isLocal.and(it -> isUpToDate(it, view))))
                .or(() -> mostAdvanced.apply(isTagged))
                .orElse(leader);
    }

    /// The copy of a delayed standby would need WAL that the leader no longer has.
    private static boolean isUpToDate(Member standby, ClusterView view) {
        Lsn replayed = standby.replayedLocation();
        return replayed != null
                && view.leaderPosition().bytesSince(replayed) <= MAX_SOURCE_LAG_BYTES;
    }

    private static boolean isFit(Member member, MemberName self, Member leader) {
        return !member.name().equals(self)
                && !member.name().equals(leader.name())
                && member.state() == MemberState.RUNNING
                && member.role() == MemberRole.REPLICA
                && member.reportsStreaming()
                && member.timeline() != null
                && member.timeline().equals(leader.timeline())
                && Upstream.ofConnUrl(member.connUrl()) != null;
    }

    private static boolean leadsBackTo(
            MemberName self, Member first, ClusterView view, Member leader) {
        SortedSet<MemberName> passed = new TreeSet<>();
        Member member = first;
        while (member != null
                && !member.name().equals(leader.name())
                && passed.add(member.name())) {
            MemberName next = member.tags().replicateFrom();
            if (self.equals(next)) {
                return true;
            }
            member = next == null ? null : view.member(next);
        }
        return false;
    }

    private static Lsn position(Member member) {
        return member.walLocation() == null ? Lsn.ZERO : member.walLocation();
    }
}
