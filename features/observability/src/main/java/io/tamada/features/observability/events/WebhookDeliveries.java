package io.tamada.features.observability.events;

import io.tamada.features.api.Diagnosis;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/// Holds one [WebhookSender] for each webhook and email destination. Its cursor in etcd moves only
/// after the receiver has answered, so the next leader sends what this one could not.
final class WebhookDeliveries {

    private final DroppedEvents dropped;
    private final BiFunction<EventDestination, ClusterEvent, WebhookResult> transport;
    private final Executor executor;
    private final Runnable onProgress;
    private final Map<String, WebhookSender> senders = new ConcurrentHashMap<>();

    /// @param onProgress is called when [#recordProgress] may have something new to record.
    WebhookDeliveries(
            DroppedEvents dropped,
            BiFunction<EventDestination, ClusterEvent, WebhookResult> transport,
            Executor executor,
            Runnable onProgress) {
        this.executor = executor;
        this.dropped = dropped;
        this.transport = transport;
        this.onProgress = onProgress;
    }

    /// Starts sending the stored events to these destinations, and stops sending to all others.
    void offer(List<EventDestination> destinations, EventLog stored) {
        senders.forEach((name, sender) -> {
            if (destinations.stream().noneMatch(destination -> destination.name().equals(name))) {
                sender.release();
            }
        });
        for (EventDestination destination : destinations) {
            senders.computeIfAbsent(
                            destination.name(),
                            _ ->
                                    new WebhookSender(
                                            destination, dropped, transport, executor, onProgress))
                    .offer(destination, stored);
        }
    }

    /// The findings are public, so they omit the error, which may name hosts and mailboxes.
    void check(Diagnosis diagnosis) {
        senders.forEach((name, sender) -> {
            int failures = sender.consecutiveFailures();
            String label = EventDestination.label(name);
            if (failures > 0) {
                diagnosis.warn(
                        label,
                        (failures == 1
                                ? "the last attempt to deliver an event has failed"
                                : "the last %d attempts to deliver an event have failed"
                                        .formatted(failures)),
                        "search this member's log for \"%s:\" to find the reason".formatted(label));
            }
        });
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
