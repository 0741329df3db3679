package io.tamada.command;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.SyncRace;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import org.jspecify.annotations.Nullable;

/// A member whose agent is a Patroni. It does not tell whether it may lead; etcd does, as far as
/// that goes.
public final class PatroniMember {

    /// What such a member is said to do when it is asked for its decision.
    public static final String TELLS_NOTHING =
            "does not tell what it decides: its agent is a Patroni";

    private PatroniMember() {}

    /// What speaks against it as the next leader; null when nothing does.
    public static @Nullable String whyNot(ClusterView view, Member member) {
        if (member.state() != MemberState.RUNNING) {
            return "its server does not run";
        }
        if (member.tags().neverLeads()) {
            return "its tags say that it never leads";
        }
        if (view.leader() != null && !member.saysThatItStreams()) {
            return "it does not stream";
        }
        return view.config() == null
                ? null
                : SyncRace.whyForbidden(member.name(), view.config(), view);
    }
}
