package io.tamada.features.observability.events;

import io.tamada.features.observability.events.DroppedEvents.DropReason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The events that wait for one webhook or email destination, and the rules for retrying or
/// dropping them. This class has no clock and sends nothing; [WebhookSender] does that and
/// synchronizes all calls.
///
/// Events are sent in order. If the oldest event keeps failing with an ambiguous status, later
/// events are tried as probes. A probe that succeeds shows that the receiver works, so the events
/// before it get one last attempt. If all probes fail, the receiver is at fault and nothing is
/// dropped.
final class WebhookQueue {

    private static final Logger LOG = LoggerFactory.getLogger(WebhookQueue.class);

    /// This exceeds what etcd keeps, so that a burst of commands does not displace a failover.
    static final int CAPACITY = 1000;

    private static final long MAX_BACKOFF_SECONDS = 60;
    private static final int REJECTIONS_BEFORE_PROBING = 3;

    /// Status 500 is usually temporary. Six attempts take half a minute.
    private static final int SERVER_ERRORS_BEFORE_PROBING = 6;

    private static final int PROBES_PER_RETRY = 10;

    /// An event that waits for delivery.
    static final class QueuedEvent {
        final ClusterEvent event;
        private final EventLog.Cursor previous;
        private int ambiguousFailures;
        private boolean overtaken;

        private QueuedEvent(ClusterEvent event, EventLog.Cursor previous) {
            this.event = event;
            this.previous = previous;
        }
    }

    private final String name;
    private final DroppedEvents dropped;
    private final List<QueuedEvent> entries = new ArrayList<>();
    private final Queue<QueuedEvent> probes = new ArrayDeque<>();

    /// The newest event that was taken from the log, or null before the first call of [#fill].
    private EventLog.@Nullable Cursor taken;

    private long backoffSeconds;
    private boolean disabled;

    WebhookQueue(String name, DroppedEvents dropped) {
        this.name = name;
        this.dropped = dropped;
    }

    /// Takes the new events from the stored log.
    void fill(EventDestination destination, EventLog log) {
        Long stored = log.delivered().get(name);
        if (stored == null) {
            taken = null;
            return;
        }
        // If the log no longer has the last event taken, the numbering has restarted.
        EventLog.Cursor cursor =
                taken != null && log.includes(taken) && taken.seq() >= stored
                        ? taken
                        : log.cursorAt(stored);
        List<ClusterEvent> news = log.after(cursor.seq());
        if (!news.isEmpty() && news.getFirst().seq() > cursor.seq() + 1) {
            dropped.notDelivered(name, cursor.seq() + 1, news.getFirst().seq() - 1);
            cursor = log.cursorAt(news.getFirst().seq() - 1);
        }
        for (ClusterEvent event : news) {
            boolean wanted =
                    destination.kinds().isEmpty() || destination.kinds().contains(event.kind());
            if (wanted
                    && entries.stream().noneMatch(entry -> entry.event.id().equals(event.id()))) {
                entries.add(new QueuedEvent(event, cursor));
            }
            cursor = new EventLog.Cursor(event.seq(), event.id());
        }
        taken = cursor;
        while (entries.size() > CAPACITY) {
            drop(entries.getFirst(), DropReason.OVERFLOW, CAPACITY + " newer events are waiting");
        }
        dropAllIfDisabled();
    }

    /// The position up to which every event is delivered, dropped or not wanted; null if unknown.
    EventLog.@Nullable Cursor completed() {
        return entries.isEmpty() ? taken : entries.getFirst().previous;
    }

    /// Another member sends from now on, starting at the stored cursor.
    void release() {
        taken = completed();
        entries.clear();
        probes.clear();
    }

    /// Ends the effect of status 410.
    void enable() {
        disabled = false;
    }

    /// The event to send next, or null if none is waiting.
    @Nullable QueuedEvent next() {
        return probes.isEmpty() && !entries.isEmpty() ? entries.getFirst() : probes.peek();
    }

    /// Records the result of an attempt.
    ///
    /// @return the delay before the next attempt.
    Duration attempted(QueuedEvent entry, WebhookResult result) {
        boolean wasProbe = probes.remove(entry);
        switch (result.kind()) {
            case DELIVERED -> delivered(entry);
            case REFUSED -> drop(entry, DropReason.REFUSED, result.detail());
            case GONE -> disable();
            case UNAVAILABLE -> probes.clear();
            case REJECTED, SERVER_ERROR -> failedAmbiguously(entry, result, wasProbe);
        }
        boolean mustWait =
                result.kind() == WebhookResult.DeliveryStatus.UNAVAILABLE
                        || (probes.isEmpty() && result.isAmbiguous() && entries.contains(entry));
        return mustWait ? backOff(result) : Duration.ZERO;
    }

    private void delivered(QueuedEvent entry) {
        entries.subList(0, Math.max(0, entries.indexOf(entry)))
                .forEach(earlier -> earlier.overtaken = true);
        entries.remove(entry);
        probes.clear();
        if (backoffSeconds > 0) {
            LOG.info("{}: the receiver accepts events again", EventDestination.label(name));
        }
        backoffSeconds = 0;
    }

    private void failedAmbiguously(QueuedEvent entry, WebhookResult result, boolean wasProbe) {
        entry.ambiguousFailures++;
        int limit =
                result.kind() == WebhookResult.DeliveryStatus.REJECTED
                        ? REJECTIONS_BEFORE_PROBING
                        : SERVER_ERRORS_BEFORE_PROBING;
        if (entry.overtaken && entry.ambiguousFailures > 1) {
            drop(entry, DropReason.REFUSED, result.detail() + " but has accepted a later event");
        } else if (!wasProbe && entry.ambiguousFailures >= limit) {
            entries.stream()
                    .skip(1)
                    .sorted(Comparator.comparingInt(later -> later.ambiguousFailures))
                    .limit(PROBES_PER_RETRY)
                    .forEach(probes::add);
        }
    }

    private Duration backOff(WebhookResult result) {
        if (backoffSeconds == 0) {
            LOG.warn(
                    "{}: delivery failed and will be retried: {}",
                    EventDestination.label(name),
                    result.detail());
        }
        backoffSeconds = Math.clamp(2 * backoffSeconds, 1, MAX_BACKOFF_SECONDS);
        return Duration.ofSeconds(Math.max(backoffSeconds, result.retryAfter().toSeconds()));
    }

    private void disable() {
        disabled = true;
        LOG.warn(
                "{}: the receiver answered 410 Gone, so the webhook is disabled; correct or"
                        + " remove it in tamada.webhooks on every node, then run tamada config reload",
                EventDestination.label(name));
        dropAllIfDisabled();
    }

    private void dropAllIfDisabled() {
        while (disabled && !entries.isEmpty()) {
            drop(entries.getFirst(), DropReason.GONE, "the webhook is disabled after status 410");
        }
    }

    private void drop(QueuedEvent entry, DropReason reason, String detail) {
        probes.remove(entry);
        if (entries.remove(entry)) {
            dropped.notDelivered(name, reason, entry.event, detail);
        }
    }
}
