package io.tamada.features.topology.plan;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides when the leader switches over to the preferred member. The hold-down begins again after
/// every interruption, every change of leader and every attempt, so the leader cannot flap.
public final class FailbackTimer {

    private @Nullable String awaited;
    private @Nullable Monotonic readySince;

    /// Returns whether to switch over now.
    ///
    /// @param preferred null if this member is not the leader, or if no member is preferred.
    public boolean isDue(
            ClusterView view, @Nullable String preferred, Duration holdDown, Monotonic now) {
        Member member = preferred == null ? null : view.member(preferred);
        Member primary = view.runningPrimary();
        ClusterConfig config = view.config();
        boolean isReady =
                member != null
                        && primary != null
                        && !primary.name().equals(member.name())
                        && member.state() == MemberState.RUNNING
                        && member.isStreaming()
                        && !member.tags().neverLeads()
                        && view.failover() == null
                        && (config == null || !config.pause());
        if (!isReady || readySince == null || !Objects.equals(preferred, awaited)) {
            readySince = isReady ? now : null;
            awaited = preferred;
            return false;
        }
        if (now.isBefore(readySince.plus(holdDown))) {
            return false;
        }
        readySince = null;
        return true;
    }
}
