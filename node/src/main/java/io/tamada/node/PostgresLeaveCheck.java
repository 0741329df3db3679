package io.tamada.node;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberState;
import org.jspecify.annotations.Nullable;

/// Whether the PostgreSQL cluster can do without this node. The others let it go only when somebody
/// else leads; this tells an operator before anything is stopped.
final class PostgresLeaveCheck {

    private PostgresLeaveCheck() {}

    /// Null when nothing speaks against going.
    ///
    /// @param synchronous whether only those may lead whom the `sync` key names.
    static @Nullable String whyNot(ClusterView view, MemberName self, boolean synchronous) {
        if (view.leader() != null && !view.leader().name().equals(self)) {
            return null;
        }
        SyncState sync = synchronous ? view.sync() : null;
        for (Member member : view.members()) {
            if (!member.name().equals(self)
                    && member.state() == MemberState.RUNNING
                    && !member.tags().neverLeads()
                    && member.whyNot() == null
                    && (sync == null || sync.lists(member.name()))) {
                return null;
            }
        }
        return "no other member could lead the PostgreSQL cluster now, and its data would be gone with"
                + " this node; tamada list shows how far the others are";
    }
}
