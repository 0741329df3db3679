package io.tamada.agent.feature;

import io.tamada.core.loop.Snapshot;
import io.tamada.features.api.AgentEvent;
import io.tamada.features.api.Feature.CloseReason;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/// The queue of one feature's thread. Adding never blocks, and no code of the feature runs while
/// the queue is locked.
final class FeatureMailbox {

    /// A cycle of the HA loop adds a snapshot and an event, so this holds about 250 cycles.
    static final int CAPACITY = 500;

    sealed interface Delivery {}

    record SnapshotDelivery(Snapshot snapshot) implements Delivery {}

    record EventDelivery(AgentEvent event) implements Delivery {}

    /// An action that the feature has registered. It is in the queue at most once.
    record ActionDelivery(String activity, Runnable action) implements Delivery {}

    record StartDelivery() implements Delivery {}

    record CloseDelivery(CloseReason reason) implements Delivery {}

    private final Deque<Delivery> queue = new ArrayDeque<>();
    private boolean keepsEverySnapshot = true;

    /// From now on a new snapshot replaces those that are still in the queue.
    synchronized void keepLatestSnapshotOnly() {
        keepsEverySnapshot = false;
    }

    /// @return false if the queue was full, so that its oldest snapshot or event was dropped.
    synchronized boolean add(Delivery delivery) {
        if (delivery instanceof SnapshotDelivery && !keepsEverySnapshot) {
            queue.removeIf(SnapshotDelivery.class::isInstance);
        }
        if (delivery instanceof ActionDelivery && isQueued(delivery)) {
            return true;
        }
        boolean dropped = queue.size() >= CAPACITY && dropOldest();
        queue.add(delivery);
        // The snapshot of the same cycle follows. Waking every feature now would delay the cycle's
        // decision.
        if (!(delivery instanceof EventDelivery(AgentEvent.StoreRead _))) {
            notifyAll();
        }
        return !dropped;
    }

    /// Compares by identity, because `equals` would call code of the feature.
    @SuppressWarnings("ReferenceEquality")
    private boolean isQueued(Delivery delivery) {
        return queue.stream().anyMatch(queued -> queued == delivery);
    }

    private boolean dropOldest() {
        for (Iterator<Delivery> all = queue.iterator(); all.hasNext(); ) {
            Delivery oldest = all.next();
            if (oldest instanceof SnapshotDelivery || oldest instanceof EventDelivery) {
                all.remove();
                return true;
            }
        }
        return false;
    }

    /// Waits for the next delivery. An interrupt does not end the wait: only a [CloseDelivery] ends
    /// the feature's thread.
    synchronized Delivery take() {
        while (queue.isEmpty()) {
            try {
                wait();
            } catch (InterruptedException _) {
                // The feature has interrupted its own thread.
            }
        }
        return queue.remove();
    }

    synchronized boolean isEmpty() {
        return queue.isEmpty();
    }
}
