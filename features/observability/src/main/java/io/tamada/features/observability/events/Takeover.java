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

/// The latest change of leader as this member has observed it. Each instant is measured on the
/// monotonic clock of this member, and is null until it has been reached.
///
/// @param vacant when this member found that the leader key was gone, or saw a takeover proposal.
/// @param askedOf the leader that was last requested to switch over; null if it has remained the
///     leader.
/// @param wonBy the rule by which this member acquired the leader key.
/// @param open when this member's server could first acknowledge a client's write.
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
                    case LeaderLease.HeldByOther _ ->
                            view.takeover().isProposed()
                                    ? (promoted == null ? this : NONE).raced(snapshot)
                                    : NONE;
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

    /// The last cycle without a leader is the one that acquired the key, unless etcd's response to
    /// an earlier attempt was lost.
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

    /// In strict synchronous mode, the first commit waits until a standby is streaming from the new
    /// primary.
    private static boolean acknowledges(ServerStatus status) {
        long confirming =
                status.replication().stream()
                        .filter(standby -> standby.isStreaming() && standby.syncPriority() > 0)
                        .count();
        return status.synchronous().admission() == ClientAdmission.OPEN
                && confirming >= StandbyNames.parse(status.synchronous().standbyNames()).count();
    }

    /// Returns the duration of each phase in milliseconds. The exact time of a failure is unknown,
    /// so the phase `detect` is counted from the last renewal of the lease.
    ///
    /// @param ranOut whether the lease expired. Otherwise there is no phase `detect`.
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
