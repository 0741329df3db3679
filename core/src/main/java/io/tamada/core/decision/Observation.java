package io.tamada.core.decision;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.order.PoolerPause;
import io.tamada.core.order.ServerRequestSlot.Ticket;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.region.RegionFacts;
import io.tamada.core.takeover.TakeoverFacts;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The complete input of one decision.
///
/// @param view the current state of the DCS; null if the DCS is unreachable.
/// @param storeFailure why the DCS is unreachable; null if it responded.
/// @param holdsInitialization whether the unfinished `initialize` key is this member's claim.
/// @param config the effective configuration, in which local settings override the dynamic
///     configuration.
/// @param writes the results of this agent's writes to the DCS.
/// @param requestDueIn the time until a scheduled switchover is due, which is negative if that time
///     has passed; null if none is scheduled or no wall clock is available.
/// @param pauseEndsIn the time until `pause_until`, which is negative if that time has passed; null
///     if it is not set or no wall clock is available.
/// @param ticket the latest restart or reinitialize request for this member; null if there was
///     none.
/// @param peers the status that the other members reported; empty unless [PeerPolling] required
///     them to be queried.
/// @param poolers the result of the last attempt to pause the poolers; null if there was none.
@RecordBuilder
public record Observation(
        Monotonic now,
        MemberProfile self,
        RunMode runMode,
        @Nullable ClusterView view,
        @Nullable String storeFailure,
        boolean holdsInitialization,
        ClusterConfig config,
        LeaseTiming timing,
        LeaderLease lease,
        LocalPostgres postgres,
        FencingStatus fencing,
        LocalKnowledge knowledge,
        DcsWriteState writes,
        @Nullable Duration requestDueIn,
        @Nullable Duration pauseEndsIn,
        @Nullable Ticket ticket,
        List<PeerReport> peers,
        LoopMemory memory,
        @Nullable PoolerPause poolers,
        TakeoverFacts takeover,
        RegionFacts region)
        implements ObservationBuilder.With {

    public Observation {
        peers = List.copyOf(peers);
    }

    /// Returns the restart or reinitialize request that is in progress, or null if there is none.
    @Nullable ServerRequestProgress requestProgress() {
        ServerRequestProgress progress = memory.serverRequest();
        return progress == null || progress.result() != null ? null : progress;
    }
}
