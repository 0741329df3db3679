package io.tamada.features.api;

import io.tamada.core.cluster.ConfigChange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Something that has happened in the agent and that a snapshot does not show.
public sealed interface AgentEvent {

    /// The agent has started. This is the first event.
    ///
    /// @param nodeSurvived whether PostgreSQL or the guard of the previous run was still running.
    record AgentStarted(boolean nodeSurvived) implements AgentEvent {}

    /// The HA loop is about to run its first cycle. The suppliers describe the loop's own
    /// connection to etcd, which unlike the features' connection is in constant use. They make no
    /// request.
    ///
    /// @param withoutRemoved asks etcd, and omits the endpoints whose members have been removed.
    record LoopStarted(
            Supplier<List<String>> unreachableEndpoints,
            UnaryOperator<List<String>> withoutRemoved,
            LongSupplier raftTerm)
            implements AgentEvent {}

    /// A step of the HA loop's plan has failed. A repetition of the same failure is not reported.
    record StepFailed(Instant at, String step, String reason) implements AgentEvent {}

    /// The REST API has accepted a command of an operator.
    record CommandReceived(ConfigChange.Author author) implements AgentEvent {}

    /// The guard has fenced PostgreSQL, because the agent did not renew the deadline.
    record GuardFenced(Instant at, Duration lateness) implements AgentEvent {}

    /// The HA loop has read the cluster's state from etcd. The event may not be delivered until the
    /// cycle has ended.
    record StoreRead(Duration latency) implements AgentEvent {}
}
