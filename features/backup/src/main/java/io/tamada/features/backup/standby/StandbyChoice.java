package io.tamada.features.backup.standby;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.core.wal.Lsn;
import java.util.Comparator;
import java.util.List;

/// Chooses the standbys from which a backup can read.
final class StandbyChoice {

    /// A backup first waits until the standby has replayed its start. A standby that is further
    /// behind is therefore tried last.
    private static final long MAX_REPLAY_LAG_BYTES = 256L << 20;

    private StandbyChoice() {}

    /// Returns the streaming standbys, the best one first. A standby for which commits wait is
    /// spared if there is another one.
    static List<Member> candidates(ClusterView view) {
        SyncState sync = view.sync();
        Lsn position = view.leaderPosition();
        return view.members().stream()
                .filter(it -> isUsable(it, view))
                .sorted(
                        Comparator.<Member, Boolean>comparing(it -> isFarBehind(it, position))
                                .thenComparing(it -> sync != null && sync.lists(it.name()))
                                .thenComparing(it -> it.name().value()))
                .toList();
    }

    private static boolean isUsable(Member member, ClusterView view) {
        return !member.equals(view.leaderMember())
                && member.isTamada()
                && member.state() == MemberState.RUNNING
                && member.isStreaming();
    }

    private static boolean isFarBehind(Member member, Lsn position) {
        Lsn replayed = member.replayedLocation();
        return replayed != null && position.value() - replayed.value() > MAX_REPLAY_LAG_BYTES;
    }
}
