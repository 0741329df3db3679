package io.tamada.features.observability.events;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts and logs the events that this agent has dropped since it started.
public final class DroppedEvents {

    private static final Logger LOG = LoggerFactory.getLogger(DroppedEvents.class);

    /// Why an event was not delivered to a webhook.
    public enum DropReason {
        /// The receiver refuses this event permanently.
        REFUSED,
        /// The receiver has answered 410 Gone.
        GONE,
        /// The event was displaced by newer events before it could be delivered.
        OVERFLOW;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private record DropKey(String webhook, DropReason reason) {}

    private final Map<DropKey, Long> undelivered = new ConcurrentHashMap<>();
    private final AtomicLong unrecorded = new AtomicLong();

    public long undelivered(String webhook, DropReason reason) {
        return undelivered.getOrDefault(new DropKey(webhook, reason), 0L);
    }

    /// The number of events that were never written to etcd.
    public long unrecorded() {
        return unrecorded.get();
    }

    void notDelivered(String webhook, DropReason reason, ClusterEvent event, String detail) {
        undelivered.merge(new DropKey(webhook, reason), 1L, Long::sum);
        LOG.warn(
                "{}: dropped event {} ({}), because {}",
                EventDestination.label(webhook),
                event.seq(),
                event.kind(),
                detail);
    }

    /// Events were removed from the stored log before this agent had read them.
    void notDelivered(String webhook, long firstSeq, long lastSeq) {
        long count = lastSeq - firstSeq + 1;
        undelivered.merge(new DropKey(webhook, DropReason.OVERFLOW), count, Long::sum);
        LOG.warn(
                "{}: dropped {} undelivered events ({} to {}), because etcd keeps only the"
                        + " newest {}",
                EventDestination.label(webhook),
                count,
                firstSeq,
                lastSeq,
                EventLog.KEPT);
    }

    void notRecorded(ClusterEvent event) {
        unrecorded.incrementAndGet();
        LOG.warn(
                "dropped the event \"{}\", because too many events are waiting to be written to"
                        + " etcd",
                event.text());
    }
}
