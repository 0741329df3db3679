package io.tamada.features.observability.events;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/// Holds one [WebhookSender] for each webhook. A webhook's cursor in etcd moves only after the
/// receiver has answered, so the next leader sends what this one could not.
final class WebhookDeliveries {

    private final DroppedEvents dropped;
    private final BiFunction<Webhook, ClusterEvent, WebhookResult> transport;
    private final Executor executor;
    private final Runnable onProgress;
    private final Map<String, WebhookSender> senders = new HashMap<>();

    /// @param onProgress is called when [#recordProgress] may have something new to record.
    WebhookDeliveries(
            DroppedEvents dropped,
            BiFunction<Webhook, ClusterEvent, WebhookResult> transport,
            Executor executor,
            Runnable onProgress) {
        this.executor = executor;
        this.dropped = dropped;
        this.transport = transport;
        this.onProgress = onProgress;
    }

    /// Starts sending the stored events to these webhooks, and stops sending to all others.
    void offer(List<Webhook> hooks, EventLog stored) {
        senders.forEach(
                (name, sender) -> {
                    if (hooks.stream().noneMatch(hook -> hook.name().equals(name))) {
                        sender.release();
                    }
                });
        for (Webhook hook : hooks) {
            senders.computeIfAbsent(
                            hook.name(),
                            _ -> new WebhookSender(hook, dropped, transport, executor, onProgress))
                    .offer(hook, stored);
        }
    }

    /// Returns the log with the cursors moved past the completed events.
    EventLog recordProgress(EventLog log) {
        EventLog next = log;
        for (WebhookSender sender : senders.values()) {
            next = sender.recordProgress(next);
        }
        return next;
    }
}
