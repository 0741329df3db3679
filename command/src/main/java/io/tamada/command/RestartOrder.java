package io.tamada.command;

import io.tamada.core.member.Member;
import io.tamada.core.member.PendingRestart;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Determines the order in which the servers of a cluster are restarted.
///
/// A standby cannot continue recovery if certain limits are higher on its primary (PostgreSQL
/// manual, "Hot Standby", administrator's overview). Such a limit must be raised on the standbys
/// first and lowered on the primary first. In all other cases the standbys come first, so that a
/// standby that may have to take over has already been restarted.
public final class RestartOrder {

    private static final Set<String> NOT_BELOW_THE_PRIMARY =
            Set.of(
                    "max_connections",
                    "max_worker_processes",
                    "max_wal_senders",
                    "max_prepared_transactions",
                    "max_locks_per_transaction");

    private RestartOrder() {}

    /// Whether such a parameter is being lowered on these members, and none is being raised.
    public static boolean isLeaderFirst(List<Member> members) {
        boolean raises = false;
        boolean lowers = false;
        for (Member member : members) {
            for (var entry : member.restart().changes().entrySet()) {
                if (NOT_BELOW_THE_PRIMARY.contains(entry.getKey())) {
                    int direction = direction(entry.getValue());
                    raises |= direction > 0;
                    lowers |= direction < 0;
                }
            }
        }
        return lowers && !raises;
    }

    public static List<Member> of(List<Member> members) {
        boolean leaderFirst = isLeaderFirst(members);
        List<Member> ordered = new ArrayList<>(members);
        ordered.sort(
                Comparator.comparing((Member m) -> m.role().isLeading() != leaderFirst)
                        .thenComparing(Member::name));
        return ordered;
    }

    private static int direction(PendingRestart.Change change) {
        try {
            return Long.compare(
                    Long.parseLong(change.newValue()), Long.parseLong(change.oldValue()));
        } catch (NumberFormatException unknown) {
            return 0;
        }
    }
}
