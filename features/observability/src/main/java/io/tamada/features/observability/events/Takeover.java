package io.tamada.features.observability.events;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.decision.RuleId;
import io.tamada.core.decision.TermCauses;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.StandbyNames;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The last change of leader as this member has seen it, on its own monotonic clock.
///
/// @param vacant when it found the leader key gone; null before that, as with the instants after
///     it.
/// @param askedOf the leader of whom a switchover was last asked; null once it leads on.
/// @param wonBy the rule by which it took the key.
/// @param open when its server could first acknowledge a client's write.
@RecordBuilder
record Takeover(
        @Nullable Monotonic vacant,
        @Nullable String askedOf,
        @Nullable RuleId wonBy,
        @Nullable Monotonic won,
        @Nullable Monotonic promoted,
        @Nullable Monotonic open)
        implements TakeoverBuilder.With {

    static final Takeover NONE = new Takeover(null, null, null, null, null, null);

    Takeover after(Snapshot snapshot) {
        ClusterView view = snapshot.view();
        ServerStatus status = snapshot.postgres().status();
        if (view == null) {
            return this;
        }
        Takeover next =
                switch (snapshot.lease()) {
                    case LeaderLease.HeldByOther _ -> NONE;
                    case LeaderLease.Vacant _ -> (promoted == null ? this : NONE).raced(snapshot);
                    case LeaderLease.Held _ ->
                            status == null || status.inRecovery() ? this : served(status);
                    default -> this;
                };
        if (view.failover() != null && view.failover().scheduledAt() == null) {
            return next.withAskedOf(view.failover().leader());
        }
        boolean leadsOn = view.leader() != null && view.leader().name().value().equals(askedOf);
        return next.withAskedOf(leadsOn ? null : askedOf);
    }

    /// The last cycle without a leader has won, unless the answer of etcd to an earlier one was
    /// lost.
    private Takeover raced(Snapshot snapshot) {
        RuleId rule = snapshot.decision().rule();
        return with().vacant(vacant == null ? snapshot.viewAt() : vacant)
                .wonBy(TermCauses.explainsStart(rule) ? rule : wonBy)
                .won(snapshot.at())
                .build();
    }

    private Takeover served(ServerStatus status) {
        boolean opens = open == null && acknowledges(status);
        return with().promoted(promoted == null ? status.askedAt() : promoted)
                .open(opens ? status.askedAt() : open)
                .build();
    }

    /// In strict mode the first commit waits until a standby has followed.
    private static boolean acknowledges(ServerStatus status) {
        long confirming =
                status.replication().stream()
                        .filter(standby -> standby.isStreaming() && standby.syncPriority() > 0)
                        .count();
        return status.synchronous().admission() == ClientAdmission.OPEN
                && confirming >= StandbyNames.parse(status.synchronous().standbyNames()).count();
    }

    /// Nobody sees the instant of a death. `detect` counts from the last renewal of the lease.
    ///
    /// @param ranOut whether the lease ended by itself; otherwise nothing had to be detected.
    Map<String, Long> phases(Duration ttl, boolean ranOut) {
        Map<String, Long> phases = new LinkedHashMap<>();
        if (vacant == null || won == null || promoted == null) {
            return phases;
        }
        if (ranOut) {
            phases.put("detect", ttl.toMillis());
        }
        phases.put("race", millis(vacant, won));
        phases.put("promote", millis(won, promoted));
        if (open != null) {
            phases.put("open", millis(promoted, open));
        }
        return phases;
    }

    private static long millis(Monotonic from, Monotonic to) {
        return Math.max(0, from.until(to).toMillis());
    }
}
