package io.tamada.features.api;

import io.tamada.core.cluster.ConfigChange;
import java.time.Duration;
import java.time.Instant;

/// Something that has happened in the agent and that a snapshot does not show.
public sealed interface AgentEvent {

    /// The REST API has accepted a command of an operator.
    record CommandReceived(ConfigChange.Author author) implements AgentEvent {}

    /// The guard has fenced PostgreSQL, because the agent did not renew the deadline.
    record GuardFenced(Instant at, Duration lateness) implements AgentEvent {}

    /// The HA loop has read the cluster's state from etcd.
    record StoreRead(Duration latency) implements AgentEvent {}
}
