package io.tamada.core.cluster;

import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.core.wal.Lsn;
import org.jspecify.annotations.Nullable;

/// Judges the health of a member by the record that it has published. Events, metrics and the
/// dashboard all use this class. No decision depends on it.
public final class MemberHealth {

    private MemberHealth() {}

    /// Returns the member's problem, or null if it is healthy.
    ///
    /// @param member null for a member that has no key.
    public static @Nullable String problem(ClusterView view, @Nullable Member member) {
        if (member == null) {
            return "its agent has stopped, or cannot reach etcd";
        }
        if (member.state() != MemberState.RUNNING) {
            return "its server is " + member.state().text();
        }
        boolean shouldStream =
                view.leader() != null
                        && !member.equals(view.leaderMember())
                        && !member.tags().noStream();
        return shouldStream && !member.reportsStreaming() ? "it is not streaming" : null;
    }

    /// Whether the leader has published a running server that standbys can stream from.
    public static boolean leaderServes(ClusterView view) {
        Member leader = view.leaderMember();
        return leader != null && leader.state() == MemberState.RUNNING && leader.role().isLeading();
    }

    /// Whether the member is a running standby that should stream and does not.
    public static boolean isDisconnected(ClusterView view, Member member) {
        return member.state() == MemberState.RUNNING
                && !member.equals(view.leaderMember())
                && !member.tags().noStream()
                && !member.reportsStreaming();
    }

    /// Whether the member does not stream because there is no primary to stream from.
    public static boolean awaitsLeader(ClusterView view, Member member) {
        return isDisconnected(view, member) && !leaderServes(view);
    }

    /// Returns how far the member's replay is behind the leader's last published position, or zero
    /// if that is not known.
    public static long lagBytes(ClusterView view, @Nullable Member member) {
        if (member == null || member.equals(view.leaderMember())) {
            return 0;
        }
        Lsn reached =
                member.replayedLocation() == null
                        ? member.walLocation()
                        : member.replayedLocation();
        return reached == null ? 0 : Math.max(0, view.status().optime().bytesSince(reached));
    }

    public static boolean couldTakeOver(ClusterView view, Member member) {
        return !member.equals(view.leaderMember())
                && member.whyNot() == null
                && !member.tags().neverLeads()
                && (problem(view, member) == null || awaitsLeader(view, member));
    }
}
