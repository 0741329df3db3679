package io.tamada.features.api;

import io.tamada.core.cluster.EventKind;

/// Adds an event to the cluster's events, which `tamada events --shared`, the dashboard and the
/// webhooks receive. A feature obtains the recorder from [RunningFeatures#find]. A new kind of
/// event needs a constant in [EventKind].
public interface ClusterEventRecorder {

    /// Queues the event and returns without waiting for etcd. Any thread may call this method. The
    /// event is lost if the agent exits before etcd has stored it.
    ///
    /// @param member the member that the event is about; empty for the whole cluster.
    /// @param text one line for people, which must not contain a secret.
    /// @param actor who requested the change; empty if nobody did.
    void record(EventKind kind, String member, String text, String actor);
}
