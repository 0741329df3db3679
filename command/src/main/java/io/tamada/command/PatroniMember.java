package io.tamada.command;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.SyncRace;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import org.jspecify.annotations.Nullable;

/// Evaluates a member that runs Patroni. Patroni does not report whether it is eligible to become
/// the leader, so this is derived from the keys in etcd as far as possible.
public final class PatroniMember {

    /// The text that is shown in place of such a member's decision.
    public static final String NOT_REPORTED = "runs Patroni, which does not report its decisions";

    private PatroniMember() {}

    /// Returns why the member is not eligible as the next leader, or null if no reason is known.
    public static @Nullable String whyNot(ClusterView view, Member member) {
        if (member.state() != MemberState.RUNNING) {
            return "PostgreSQL is not running";
        }
        if (member.tags().neverLeads()) {
            return "its tags exclude it from failover";
        }
        if (view.leader() != null && !member.reportsStreaming()) {
            return "it is not streaming";
        }
        return view.config() == null
                ? null
                : SyncRace.whyForbidden(member.name(), view.config(), view);
    }
}
