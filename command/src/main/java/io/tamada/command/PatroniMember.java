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
    public static final String NOT_REPORTED =
            "does not tell what it decides: its agent is a Patroni";

    private PatroniMember() {}

    /// Returns why the member is not eligible as the next leader, or null if no reason is known.
    public static @Nullable String whyNot(ClusterView view, Member member) {
        if (member.state() != MemberState.RUNNING) {
            return "its server does not run";
        }
        if (member.tags().neverLeads()) {
            return "its tags say that it never leads";
        }
        if (view.leader() != null && !member.reportsStreaming()) {
            return "it does not stream";
        }
        return view.config() == null
                ? null
                : SyncRace.whyForbidden(member.name(), view.config(), view);
    }
}
