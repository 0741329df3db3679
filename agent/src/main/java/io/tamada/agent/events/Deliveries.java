package io.tamada.agent.events;

import io.tamada.agent.settings.Webhook;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends events to webhooks, in order and at least once. Each webhook has a thread while something
/// waits for it. Its cursor in etcd moves after the receiver has answered, so the next leader sends
/// what this one could not.
final class Deliveries {

    private static final Logger LOG = LoggerFactory.getLogger(Deliveries.class);
    private static final long LONGEST_PAUSE_SECONDS = 60;

    private final String scope;
    private final Consumer<UnaryOperator<EventLog>> edit;
    private final BiConsumer<String, Boolean> onDelivery;
    private final Map<String, Receiver> receivers = new HashMap<>();

    Deliveries(
            String scope,
            Consumer<UnaryOperator<EventLog>> edit,
            BiConsumer<String, Boolean> onDelivery) {
        this.scope = scope;
        this.edit = edit;
        this.onDelivery = onDelivery;
    }

    /// Begins what is due, and waits for nothing.
    void offer(List<Webhook> hooks, EventLog log) {
        for (Webhook hook : hooks) {
            List<ClusterEvent> waiting =
                    log.after(log.delivered().getOrDefault(hook.name(), log.last()));
            Receiver receiver = receivers.computeIfAbsent(hook.name(), _ -> new Receiver());
            if (!waiting.isEmpty() && receiver.busy.compareAndSet(false, true)) {
                Thread.ofPlatform()
                        .name("webhook")
                        .daemon()
                        .start(() -> receiver.run(hook, waiting));
            }
        }
    }

    private final class Receiver {
        private final AtomicBoolean busy = new AtomicBoolean();
        private long pauseSeconds;

        /// What the receiver has, though the cursor in etcd may not say so yet.
        private final Set<String> sent = new HashSet<>();

        void run(Webhook hook, List<ClusterEvent> waiting) {
            sent.retainAll(waiting.stream().map(ClusterEvent::id).toList());
            try {
                for (ClusterEvent event : waiting) {
                    if (!sent.contains(event.id()) && !send(hook, event)) {
                        Thread.sleep(Duration.ofSeconds(pauseSeconds));
                        return;
                    }
                    sent.add(event.id());
                    edit.accept(log -> log.deliveredTo(hook.name(), event.seq()));
                }
            } catch (InterruptedException ending) {
                Thread.currentThread().interrupt();
            } finally {
                busy.set(false);
            }
        }

        private boolean send(Webhook hook, ClusterEvent event) {
            if (!hook.kinds().isEmpty() && !hook.kinds().contains(event.kind())) {
                return true;
            }
            String failure = WebhookRequest.send(hook, scope, event);
            onDelivery.accept(hook.name(), failure == null);
            if (failure != null && pauseSeconds == 0) {
                LOG.warn("webhook {}: {}; trying again", hook.name(), failure);
            }
            pauseSeconds =
                    failure == null ? 0 : Math.clamp(2 * pauseSeconds, 1, LONGEST_PAUSE_SECONDS);
            return failure == null;
        }
    }
}
