package io.tamada.core.takeover;

import io.tamada.core.cluster.TakeoverState.TakeoverPhase;
import io.tamada.core.cluster.TakeoverState.TakeoverPledge;

/// A write of the fast failover protocol to etcd.
public sealed interface TakeoverWrite {

    /// Moves the state to another phase, which closes an open proposal.
    record SetPhase(TakeoverPhase phase, String detail) implements TakeoverWrite {}

    record PublishPledge(TakeoverPledge pledge) implements TakeoverWrite {}
}
