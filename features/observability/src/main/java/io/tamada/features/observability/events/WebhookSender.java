package io.tamada.features.observability.events;

import io.tamada.platform.runtime.Deadline;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Sends the events of one [WebhookQueue]. Its thread exists only while events are waiting.
final class WebhookSender {

    private final WebhookQueue queue;
    private final BiFunction<EventDestination, ClusterEvent, WebhookResult> transport;
    private final Executor executor;
    private final Runnable onProgress;
    private EventDestination destination;
    private boolean running;
    private int consecutiveFailures;
    private Deadline nextAttempt = Deadline.PASSED;

    WebhookSender(
            EventDestination destination,
            DroppedEvents dropped,
            BiFunction<EventDestination, ClusterEvent, WebhookResult> transport,
            Executor executor,
            Runnable onProgress) {
        this.executor = executor;
        this.destination = destination;
        this.queue = new WebhookQueue(destination.name(), dropped);
        this.transport = transport;
        this.onProgress = onProgress;
    }

    /// Queues the new events of the log and returns without waiting for the receiver.
    @SuppressWarnings("ReferenceEquality") // Every reload creates a new object, even an equal one.
    synchronized void offer(EventDestination configured, EventLog log) {
        if (configured != destination) {
            queue.enable();
            if (!configured.equals(destination)) {
                consecutiveFailures = 0;
                nextAttempt = Deadline.PASSED;
                notifyAll();
            }
            destination = configured;
        }
        queue.fill(destination, log);
        if (!running && queue.next() != null) {
            executor.execute(this::run);
            running = true;
        }
    }

    /// Stops sending, because the webhook was removed or another member sends now.
    synchronized void release() {
        queue.release();
        consecutiveFailures = 0;
        notifyAll();
    }

    /// Returns the log with this webhook's cursor moved past the completed events.
    synchronized EventLog recordProgress(EventLog log) {
        EventLog.Cursor completed = queue.completed();
        return completed == null ? log : log.deliveredTo(destination.name(), completed);
    }

    /// The number of attempts that have failed since the last delivery.
    synchronized int consecutiveFailures() {
        return consecutiveFailures;
    }

    private record DeliveryAttempt(EventDestination destination, WebhookQueue.QueuedEvent entry) {}

    private void run() {
        try {
            for (DeliveryAttempt attempt = awaitNext(); attempt != null; attempt = awaitNext()) {
                finish(attempt, transport.apply(attempt.destination(), attempt.entry().event));
                onProgress.run();
            }
        } catch (RuntimeException | Error failure) {
            // The agent reports the failure, and the next call of offer starts a new thread.
            synchronized (this) {
                running = false;
            }
            throw failure;
        }
    }

    /// Waits until the next attempt is due. Returns null if the thread is to exit.
    private synchronized @Nullable DeliveryAttempt awaitNext() {
        try {
            for (WebhookQueue.QueuedEvent entry = queue.next();
                    entry != null;
                    entry = queue.next()) {
                long remainingNanos = nextAttempt.remaining().toNanos();
                if (remainingNanos <= 0) {
                    return new DeliveryAttempt(destination, entry);
                }
                TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        running = false;
        return null;
    }

    /// The result of an attempt does not apply to a configuration that has changed meanwhile.
    private synchronized void finish(DeliveryAttempt attempt, WebhookResult result) {
        if (attempt.destination().equals(destination)) {
            consecutiveFailures =
                    result.kind() == WebhookResult.DeliveryStatus.DELIVERED
                            ? 0
                            : consecutiveFailures + 1;
            nextAttempt = Deadline.after(queue.attempted(attempt.entry(), result));
        }
    }
}
