package io.tamada.core.decision;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.order.OrderBoard.Ticket;
import io.tamada.core.order.PoolerPause;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All that a decision may know.
///
/// @param view what the store says now; null when it does not answer.
/// @param storeFailure why it does not answer; null when it does.
/// @param holdsInitialization whether the unfinished `initialize` key is our own claim.
/// @param config the configuration in force, local settings merged over it.
/// @param writes how the writes of this agent to the store have ended.
/// @param requestDueIn how long until the time of a request for another leader, negative when it
///     has passed; null when no time is given, or no clock is there to tell.
/// @param pauseEndsIn how long until `pause_until`, likewise.
/// @param ticket the latest order to this member; null when there was none.
/// @param peers what the peers said; empty unless [PeerQuestions] wanted them asked.
/// @param poolers what came of the last pause of the poolers; null when there was none.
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
        StoreWrites writes,
        @Nullable Duration requestDueIn,
        @Nullable Duration pauseEndsIn,
        @Nullable Ticket ticket,
        List<PeerReport> peers,
        Memory memory,
        @Nullable PoolerPause poolers)
        implements ObservationBuilder.With {

    public Observation {
        peers = List.copyOf(peers);
    }

    /// The order that this member is carrying out; null when there is none.
    @Nullable OrderProgress orderProgress() {
        OrderProgress order = memory.order();
        return order == null || order.outcome() != null ? null : order;
    }
}
