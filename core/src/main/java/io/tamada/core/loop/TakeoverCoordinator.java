package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.PrimaryLink;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.takeover.Detachment;
import io.tamada.core.takeover.TakeoverCheck;
import io.tamada.core.takeover.TakeoverFacts;
import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// Gathers the facts of fast failover for each cycle of the HA loop.
final class TakeoverCoordinator {

    private final PrimaryLink link;

    private long proposal;
    private @Nullable Monotonic proposalSeenAt;
    private @Nullable Monotonic tookOverAt;

    TakeoverCoordinator(PrimaryLink link) {
        this.link = link;
    }

    /// @param view the last state that was read from etcd.
    TakeoverFacts facts(
            @Nullable ClusterView view, ClusterConfig config, MemberName self, Monotonic now) {
        if (view != null
                && view.takeover().isProposed()
                && view.takeover().revision() != proposal) {
            proposal = view.takeover().revision();
            proposalSeenAt = now;
        }
        Detachment detachment = link.detachment();
        if (detachment.active()
                && view != null
                && view.leader() != null
                && view.leader().name().equals(self)) {
            tookOverAt = now;
        }
        return new TakeoverFacts(
                link.watch(view == null || !config.fastFailover() ? null : watched(view, self)),
                detachment,
                proposalSeenAt,
                tookOverAt);
    }

    /// Only a synchronous standby sends heartbeats.
    private static @Nullable Upstream watched(ClusterView view, MemberName self) {
        return view.sync() != null && view.sync().lists(self)
                ? TakeoverCheck.remotePrimary(view, self)
                : null;
    }
}
