package io.tamada.features.pooler;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.postgres.Upstream;
import io.tamada.postgres.pooler.ReplacementWatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The server that a pooler routes to.
///
/// @param primary whether the server must be a primary.
record PoolTarget(MemberName member, Upstream server, boolean primary) {

    /// Chooses among the servers that have replaced this cluster. Readers go to a standby, if
    /// possible on this machine. The name is no member's, so no planned stop pauses the pooler.
    static PoolTarget ofReplacement(
            PoolerAccess access,
            ReplacementWatch.ReplacementRoles roles,
            ClusterView view,
            MemberName self) {
        Member own = view.member(self);
        Upstream here = own == null ? null : Upstream.ofConnUrl(own.connUrl());
        boolean writes = access == PoolerAccess.READ_WRITE;
        Upstream server =
                writes
                        ? roles.primary()
                        : roles.standbys().stream()
                                .min(
                                        Comparator.comparing(it ->
                                                here == null || !it.host().equals(here.host())))
                                .orElse(roles.primary());
        return new PoolTarget(new MemberName(server.toString()), server, writes);
    }

    /// Returns the targets that writers can have after a takeover.
    static List<PoolTarget> takeoverCandidates(ClusterView view) {
        List<PoolTarget> candidates = new ArrayList<>();
        for (Member member : view.members()) {
            Upstream server = Upstream.ofConnUrl(member.connUrl());
            if (server != null && view.sync() != null && view.sync().lists(member.name())) {
                candidates.add(new PoolTarget(member.name(), server, true));
            }
        }
        return candidates;
    }

    /// Chooses the target. Writers go to the leader. Readers go to this node's own standby, or else
    /// to one in its site, or else to any standby, or else to the leader.
    ///
    /// @param shunned members that must not get readers now, whatever state they have published.
    /// @return null if no member qualifies.
    static @Nullable PoolTarget of(
            PoolerAccess access, ClusterView view, MemberName self, Set<MemberName> shunned) {
        Member leader = view.leaderMember();
        boolean writes = access == PoolerAccess.READ_WRITE;
        Member chosen =
                writes
                        ? leader
                        : view.members().stream()
                                .filter(member ->
                                        !member.equals(leader)
                                                && !shunned.contains(member.name())
                                                && member.role() == MemberRole.REPLICA
                                                && MemberHealth.problem(view, member) == null
                                                && !member.tags().noLoadBalance())
                                .min(
                                        Comparator.comparing((Member member) ->
                                                        !member.name().equals(self))
                                                .thenComparing(member ->
                                                        !Objects.equals(
                                                                member.site(), view.siteOf(self)))
                                                .thenComparing(Member::name))
                                .orElse(leader);
        Upstream server = chosen == null ? null : Upstream.ofConnUrl(chosen.connUrl());
        return chosen == null || server == null
                ? null
                : new PoolTarget(
                        chosen.name(),
                        server,
                        writes && (view.config() == null || !view.config().standbyCluster()));
    }
}
