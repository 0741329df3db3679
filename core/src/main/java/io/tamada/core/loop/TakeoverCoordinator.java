package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.PrimaryLink;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.takeover.Detachment;
import io.tamada.core.takeover.TakeoverCheck;
import io.tamada.core.takeover.TakeoverFacts;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Gathers the facts of fast failover for each cycle of the HA loop.
final class TakeoverCoordinator {

    private final PrimaryLink link;

    private long proposal;
    private @Nullable Monotonic proposalSeenAt;
    private @Nullable Monotonic tookOverAt;
    private @Nullable Monotonic isolatedSince;

    /// The beginning of the present read, if etcd has answered the one before.
    private @Nullable Monotonic firstUnansweredAt;

    private boolean wasAnswered;

    TakeoverCoordinator(PrimaryLink link) {
        this.link = link;
    }

    /// Returns the timeout for a read of etcd that begins now. A primary that may have been
    /// replaced must not wait longer than it may keep running.
    ///
    /// @param view the last state that was read from etcd.
    Duration beforeRead(
            @Nullable ClusterView view, LocalPostgres postgres, Duration usual, Monotonic now) {
        noteIsolation(view, postgres, now);
        firstUnansweredAt = wasAnswered ? now : null;
        return isolatedSince == null || usual.compareTo(TakeoverFacts.ISOLATION_TIMEOUT) < 0
                ? usual
                : TakeoverFacts.ISOLATION_TIMEOUT;
    }

    void afterRead(
            boolean isAnswered, @Nullable ClusterView view, LocalPostgres postgres, Monotonic now) {
        // A cut that falls into a read is noticed only after the usual timeout, which can be long.
        noteIsolation(
                isAnswered ? null : view,
                postgres,
                Objects.requireNonNullElse(firstUnansweredAt, now));
        wasAnswered = isAnswered;
    }

    private void noteIsolation(@Nullable ClusterView view, LocalPostgres postgres, Monotonic now) {
        ServerStatus status = postgres.status();
        boolean isIsolated =
                view != null && status != null && TakeoverCheck.isUnwatched(view, status);
        isolatedSince = isIsolated ? Objects.requireNonNullElse(isolatedSince, now) : null;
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
                tookOverAt,
                isolatedSince);
    }

    /// Only a synchronous standby sends heartbeats.
    private static @Nullable Upstream watched(ClusterView view, MemberName self) {
        return view.sync() != null && view.sync().lists(self)
                ? TakeoverCheck.remotePrimary(view, self)
                : null;
    }
}
